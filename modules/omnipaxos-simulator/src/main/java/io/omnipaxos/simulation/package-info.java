/**
 * Whole clusters in virtual time: the nodes that applications run, on simulated clocks, threads, disks and networks, one
 * after the other on the calling thread. The same {@link io.omnipaxos.simulation.Scenario} gives the same run, down to
 * the last message, and what must always hold is checked while it runs.
 *
 * <p>Besides the documented guarantees, every run checks that:
 *
 * <ul>
 *   <li>Of two uncommitted suffixes of the same round, one is a prefix of the other, and snapshots match the applied
 *       state exactly.
 *   <li>Only proposed commands are applied, and none after its leadership has ended.
 *   <li>The file storage has synced each segment and snapshot, with its name, before and after each write, and
 *       rejects a corrupt disk.
 *   <li>The loop does not read the log during a write, except to promise.
 *   <li>The restart wait falls once longer grants have expired.
 *   <li>No node stops itself, no message exceeds the size limit, and the number of messages stays bounded.
 *   <li>After all faults have ended, new commands are decided and every node catches up within a bound.
 * </ul>
 *
 * <p>A plan is text. Each action follows its time in milliseconds, and {@link io.omnipaxos.simulation.ActionKind}
 * lists the actions. A setting at time 0 applies to a node's first start. A line such as {@code election raft}
 * selects another election.
 *
 * <pre>
 * nodes 3
 * latency-nanos 5000000
 * 1000 put 1 3
 * 2000 isolate 1
 * 4000 heal
 * 4100 reconfigure 2 2 1 2 3
 * </pre>
 */
@NullMarked
package io.omnipaxos.simulation;

import org.jspecify.annotations.NullMarked;
