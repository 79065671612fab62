package io.omnipaxos.internal.service.job;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.Turn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change to the record of one job. {@link JobRules} accepts or refuses it. */
public sealed interface JobCommand {

    /**
     * The first command of a leader for a job. Fences earlier leaders, records their runs in progress as interrupted, and
     * replaces the schedules.
     *
     * @param seen the record's turn as the leader has read it. While that is unchanged, a lower token may adopt too: the job may
     *     have moved to another leadership, whose tokens are not comparable
     */
    record Adopt(Turn turn, Turn seen, long now, boolean rerunInterrupted, List<Declared> schedules)
            implements JobCommand {}

    /**
     * A schedule as the leader's code declares it.
     *
     * @param cursor where a new schedule begins
     * @param reset whether a known schedule begins there too
     */
    record Declared(String key, boolean cron, long cursor, boolean reset) {}

    /** Claims a run. For a scheduled one, the cursor must be at {@code from} and moves to {@code to}. */
    record Start(Turn turn, Claim claim, long from, long to) implements JobCommand {

        /**
         * Creates the report that a run is still at work after its token has ended. Every release refuses this command, because it has no
         * turn. So it changes no record, however late it arrives.
         */
        public static Start signOfLife(RunRecord run) {
            return new Start(Turn.NONE, run.claim(), run.id().token(), run.id().sequence());
        }

        /** Returns the run of a {@linkplain #signOfLife sign of life}, or null for a claim. */
        public @Nullable RunRecord livingRun() {
            return turn.equals(Turn.NONE) ? RunRecord.running(new Turn(from, to), claim) : null;
        }
    }

    /** Undoes a claim whose run surely did not start, and moves its schedule's cursor back. */
    record Return(Turn turn, Turn run, long cursor) implements JobCommand {}

    /**
     * Moves a cursor without a run.
     *
     * @param passed the times that it passes over, for the history
     */
    record Advance(
            Turn turn,
            String schedule,
            long from,
            long to,
            long deferredUntil,
            long missed,
            long skipped,
            @Nullable PassedTimes passed)
            implements JobCommand {

        public Advance {
            passed = passed == null ? null : passed.of(schedule);
        }

        /** Creates a command that only counts the times. */
        public Advance(Turn turn, String schedule, long from, long to, long deferredUntil, long missed, long skipped) {
            this(turn, schedule, from, to, deferredUntil, missed, skipped, null);
        }

        /** Creates a command that counts the times as missed or skipped according to their reason. */
        public Advance(
                Turn turn, String schedule, long from, long to, long deferredUntil, @Nullable PassedTimes passed) {
            this(
                    turn,
                    schedule,
                    from,
                    to,
                    deferredUntil,
                    passed != null && passed.reason().isMissed() ? passed.count() : 0,
                    passed != null && !passed.reason().isMissed() ? passed.count() : 0,
                    passed);
        }

        public Advance over(@Nullable PassedTimes times) {
            return new Advance(turn, schedule, from, to, deferredUntil, missed, skipped, times);
        }
    }

    /** Reports the result of a run. Accepted from a former leader too, because only it knows the result. */
    record Finish(
            Turn run,
            Outcome outcome,
            long durationMillis,
            @Nullable String error,
            boolean rerunInterrupted) implements JobCommand {}

    /** An operator pauses or resumes the job. */
    record Pause(boolean paused, long now) implements JobCommand {}

    /** An operator asks for one run. */
    record RequestRun(long now) implements JobCommand {}

    /** An operator, or the leader for a retry, asks to run a failed or passed time. */
    record RequestRerun(long time) implements JobCommand {}

    /** An operator asks to stop these runs. Accepted if one of them is still in progress. Without any, it ends the job's retries. */
    record Cancel(List<Turn> runs) implements JobCommand {}

    /**
     * An operator removes a time from the {@link OpenTimes}. It changes no record.
     *
     * @param time null for all times, also those of the job's keys
     * @param asOf without a time, spares those that were listed after this index of the log
     */
    record Dismiss(@Nullable Long time, long asOf) implements JobCommand {

        public Dismiss(@Nullable Long time) {
            this(time, Long.MAX_VALUE);
        }
    }

    /**
     * An operator adds a past cron time to the {@link OpenTimes}, with an attempt that is due. It changes no record.
     *
     * @param again whether the time is to run even if it may have succeeded
     */
    record Choose(long time, boolean again) implements JobCommand {}

    /**
     * Asks the job's leader to put an unfinished time back into the history, because {@link RequestRerun} is refused for any other. It
     * changes no record.
     */
    record Recall(long time) implements JobCommand {

        /** No real range has this count. */
        private static final long MARK = Integer.MAX_VALUE;

        /** The leader's response, which counts as neither missed nor skipped. */
        public Advance response(Turn turn, ScheduleRecord schedule) {
            PassedTimes entry = new PassedTimes(time, time, MARK, PassedTimes.Reason.DISABLED);
            return new Advance(
                    turn, schedule.key(), schedule.cursor(), schedule.cursor(), schedule.deferredUntil(), 0, 0, entry);
        }

        /** Returns a record as operators see it, without the entries of responses. */
        public static JobRecord hideResponses(JobRecord job) {
            return new JobRecord(
                    job.turn(),
                    job.lastSeen(),
                    job.paused(),
                    job.runRequested(),
                    job.schedules(),
                    job.runs(),
                    job.totals(),
                    job.passedTimes().stream()
                            .filter(times -> times.reason() != PassedTimes.Reason.DISABLED || times.count() < MARK)
                            .toList(),
                    job.requestedReruns(),
                    job.madeUpTimes());
        }
    }

    /** Deletes the record, unless a leader has declared the job since {@code lastSeen}. */
    record Remove(long lastSeen) implements JobCommand {}
}
