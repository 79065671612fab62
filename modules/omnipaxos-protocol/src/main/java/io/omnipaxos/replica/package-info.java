/**
 * One member of the cluster as a pure function of its inputs: election, lease and replication together. It reads
 * older entries through a read-only view of its storage, so it holds no unbounded log in memory.
 *
 * <h2>Membership changes</h2>
 *
 * <p>The leader waits until each joining node is fetching the end of the log, and a read quorum of the new members is
 * in sync. It ends its leadership as in a handover, and then appends the stop-sign. No node is granted leadership
 * while a stop-sign is pending, and a crash at any step leaves either the old configuration or a stop-sign that the
 * next leader decides.
 *
 * <p>Each node switches when it learns that the stop-sign is decided, which it can learn from any node, including a
 * removed one. A former leader that is still a member becomes a candidate immediately. One change may replace a
 * majority or all of the members.
 *
 * <p>A node with a replaced storage fetches the log, serves reads and forwards commands, but does not promise, accept
 * or grant. When it has caught up, the leader readmits it with a change to the same members, which costs one
 * handover.
 *
 * <p>A restore or a quorum recovery stores a new cluster identity, then the state as a snapshot at a higher index,
 * and continues the log from there. A node votes in that cluster only when it has the snapshot and the creating node
 * knows its storage. Before the bootstrap, the origin of a message is a hash of the initial configuration instead of
 * an identity.
 *
 * <h2>Differences from the papers and the Rust reference implementation</h2>
 *
 * <ul>
 *   <li>The leader releases its lease before it appends a stop-sign, rather than before others learn that it is
 *       decided. This costs one round trip, and the proof does not depend on a lease outlasting a message in flight.
 *   <li>All configurations share one process and one log. In the paper, each is a separate instance and a service
 *       layer migrates the log. Here, indexes, tokens and command ids continue. Only ballots restart, and they are
 *       ordered by configuration first.
 *   <li>Without a leader, a command waits for two election timeouts at its origin. The reference buffers it
 *       indefinitely without a response.
 *   <li>Configurations record each member's storage identity, so a node that lost its disk cannot vote in a
 *       configuration that it merely replays. In the first configuration, members introduce themselves instead.
 *       Neither the paper nor the reference detects a lost disk.
 * </ul>
 *
 * <h2>Terms</h2>
 *
 * <p>The manual's architecture page defines the main terms. The code also uses these:
 *
 * <ul>
 *   <li><b>accepted index</b>: the last index of a node's log. Indexes begin at 1.
 *   <li><b>accepted round</b>: the ballot in which a node's log was last made a prefix of the leader's.
 *   <li><b>boot counter</b>: how often a node has started with its storage. It is durable.
 *   <li><b>compacted index</b>: the last index that only a snapshot covers.
 *   <li><b>content</b>: happy, and following exactly this ballot. Only a content follower grants.
 *   <li><b>decided index</b>: the last index known to be accepted by a write quorum. The entries after it are the
 *       uncommitted suffix, which a new leader may replace.
 *   <li><b>durable index</b>: the last index that survives a crash of this node.
 *   <li><b>effects</b>: the writes, messages and notices that a step of the replica asks for.
 *   <li><b>eligible</b>: of a storage, allowed to vote in its configuration.
 *   <li><b>heartbeat round</b>: one election timeout, in which a node polls all others and then evaluates its leader.
 *   <li><b>learner</b>: a node without a vote that fetches decisions: not yet a member, no longer one, or one whose
 *       storage was lost.
 *   <li><b>nonce</b>: identifies one promise of one start of a node, so that a response to an older promise is
 *       recognized.
 *   <li><b>observer</b>: a member that votes and holds the log, and never leads.
 *   <li><b>phase</b>: what a node does in its promised ballot: learning, recovering, promising, following, preparing
 *       or leading. The endpoint shows them as {@code NONE}, {@code RECOVER}, {@code PREPARE} and {@code ACCEPT}.
 *   <li><b>proposal id</b>: the pid, boot counter and sequence number of a command, by which the log applies it once.
 *   <li><b>read index</b>: the index that a node must have applied before it serves a linearizable read.
 *   <li><b>tenure</b>: one leadership of this node, with its ballot and token.
 * </ul>
 */
@NullMarked
package io.omnipaxos.replica;

import org.jspecify.annotations.NullMarked;
