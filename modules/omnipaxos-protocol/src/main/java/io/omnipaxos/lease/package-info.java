/**
 * Time-bounded leadership: the grants that a node gives and holds, and the gate before every raise of the promise.
 * The papers and the reference implementation have no lease, handovers or observers. This module's README
 * states the rules, and why two leases cannot overlap.
 *
 * <ul>
 *   <li>Suspended time counts against the lease. The monotonic clock may not include it, so the clock with more
 *       elapsed time is used. Any tolerance between the clocks would allow a split brain after a shorter suspension.
 *   <li>A handover keeps the lease while work drains. Heartbeats stop immediately only if the leader's own election
 *       follows another ballot, because it may then no longer request grants.
 *   <li>Every raise of the promise passes the gate inside Sequence Paxos, including a self-nomination, so no election
 *       algorithm can bypass it.
 *   <li>Heartbeat responses state whether the follower is a candidate, so a handover never targets an observer or a
 *       node that is starting or stopping.
 *   <li>Heartbeats are staggered by half an interval between two halves of the followers. Every quorum then has more
 *       recent contact, which tolerates longer pauses without additional messages.
 *   <li>A follower grants a new leader's pending lease request when it accepts that leader's log, so the lease needs
 *       no extra round trip. In case that grant is lost, the leader sends an additional heartbeat to each follower
 *       that comes into sync.
 * </ul>
 */
@NullMarked
package io.omnipaxos.lease;

import org.jspecify.annotations.NullMarked;
