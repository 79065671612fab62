/**
 * Connects jobs to Spring's scheduler and proxies, to the handlers of keyed jobs, and to the test kit.
 *
 * <h2>The application's scheduler</h2>
 *
 * <p>Each run is one task, which the {@code TaskScheduler} gets through {@code schedule(Runnable, Trigger)}. If the
 * scheduler or its {@code TaskDecorator} calls that task several times, for example once for each tenant, all calls
 * belong to the one run, and any failed call fails it. With periods under ten seconds, each call counts as a run. A
 * task that the scheduler completes without calling it is skipped after five seconds.
 *
 * <p>A fenced job commits for each call. The stored time does not identify the tenant, so a rerun leaves out every call
 * that finds it. If that is not the first call, the rerun is recorded as failed.
 *
 * <p>A scheduler thread never waits for a leader, and normally waits for its claim for at most 200 ms. With virtual
 * threads, Spring runs all {@code fixedDelay} methods on one thread, but a recorded one runs on its own. For a recorded
 * rate or delay, Spring's {@code scheduledtasks} endpoint shows the node's own timer, not the job's next run.
 *
 * <h2>Asynchronous runs</h2>
 *
 * <p>With {@code @Retryable}, the last attempt decides the outcome. An {@code @Async} run may wait in its executor's
 * queue, and a handover leaves it to the next leader. If a later run ends first, it is recorded as failed, because the
 * executor has probably discarded it. If a method returns a future without {@code @Async}, a {@code fixedDelay} of ten
 * seconds or more counts from its completion.
 */
@NullMarked
package io.omnipaxos.internal.jobs.launch;

import org.jspecify.annotations.NullMarked;
