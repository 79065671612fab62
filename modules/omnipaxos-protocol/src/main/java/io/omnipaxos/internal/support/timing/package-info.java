/** The durations of an embedded cluster that depend on each other. */
@NullMarked
package io.omnipaxos.internal.support.timing;

import org.jspecify.annotations.NullMarked;
