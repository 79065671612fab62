package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.engine.View;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import java.util.Collection;
import java.util.Set;
import org.slf4j.Logger;

/** What a job shares with others: a key with its keyed job, and a method with the node. Called under the job's lock, so nothing may block. */
public interface JobScope {

    Logger log();

    /** Empty for the cluster's leadership. */
    String leadershipName();

    /** See {@link View#lastStartBefore}. */
    long lastStartBefore(long time);

    /** See {@link View#lastTimeUnderOtherName}. */
    default long lastTimeUnderOtherName(String schedule, Set<Long> tokens) {
        return Schedule.LONG_AGO;
    }

    /** Makes this node a preferred one for the job's name. */
    default void preferName() {}

    /** Returns whether the elected callbacks of the job's leadership have yet to return. */
    default boolean isPreparing(WorkOwner leadership, long token) {
        return false;
    }

    /** Adds to the counts of the keyed job. */
    default void count(JobCounter counter, long count) {}

    /** See {@link View#record}. */
    default JobRecord view(JobRecord stored) {
        return stored;
    }

    /** See {@link View#keysPausedUntil}. */
    default long pausedUntil() {
        return Schedule.LONG_AGO;
    }

    /** See {@link View#isListed}. */
    default boolean mayServe(JobRecord record) {
        return true;
    }

    /** Called by the thread that applies the log, for each claim of the job on any node. */
    default void claimed(Claim claim) {}

    /** See {@link View#lastKeyStart}. */
    default long lastKeyStart(long pid) {
        return Schedule.LONG_AGO;
    }

    /** Returns when a run of these jobs last started before a time. */
    static long lastStartBefore(Collection<String> names, JobService records, long time) {
        return names.stream()
                .map(records::outline)
                .flatMap(record -> record.runs().stream())
                .mapToLong(run -> run.claim().startedAt())
                .filter(start -> start < time)
                .reduce(Schedule.LONG_AGO, Math::max);
    }
}
