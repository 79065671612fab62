/**
 * Threads and executors of a node. Not API.
 *
 * <p>Several nodes can run in one process. The only static state is the names of locked directories, which are system
 * properties, the set of threads that are closing an application, each thread's open transactions, and the
 * thread-local {@code WorkContext}, current callback and flag of {@code LeadershipAdapter}.
 *
 * <p>These threads have the prefix {@code omnipaxos-<pid>-}:
 *
 * <ul>
 *   <li>{@code loop}: ticks, and steps for heartbeats and elections, also during a write. It shares the replica and
 *       the state of a handover with the next thread, under one lock.
 *   <li>{@code storage}: steps for commands and log messages. It owns the storage, and writes and syncs without the
 *       lock.
 *   <li>{@code database}: in database mode, the steps that renew, append and poll. It owns the session and the
 *       position in the log.
 *   <li>{@code apply}: applies commands, and captures and restores snapshots. It owns the applied state.
 *   <li>{@code snapshots}: writes a captured state to the storage.
 *   <li>{@code callbacks}: callbacks and application events, one after the other.
 *   <li>{@code session}: from the first use of a name or lock, renewals, timeouts, elections and rebalancing of
 *       names. It shares one monitor with the applying thread and callers, under which no application code runs.
 *   <li>{@code names}: listeners of names, one call at a time for each name. Completes the futures of names and
 *       locks.
 *   <li>{@code watch-*}: one listener of a replicated map, while it has pending changes.
 *   <li>{@code answers}: completes the futures of appends, reads, handovers and snapshots, and calls subscribers and
 *       observers of handovers. What is chained to a future may block. Beyond 128 threads, tasks queue; up to 1,024
 *       start only if none has finished for a second.
 *   <li>{@code peer-<peer>-<lane>}: owns one connection to a peer. One request is in flight, or up to 8 on the log's
 *       lane if responses take longer than 5 ms.
 *   <li>{@code peer-server-*}: peer requests on a dedicated port. On the shared port, the application's threads
 *       handle them.
 *   <li>{@code peer-lookup}: one DNS lookup for a peer that has an address to fall back to.
 *   <li>{@code peer-watch}, {@code forward-watch}, {@code join-watch}: end peer requests, forwarded requests and join
 *       requests that take too long. The first also ends links to removed nodes.
 *   <li>{@code join-*}: polls a member for the configuration, and then starts the node.
 *   <li>{@code redis-*}, {@code redis-heartbeat-*}, {@code redis-leader-*}: run the commands of the Redis storage
 *       with a timeout, renew its ownership, and publish the leader.
 * </ul>
 *
 * <p>These have the prefix {@code omnipaxos-}:
 *
 * <ul>
 *   <li>{@code database-connection}: every JDBC call, so that its caller can stop waiting.
 *   <li>{@code jobs}: ten checks a second of the scheduled jobs, their timers and their appends.
 *   <li>{@code job-<job>}, {@code keys-<job>}: the runs of a keyed job, and its key supplier and the removal of keys.
 *       Both end when idle.
 *   <li>{@code job-events}: listeners for job events, one after the other.
 *   <li>{@code job-cancel}: cancels the future that a stopped job has returned.
 *   <li>{@code shedlock}: reads once whether a long run of an adopted job has extended its lock.
 *   <li>{@code keep-alive}: not a daemon, so it keeps the JVM of an application with a keyed job or a leader task running.
 *   <li>{@code scan-*}: repeats a slow scan of keys, names or locks for the health details, meters and the live view.
 *   <li>{@code lifecycle-*}: starts, supervises and stops leader-only beans and listener containers.
 *   <li>{@code callback-*}: the callbacks of a bean that is created late, until it has caught up.
 *   <li>{@code spare-callbacks}: the callbacks of a leadership while an abandoned callback occupies their thread.
 *   <li>{@code task-<task>}: one call of a leader task.
 *   <li>{@code interrupt}: one interrupt of application code, which blocks while it closes a channel.
 *   <li>{@code transaction-watch}, {@code transaction-abort}: check the grants of open fenced transactions, and abort one whose
 *       grant has ended.
 *   <li>{@code side-connection}: opens one connection outside the pool for fencing, so that its caller can stop waiting.
 *   <li>{@code run-once-*}: one for each skipped id, which takes over its work if the running node fails, and one that confirms
 *       the declared ids.
 *   <li>{@code step-aside-*}: health checks, the standby, and the decision to step aside.
 *   <li>{@code failback-*}: the decision to return the leadership to a preferred node.
 *   <li>{@code dashboard-*}: one action of the live view, or with WebFlux one read of its data.
 *   <li>{@code deleted-files}: frees the space of the storage's deleted files. Ends when idle.
 *   <li>{@code host-name}: one lookup at startup, if neither the environment nor the kernel provides the name.
 * </ul>
 *
 * <p>The threads of the test kit have the prefix {@code omnipaxos-test-}.
 */
@NullMarked
package io.omnipaxos.internal.support.concurrent;

import org.jspecify.annotations.NullMarked;
