package io.omnipaxos.internal.jobs;

import io.omnipaxos.internal.jobs.report.FailedKey;
import io.omnipaxos.internal.jobs.report.KeyReport;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.spring.scheduling.KeyReruns;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the reruns of a keyed job's failed and missed keys, on a thread of its own. Each key is read just before its request, so
 * the work can be repeated after any failure. Thread-safe.
 */
public final class BulkReruns {

    private static final Logger LOGGER = LoggerFactory.getLogger(BulkReruns.class);

    /** The most requests in the log at once. The renewal of the node's session must not wait behind thousands. */
    public static final int BATCH = 100;

    private static final ThreadFactory THREADS = Daemons.numbered("rerun-keys");

    private final JobEnvironment environment;
    private final Set<List<String>> inProgress = ConcurrentHashMap.newKeySet();

    public BulkReruns(JobEnvironment environment) {
        this.environment = environment;
    }

    /** Implements {@code ScheduledJobs.rerunKeys}. Without a cause, it applies to all. */
    public CompletableFuture<KeyReruns> request(String job, KeyReport keys, @Nullable String cause) {
        List<String> request = cause == null ? List.of(job) : List.of(job, cause);
        if (!inProgress.add(request)) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("This node is still requesting these reruns for the job " + job));
        }
        return new JobInterventions(environment)
                .currentRecord(job)
                .thenApplyAsync(
                        current -> requestAll(job, keys, cause),
                        task -> THREADS.newThread(task).start())
                .whenComplete((result, failure) -> inProgress.remove(request))
                // A caller that cancels its future must not skip the step above.
                .copy();
    }

    private KeyReruns requestAll(String job, KeyReport report, @Nullable String cause) {
        int found = 0;
        int requested = 0;
        List<String> keys = report.keys();
        try {
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<CompletableFuture<Boolean>> batch = new ArrayList<>();
                for (String key : keys.subList(from, Math.min(keys.size(), from + BATCH))) {
                    FailedKey failed = report.failed(key);
                    if (failed != null && (cause == null || failed.hasCause(cause))) {
                        found++;
                        if (failed.isRerunnable()
                                && !environment.records().record(job).paused()) {
                            batch.add(environment.append(
                                    KeyNames.jobName(job, key), new JobCommand.RequestRerun(failed.time())));
                        }
                    }
                }
                requested +=
                        (int) batch.stream().filter(CompletableFuture::join).count();
            }
        } catch (RuntimeException failure) {
            LOGGER.warn(
                    "The job {} was asked to rerun at least {} keys, but not all. Repeat the action rerun-keys for the others: {}",
                    job,
                    requested,
                    failure.getMessage());
            throw failure;
        }
        LOGGER.info("The job {} was asked to rerun {} of {} failed or missed keys", job, requested, found);
        return new KeyReruns(requested, found - requested);
    }
}
