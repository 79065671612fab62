package io.omnipaxos.spring.scheduling;

import io.omnipaxos.apply.Services;
import io.omnipaxos.internal.directory.NodeDirectory;
import io.omnipaxos.node.ServiceLog;
import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.JobService;
import io.omnipaxos.spring.guard.LeaderOnlyCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * What the jobs of one node share.
 *
 * @param executor runs ticks and appends, on a thread that is never inside leader-only work
 * @param levelSettled completes when the cluster has run records, or when jobs no longer wait for that
 * @param tick how often each job looks at its leadership, its record and the clock
 * @param inContact whether another node, given by its pid, responds at present
 */
record JobEnvironment(
        ServiceLog log,
        JobService records,
        LeaderOnlyCalls calls,
        Executor executor,
        CompletableFuture<Boolean> levelSettled,
        Duration tick,
        Duration gracePeriod,
        NodeDirectory directory,
        LongPredicate inContact,
        JobEvents events,
        AppendWindow window) {

    JobEnvironment(
            ServiceLog log,
            JobService records,
            LeaderOnlyCalls calls,
            Executor executor,
            CompletableFuture<Boolean> levelSettled,
            Duration tick,
            Duration gracePeriod,
            NodeDirectory directory,
            LongPredicate inContact) {
        this(
                log,
                records,
                calls,
                executor,
                levelSettled,
                tick,
                gracePeriod,
                directory,
                inContact,
                new JobEvents(records),
                new AppendWindow(System::nanoTime));
    }

    /** Whether the cluster's feature level has run records. Appending below it would raise the level and end rollbacks. */
    boolean hasRecords() {
        return log.featureLevel() >= records.featureLevel();
    }

    /** Whether a leader also adopts jobs without recorded runs, so that other nodes see that it has them. Release 0.3.0 does not. */
    boolean adoptsAllJobs() {
        return log.featureLevel() >= Services.OPERATIONS_LEVEL;
    }

    /** A new cluster commits its feature level just after its first election. Jobs allow a second for that, once. */
    boolean isLevelSettled() {
        return hasRecords()
                || levelSettled.completeOnTimeout(false, 1, TimeUnit.SECONDS).isDone();
    }

    /** Commands carry their token themselves, so they must not take that of the calling thread. */
    CompletableFuture<Boolean> append(String job, JobCommand command) {
        JobRecord before = records.record(job);
        events.confirm(job);
        boolean isBookkeeping = command instanceof JobCommand.Adopt
                || command instanceof JobCommand.Advance
                || command instanceof JobCommand.Remove;
        return (isBookkeeping ? sendInWindow(job, command) : send(job, command)).whenComplete((accepted, failure) -> {
            if (failure != null) {
                events.outcomeUnknown(job, command, before);
            } else if (accepted) {
                events.accepted(job, command, before);
            }
        });
    }

    private CompletableFuture<Boolean> sendInWindow(String job, JobCommand command) {
        return window.enter()
                .thenCompose(entered -> send(job, command).whenComplete((accepted, failure) -> window.leave(failure)));
    }

    private CompletableFuture<Boolean> send(String job, JobCommand command) {
        return CompletableFuture.completedFuture(command)
                .thenComposeAsync(next -> JobService.append(log, job, next), executor);
    }

    /** Completes once this node has applied all that is committed. Does not block. */
    CompletableFuture<Long> readBarrier() {
        return CompletableFuture.completedFuture(log).thenComposeAsync(ServiceLog::readBarrier, executor);
    }

    /** Does nothing after shutdown; the next leader then records what is left. */
    void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException closed) {
            // See above.
        }
    }
}
