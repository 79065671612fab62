/** Carries a thread's tokens to the executors that it uses. */
@NullMarked
package io.omnipaxos.internal.spring.propagation;

import org.jspecify.annotations.NullMarked;
