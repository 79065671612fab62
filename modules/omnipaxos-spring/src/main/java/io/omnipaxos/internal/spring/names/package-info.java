/** Finds the leadership of a name in an annotation, or of the calling thread's work. */
@NullMarked
package io.omnipaxos.internal.spring.names;

import org.jspecify.annotations.NullMarked;
