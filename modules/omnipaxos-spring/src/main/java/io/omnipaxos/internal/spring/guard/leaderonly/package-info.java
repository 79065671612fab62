/** The advice that admits a {@link io.omnipaxos.spring.LeaderOnly} call. */
@NullMarked
package io.omnipaxos.internal.spring.guard.leaderonly;

import org.jspecify.annotations.NullMarked;
