package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.spring.scheduling.JobStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * What lists are filtered and sorted by. This is all that a scan keeps of each key.
 *
 * @param states a bit for each one, because a job can be both failed and paused
 * @param nextRun {@link Long#MAX_VALUE} if it is unknown
 * @param lastStart when the latest run started, or 0
 * @param lastPassed the latest time that was missed or skipped, or 0
 */
public record JobRow(String name, int states, long nextRun, long lastStart, long lastPassed) {

    public static final Comparator<JobRow> BY_NAME = Comparator.comparing(JobRow::name);
    public static final Comparator<JobRow> WORST_FIRST =
            Comparator.comparing(JobRow::state).thenComparing(BY_NAME);

    private static final List<JobState> STATES = List.of(JobState.values());

    /** @param conditions the bits of the problems, a pause and a run in progress */
    static JobRow of(JobStatus job, boolean active, int conditions, long lastStart, long lastPassed) {
        Instant next = job.nextRun();
        int idle = (active ? JobState.OK : JobState.UNDECLARED).bit();
        return new JobRow(
                job.name(),
                conditions == 0 ? idle : conditions,
                next == null ? Long.MAX_VALUE : next.toEpochMilli(),
                lastStart,
                lastPassed);
    }

    /** A keyed job also has the unfinished times of keys that were removed. */
    public JobRow withUnfinished() {
        return isIn(JobState.UNDECLARED)
                ? this
                : new JobRow(
                        name,
                        (states & ~JobState.OK.bit()) | JobState.UNFINISHED.bit(),
                        nextRun,
                        lastStart,
                        lastPassed);
    }

    /** The worst one. */
    public JobState state() {
        return STATES.get(Integer.numberOfTrailingZeros(states));
    }

    public boolean isIn(JobState state) {
        return (states & state.bit()) != 0;
    }

    /** A pause counts as a problem. */
    public boolean hasProblem() {
        return state().compareTo(JobState.RUNNING) < 0;
    }
}
