/**
 * How {@link io.omnipaxos.spring.LeaderOnly} and {@link io.omnipaxos.spring.Exclusive} work: which methods they cover and what
 * is refused about them, the advice that asks for admission or a lock, and the check at start-up that every covered method has that advice.
 */
@NullMarked
package io.omnipaxos.spring.guard;

import org.jspecify.annotations.NullMarked;
