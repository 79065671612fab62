/**
 * Sequence Paxos: the replicated log, which alone is responsible for the safety of decisions.
 *
 * <h2>Why late messages are safe</h2>
 *
 * <p>Each kind of message is safe regardless of what sender and receiver have done since it was sent:
 *
 * <ul>
 *   <li>Decided entries and snapshots ({@code Decided}, {@code SnapshotPiece}) are final. They replace conflicting
 *       entries and imply nothing else.
 *   <li>A decided index alone ({@code Ahead}, {@code Promise}, heartbeats) describes only the sender's log. A
 *       follower trusts it if its whole log came from this leader, and a candidate if the adopted log has exactly the
 *       entries that the promise shows. Otherwise the entries are fetched first.
 *   <li>A promise refers to the log that the candidate had when it sent the request. If that log changes, the
 *       candidate takes a new ballot, which invalidates earlier responses. If a promise shows a decision that the
 *       adopted log would lack, a higher ballot has decided, and the candidate does not lead.
 *   <li>The leader's log ({@code AcceptSync}) begins after the last index that both know to be decided. A follower
 *       rejects it if it contradicts or lacks entries that the follower knows to be decided. The leader then learns
 *       that decision and steps down.
 *   <li>An acknowledgement ({@code Accepted}, heartbeat responses) may be for an entry that the follower no longer
 *       has, because decisions of a higher ballot replaced its suffix. That ballot has the promises of a read quorum,
 *       so the old leader cannot reach a write quorum without one of those nodes.
 *   <li>Entries after a stop-sign are truncated when the next configuration begins, and ballots of the old one are
 *       ignored.
 *   <li>Checksums of the applied state ({@code Fingerprints}) decide nothing. A node that differs from most members
 *       stops.
 *   <li>Of a member's storage identities ({@code Introduction}, {@code Acquaintances}), the first counts. A node that
 *       is known with two does not vote until it is readmitted, and an empty storage does not vote while any node is
 *       in a newer configuration.
 * </ul>
 *
 * <h2>Batching</h2>
 *
 * <p>The leader sends entries while it writes them. All commands that arrive meanwhile share one write, one fsync and
 * one message. Under load, a follower that the write quorum does not need receives a batch every 5 ms or 128 entries
 * instead, unless it waits for an entry. If it overtakes another follower, they change roles. A handover waits up to
 * two ticks for the successor to accept its batch. The leader reports a decision to the originating node immediately,
 * and to the others with the next entries, or after 2 ms if none follow.
 *
 * <h2>Differences from the papers and the Rust reference implementation</h2>
 *
 * <ul>
 *   <li>Indexes replace session counters. Each batch carries its first index. Within a ballot, all logs are prefixes
 *       of the leader's, so a follower detects duplicates and gaps. The leader retransmits from the last index in the
 *       follower's heartbeat response, so message loss never requires a new prepare phase.
 *   <li>A restarted follower resumes if it had accepted entries in its promised ballot, because its log is still a
 *       prefix of that leader's. Otherwise it is prepared again.
 *   <li>Missing decided entries are fetched from any node, one piece of at most half the maximum message size at a
 *       time. One mechanism serves lagging followers, candidates, joining nodes, nodes in an old configuration and
 *       nodes that lost their disk. Only the uncommitted suffix, which always fits into one message, is replaced in
 *       the atomic write that changes the log's round. The reference sends whole suffixes and snapshots in
 *       {@code Promise} and {@code AcceptSync}.
 *   <li>A snapshot never removes entries that were accepted beyond it. Other nodes may rely on them, whether they are
 *       decided or not.
 *   <li>Each node compacts independently, up to its second-newest snapshot.
 *   <li>A stale prepare receives {@code NotAccepted} instead of no response. A follower that promised the ballot of a
 *       failed candidate rejects the leader. After four election timeouts, the leader hands over to itself with a
 *       higher ballot, but only while it holds the lease, since it might otherwise be the stale node. In the
 *       reference, that follower receives no entries until the next leader change.
 *   <li>The decided index is persisted only with other data, and is relearned after a crash. An fsync per decision
 *       would halve the throughput.
 *   <li>Commands are deduplicated by proposal id. A refusal is final only if the command never left its origin,
 *       because the network may duplicate a forwarded command.
 * </ul>
 */
@NullMarked
package io.omnipaxos.internal.protocol.replication;

import org.jspecify.annotations.NullMarked;
