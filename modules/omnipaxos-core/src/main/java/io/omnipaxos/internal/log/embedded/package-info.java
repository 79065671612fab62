/**
 * The log that the nodes replicate with OmniPaxos, as a node runs it. Not API.
 *
 * <h2>Writes</h2>
 *
 * <p>{@code ReplicaStepper} steps the replica, {@code NodeLoop} decides on which thread, and {@code EffectRunner}
 * alone fixes the order of effects. The storage thread takes a step, releases the loop's lock, and writes. To the
 * replica, the steps during a write extend the step that asked for it.
 *
 * <ul>
 *   <li>Commands and log messages wait until the write is durable, and then share the next one. At most 1,024
 *       messages wait, and the protocol resends the others.
 *   <li>Acknowledgements leave only after the write. A custom {@code Storage} is still used by one thread at a time.
 *   <li>Leadership notices never wait for a write. While the loop pauses for one, ticks still revoke a leadership
 *       whose lease has ended, and expire timeouts.
 *   <li>An append waits for the leader's disk. {@code SlowDiskWatch} makes a leader hand over if its followers keep
 *       writing faster by a wide margin. {@code LaggingDiskWatch} makes any such node hand over its names.
 *   <li>Each step first checks that the storage still belongs to this process.
 *   <li>Only the last 4 MB of applied entries stay in memory. Older ones are read under the lock, between writes. A
 *       disk that stalls on such a read delays heartbeats, revocations and timeouts, but not the end of the lease.
 *   <li>A failed write, a failing state machine or a broken invariant stops the loop permanently. The lease is
 *       revoked, pending appends end as unknown, and health reports the reason. A failed write is reported even while
 *       the node is closing.
 * </ul>
 *
 * <h2>The loop</h2>
 *
 * <ul>
 *   <li>The loop runs no user code and takes no lock that user code can hold. {@code NodeObserver.synced} runs on the
 *       storage thread and must return immediately. Subscribers and state machines read at their own pace: snapshots
 *       directly, and entries through the loop in bounded pieces.
 *   <li>The transport never blocks the loop, which writes only acknowledgements to a peer. These few bytes always fit
 *       into the socket buffer, because the peer has read the previous response.
 *   <li>Messages are timestamped with the local clocks on arrival and put into a bounded inbox. When it is full, they
 *       are rejected, and the protocol resends them. Ticks and the node's own inputs are never rejected.
 *   <li>After a process pause, missed ticks are collapsed into one.
 * </ul>
 */
@NullMarked
package io.omnipaxos.internal.log.embedded;

import org.jspecify.annotations.NullMarked;
