/** Finds the leadership of a name, or of the calling thread's work. */
@NullMarked
package io.omnipaxos.internal.names;

import org.jspecify.annotations.NullMarked;
