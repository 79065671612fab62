/** Carries a thread's tokens to the executors that it uses. */
@NullMarked
package io.omnipaxos.internal.propagation;

import org.jspecify.annotations.NullMarked;
