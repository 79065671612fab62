package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Duration;

/** What a job tells operators through the log, the meters and events. */
public sealed interface JobNotice extends Effect {

    // Times

    /** Spring's timer has fired on a node that does not lead. */
    record CallSkipped() implements JobNotice {}

    record TimesPassed(PassedTimes times, boolean cron) implements JobNotice {}

    /** Since its last run, this node has left out cron times that other nodes had run, although the lock alone would allow them. */
    record TimesLeftOut(int count) implements JobNotice {}

    /** A wrong clock had put the next time far into the future. */
    record CursorCorrected(long wasDue, long now) implements JobNotice {}

    // Runs

    /**
     * A run of this node has its outcome.
     *
     * @param alreadyRecorded whether a later leader has already recorded the run as interrupted
     */
    record RunEnded(RunRef run, RunRecord result, boolean alreadyRecorded) implements JobNotice {}

    /** An adoption has recorded the run of a former leadership as interrupted. */
    record RunInterrupted(Claim claim) implements JobNotice {}

    /**
     * A run is told to stop.
     *
     * @param mayBeBlocked whether an abandoned run is still at work
     */
    record RunStopped(RunRef run, Outcome reason, boolean mayBeBlocked) implements JobNotice {}

    record RunOutlivesToken(RunRef run, boolean interrupted) implements JobNotice {}

    /** For the first time, a job has skipped a time that its {@code @Async} executor would have run beside the previous one. */
    record OverlapPrevented() implements JobNotice {}

    record RunAbandoned(RunRef run) implements JobNotice {}

    record AbandonedRunEnded(RunRef run, Duration elapsed) implements JobNotice {}

    record TooManyAbandoned(int runs) implements JobNotice {}

    /**
     * The job waits for the run of a former leadership.
     *
     * @param until when the wait ends at the latest, or {@link Schedule#NEVER}
     */
    record WaitsForRun(Claim claim, long until) implements JobNotice {}

    // Other leaders

    record NeedsHigherToken(long token, long above) implements JobNotice {}

    record SwitchedOffOnLeader() implements JobNotice {}

    record ZonesDiffer(String own, String other) implements JobNotice {}

    /** The step has failed, and is repeated with the next tick. */
    record Defect(RuntimeException failure) implements JobNotice {}
}
