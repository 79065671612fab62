package io.omnipaxos.internal.jobs.shedlock;

import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobStatus;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses an operator's request for a run that ShedLock would skip. Thread-safe. */
record LockedRequests(String job, NodeJobs node, AdoptedLock lock, ExternalLock limits)
        implements NodeJobs.RequestCheck {

    private static final Logger LOGGER = LoggerFactory.getLogger(LockedRequests.class);

    /** The pool of this replica may be exhausted, while the job's leader is healthy. */
    private static final long TIMEOUT_SECONDS = 3;

    @Override
    public CompletableFuture<Void> check(boolean rerun) {
        return CompletableFuture.supplyAsync(() -> lockedUntil(rerun), LockedRequests::onOwnThread)
                .completeOnTimeout(Schedule.LONG_AGO, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenAccept(until -> {
                    if (until > System.currentTimeMillis()) {
                        throw new IllegalStateException(
                                "The job " + job + " cannot run now, because ShedLock's lock '" + lock.name()
                                        + "' is held until " + Instant.ofEpochMilli(until)
                                        + ", for lockAtLeastFor or by another caller."
                                        + " Try again then. If no run is in progress, you can also end the lock in its store");
                    }
                });
    }

    private static void onOwnThread(Runnable task) {
        Daemons.isolatedThread("omnipaxos-shedlock", task).start();
    }

    /** A request waits for a run in progress. Another caller may soon release the lock, so one extra run is left to try it. */
    private long lockedUntil(boolean rerun) {
        List<RunRecord> runs = node.find(job).map(JobStatus::runs).orElse(List.of());
        ShedLockTable table = lock.table();
        try {
            if (table == null) {
                long until = runs.stream()
                        .filter(run -> run.outcome() != RunRecord.Outcome.SKIPPED)
                        .mapToLong(run -> run.claim().startedAt() + limits.atLeastMillis())
                        .reduce(Schedule.LONG_AGO, Math::max);
                return limits.atLeastMillis() == 0 || until <= System.currentTimeMillis() || lock.isFree()
                        ? Schedule.LONG_AGO
                        : until;
            }
            boolean wasSkipped = !runs.isEmpty() && runs.getLast().outcome() == RunRecord.Outcome.SKIPPED;
            long takenAt = table.takenAt(lock.name());
            long heldUntil = table.heldUntil(lock.name());
            // A column may round the end of a released lock up to the next second.
            if ((rerun || wasSkipped)
                    && runs.stream()
                            .noneMatch(run -> run.isRunning() && !limits.hasExpired(run, System.currentTimeMillis()))
                    && heldUntil > System.currentTimeMillis() + 1000) {
                return heldUntil;
            }
            return limits.atLeastMillis() == 0
                    ? Schedule.LONG_AGO
                    : Math.min(heldUntil, takenAt + limits.atLeastMillis());
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("Could not read whether the lock '{}' is held", lock.name(), failure);
            return Schedule.LONG_AGO;
        }
    }
}
