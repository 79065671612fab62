/**
 * The interface between the replica and its election. An election only proposes a leader, so it affects liveness but
 * not safety.
 *
 * <p>In the elections with votes, a node that receives no keep-alive from a leader waits for a random time of one to
 * two election timeouts. It then increments its term, votes for itself and requests the votes of the others. A node
 * votes once per term, and a read quorum of votes elects a leader. With pre-vote, a node first asks whether it would
 * be elected. With check-quorum, a leader steps down when no write quorum responds.
 *
 * <p>A vote is stored as the promise of the ballot (configuration, term, lowest priority, candidate). It is therefore
 * durable, and is deferred while the node grants a lease to another leader. The elected leader's ballot also has the
 * term as its number, and ranks above all votes of that term.
 *
 * <p>Voting has these weaknesses:
 *
 * <ul>
 *   <li>If the only node that reaches a quorum has an outdated log, Raft elects no leader. Pre-vote and check-quorum
 *       do not help.
 *   <li>If the leader receives nothing from most followers, its keep-alives still arrive, so no node becomes a
 *       candidate. Raft needs check-quorum here, and epoch voting has no remedy.
 *   <li>A node that cannot reach the leader increments its term and deposes it. In a line of five nodes, this repeats
 *       for as long as the fault lasts. Pre-vote prevents it.
 *   <li>After a crash, split votes can double the time without a leader.
 * </ul>
 */
@NullMarked
package io.omnipaxos.election;

import org.jspecify.annotations.NullMarked;
