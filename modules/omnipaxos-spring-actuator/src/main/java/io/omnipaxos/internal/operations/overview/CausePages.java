package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.jobs.runtime.RunError;
import io.omnipaxos.spring.scheduling.FailureCause;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists the causes for which the keys of a job have failed or were missed. */
final class CausePages {

    private static final Comparator<FailureCause> LARGEST_FIRST =
            Comparator.comparingInt(FailureCause::count).reversed().thenComparing(FailureCause::id);

    /** See {@link FailureCause}. */
    @StableJson
    record Cause(
            String id,
            String reason,
            int count,
            List<String> keys,
            @Nullable String error,
            @Nullable String rootCause,
            List<String> frames,
            @Nullable String traceId) {}

    private CausePages() {}

    static Page<Cause> read(@Nullable ScheduledJobs jobs, Query query) {
        String job = query.required("job");
        if (jobs == null || jobs.node().keyedJob(job).isEmpty()) {
            throw new RefusedReadException(404, "there is no keyed job with this name");
        }
        Predicate<String> filter = query.filter();
        return Page.of(
                        jobs.failureCauses(job).stream()
                                .filter(cause -> filter.test(cause.error() == null ? "" : cause.error())),
                        LARGEST_FIRST,
                        query)
                .map(CausePages::describe);
    }

    private static Cause describe(FailureCause cause) {
        String error = cause.error();
        return new Cause(
                cause.id(),
                cause.reason().name(),
                cause.count(),
                cause.keys(),
                error,
                error == null ? null : RunError.parse(error).rootCause(),
                cause.frames(),
                cause.traceId());
    }
}
