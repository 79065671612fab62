/**
 * The advice that admits a {@link io.omnipaxos.spring.LeaderOnly} call or locks an {@link io.omnipaxos.spring.Exclusive} one, and the beans
 * that install it.
 */
@NullMarked
package io.omnipaxos.internal.guard;

import org.jspecify.annotations.NullMarked;
