/**
 * Ballot Leader Election, which needs only one node that reaches a quorum.
 *
 * <h2>Differences from the paper and the Rust reference implementation</h2>
 *
 * <ul>
 *   <li>Nodes do not nominate themselves at the first timeout. While there is no viable leader, only the responder of
 *       a full round with the highest priority takes n = 1. In the reference every node nominates itself, which can
 *       cause a second election that ignores priorities.
 *   <li>The first ballot is announced if the preferred node is no candidate, has only just become one, or has not
 *       heard all running nodes, so that two nodes do not both take n = 1.
 *   <li>A leader with a lease ignores a higher ballot whose owner is unhappy. Yielding to it would leave the cluster
 *       without a leader.
 *   <li>A takeover exceeds the highest ballot that any node is known to follow, so one attempt suffices. As in the
 *       paper, a node adopts a leader only from that leader's own messages.
 *   <li>A ballot that is promised during a round is evaluated after the next full round. Replies in the current round
 *       may predate it and would depose a healthy leader.
 *   <li>A node replies to open rounds again when it loses its leader or promises a ballot. This shortens failover,
 *       and narrows the window for competing candidates from one election timeout to one round trip.
 *   <li>A round ends early when the leader's lease expires. In the paper, a crash costs two or three rounds of one
 *       election timeout. Here, a node starts a new round after one lease without evidence of a viable leader. It
 *       abandons the leader immediately if the connection is refused, and otherwise after another sixteenth of a
 *       lease, in case the leader only paused.
 *   <li>Replies carry the requester's boot counter, so replies to an earlier process are ignored.
 * </ul>
 */
@NullMarked
package io.omnipaxos.election.ballot;

import org.jspecify.annotations.NullMarked;
