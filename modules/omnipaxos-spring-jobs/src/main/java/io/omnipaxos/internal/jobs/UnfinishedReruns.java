package io.omnipaxos.internal.jobs;

import io.omnipaxos.internal.jobs.keys.KeyedRecord;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RerunState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call that requests the reruns of all unfinished times of a job or key. Each time is read just before its request. */
public final class UnfinishedReruns {

    private static final Logger LOGGER = LoggerFactory.getLogger(UnfinishedReruns.class);

    private final JobService records;
    private final JobInterventions interventions;
    private final String job;
    private final AtomicInteger requested = new AtomicInteger();

    private final Predicate<String> isRemoved;

    /** @param isRemoved whether no node lists a key */
    public UnfinishedReruns(JobEnvironment environment, String job, Predicate<String> isRemoved) {
        this.isRemoved = isRemoved;
        this.records = environment.records();
        this.interventions = new JobInterventions(environment);
        this.job = job;
    }

    /** Implements {@code ScheduledJobs.rerunUnfinished}. */
    public CompletableFuture<Integer> request() {
        return interventions
                .currentRecord(job)
                .thenCompose(record -> {
                    if (KeyedRecord.view(record, records.record(KeyNames.jobOf(job)))
                            .paused()) {
                        throw new IllegalStateException(
                                "The job " + job + " is paused. Resume it, or rerun single times");
                    }
                    return requestAll(records.openTimesWithKeys(job)
                            .map(Map.Entry::getKey)
                            .filter(isRemoved.negate())
                            .toList());
                })
                .whenComplete((done, failure) -> LOGGER.info(
                        "The job {} was asked to rerun {} unfinished times", KeyText.printable(job), requested))
                .thenApply(done -> requested.get());
    }

    private CompletableFuture<Void> requestAll(List<String> names) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < names.size(); from += BulkReruns.BATCH) {
            List<String> batch = names.subList(from, Math.min(names.size(), from + BulkReruns.BATCH));
            done = done.thenCompose(earlier -> CompletableFuture.allOf(
                    batch.stream().map(this::requestInOrder).toArray(CompletableFuture<?>[]::new)));
        }
        return done;
    }

    private CompletableFuture<Void> requestInOrder(String name) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        LongStream times = records.openTimes(name).ranges().stream()
                .flatMapToLong(range -> records.times(name, range).limit(JobRecord.MAX_REQUESTED_RERUNS));
        for (long time : times.limit(JobRecord.MAX_REQUESTED_RERUNS).toArray()) {
            done = done.thenCompose(earlier -> isRerunnable(name, time)
                    ? interventions
                            .requestRerun(name, time)
                            .thenAccept(accepted -> requested.addAndGet(accepted ? 1 : 0))
                    : CompletableFuture.completedFuture(null));
        }
        // A key without a holder must not keep the other keys from their reruns.
        return done.exceptionallyCompose(
                failure -> !name.equals(job) && failure.getCause() instanceof IllegalStateException
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    private boolean isRerunnable(String name, long time) {
        JobRecord record = records.outline(name);
        RerunState state = record.rerunState(time);
        return !record.paused()
                && records.isOpen(name, time)
                && record.requestedReruns().size() < JobRecord.MAX_REQUESTED_RERUNS
                && (state == RerunState.POSSIBLE || state == RerunState.UNKNOWN);
    }
}
