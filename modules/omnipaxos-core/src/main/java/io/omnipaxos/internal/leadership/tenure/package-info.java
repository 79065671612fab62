/** The life cycle of every leadership in a process: admit, drain, interrupt, notify and observe. Not API. */
@NullMarked
package io.omnipaxos.internal.leadership.tenure;

import org.jspecify.annotations.NullMarked;
