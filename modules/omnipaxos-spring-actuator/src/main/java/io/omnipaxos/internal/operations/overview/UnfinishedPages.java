package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.UnfinishedTimes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the unfinished times of a job, a key, or all jobs. */
final class UnfinishedPages {

    /** See {@link UnfinishedTimes}. */
    @StableJson
    record Times(long total, long dropped, String asOf, int offset, int limit, List<Time> items) {}

    /** @param canRerun false while a rerun is waiting or running, and for a key that no node lists */
    @StableJson
    record Time(
            String job,
            @Nullable String key,
            String scheduledTime,
            String reason,
            boolean rerunning,
            boolean canRerun,
            int attempt,
            @Nullable String nextAttempt) {

        static Time of(UnfinishedTimes.Time time, ScheduledJobs jobs) {
            return new Time(
                    KeyNames.jobOf(time.name()),
                    KeyNames.keyOf(time.name()),
                    time.scheduledTime().toString(),
                    time.reason().name(),
                    time.rerunning(),
                    !time.rerunning() && !jobs.node().isRemovedKey(time.name()),
                    time.attempt(),
                    Texts.time(time.nextAttempt()));
        }
    }

    private UnfinishedPages() {}

    static Times read(@Nullable ScheduledJobs jobs, Query query) {
        String key = query.text("key");
        String name = key == null ? query.text("job") : KeyNames.jobName(query.required("job"), key);
        if (jobs == null || (name != null && !jobs.node().exists(name))) {
            throw new RefusedReadException(404, "there is no such job or key; both are case-sensitive");
        }
        int offset = Page.offset(query);
        int limit = Page.limit(query);
        UnfinishedTimes times = name == null ? jobs.allUnfinished(offset, limit) : jobs.unfinished(name, offset, limit);
        return new Times(
                times.count(),
                times.dropped(),
                Long.toString(times.asOf()),
                offset,
                limit,
                times.times().stream().map(time -> Time.of(time, jobs)).toList());
    }
}
