package io.omnipaxos.internal.overview;

import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.UnfinishedTimes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the unfinished times of a job or key. */
final class UnfinishedPages {

    /** See {@link UnfinishedTimes}. */
    @StableJson
    record Times(long total, long dropped, int offset, int limit, List<Time> items) {}

    @StableJson
    record Time(@Nullable String key, String scheduledTime, String reason, boolean rerunning) {

        static Time of(UnfinishedTimes.Time time) {
            return new Time(
                    KeyNames.keyOf(time.name()),
                    time.scheduledTime().toString(),
                    time.reason().name(),
                    time.rerunning());
        }
    }

    private UnfinishedPages() {}

    static Times read(@Nullable ScheduledJobs jobs, Query query) {
        String key = query.text("key");
        String name = key == null ? query.required("job") : KeyNames.jobName(query.required("job"), key);
        if (jobs == null || !jobs.node().exists(name)) {
            throw new RefusedReadException(404, "there is no such job or key; both are case-sensitive");
        }
        int offset = Page.offset(query);
        int limit = Page.limit(query);
        UnfinishedTimes times = jobs.unfinished(name, offset, limit);
        return new Times(
                times.count(),
                times.dropped(),
                offset,
                limit,
                times.times().stream().map(Time::of).toList());
    }
}
