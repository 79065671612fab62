package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.binding.PodName;
import io.omnipaxos.spring.scheduling.JobWriter.Result;
import io.omnipaxos.spring.scheduling.Schedule.Adjustment;
import io.omnipaxos.spring.scheduling.Schedule.Due;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Decides which time of a job starts next, and which times are passed over. Guarded by the job. */
final class JobPlanner {

    private static final String HOST = PodName.hostName();

    private final JobOptions options;
    private final JobEnvironment environment;
    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobJournal journal;
    private final JobRuns runs;
    private final List<JobTimer> timers;

    JobPlanner(
            JobOptions options,
            JobEnvironment environment,
            JobLeadership tenure,
            JobWriter writer,
            JobJournal journal,
            JobRuns runs,
            List<JobTimer> timers) {
        this.options = options;
        this.environment = environment;
        this.tenure = tenure;
        this.writer = writer;
        this.journal = journal;
        this.runs = runs;
        this.timers = timers;
    }

    /** Moves a cursor past times that will not run. Returns whether a command was written. */
    boolean adjust(JobRecord record) {
        for (JobTimer timer : timers) {
            ScheduleRecord schedule = record.schedule(timer.schedule().key());
            if (schedule == null || record.turn().token() != tenure.token() || timer.hasUnstarted()) {
                continue;
            }
            Adjustment adjustment = adjustment(timer, record, schedule);
            if (adjustment != null) {
                long time = timer.schedule().nextTime(schedule);
                long now = tenure.now();
                JobCommand advance = new JobCommand.Advance(
                        writer.nextTurn(tenure.token()),
                        schedule.key(),
                        schedule.cursor(),
                        adjustment.cursor(),
                        adjustment.deferredUntil(),
                        adjustment.missed(),
                        adjustment.skipped());
                writer.write(advance, result -> {
                    if (result == Result.ACCEPTED) {
                        journal.adjusted(adjustment, time, now, environment.gracePeriod());
                    }
                });
                return true;
            }
        }
        return false;
    }

    /** A time that two cron schedules of the job share runs once. */
    private @Nullable Adjustment adjustment(JobTimer timer, JobRecord record, ScheduleRecord schedule) {
        long time = timer.schedule().nextTime(schedule);
        boolean hasRun = schedule.cron()
                && time <= tenure.now()
                && record.runs().stream()
                        .anyMatch(
                                run -> run.claim().isScheduled() && run.claim().scheduledAt() == time);
        return hasRun ? Adjustment.moveTo(time) : timer.schedule().adjustment(schedule, situation(timer, record));
    }

    /** What this timer could start now, without its turn. Reruns and requested runs wait until the job is idle. */
    JobCommand.@Nullable Start nextStart(JobTimer timer, JobRecord record) {
        if (timer.isOccupied() || timer.hasUnstarted() || timer.isCancelled()) {
            return null;
        }
        Turn unassigned = new Turn(0, 0);
        RunRecord rerun = record.paused() ? null : record.pendingRerun();
        if (timer == timers.get(0) && runs.isIdle()) {
            if (rerun != null) {
                Claim interrupted = rerun.claim();
                Claim again = claim(timer, Trigger.RERUN, interrupted.scheduledAt(), interrupted.attempt() + 1);
                return new JobCommand.Start(unassigned, again, 0, 0);
            }
            if (!record.requestedReruns().isEmpty()) {
                long time = record.requestedReruns().get(0);
                return new JobCommand.Start(unassigned, claim(timer, Trigger.MANUAL_RERUN, time, 1), 0, 0);
            }
            if (record.runRequested()) {
                return new JobCommand.Start(unassigned, claim(timer, Trigger.MANUAL, manualTime(record), 1), 0, 0);
            }
        }
        ScheduleRecord schedule = record.schedule(timer.schedule().key());
        Due due = schedule == null || record.paused() ? null : timer.schedule().due(schedule, situation(timer, record));
        return schedule == null || due == null
                ? null
                : new JobCommand.Start(
                        unassigned, claim(timer, due.trigger(), due.time(), 1), schedule.cursor(), due.nextCursor());
    }

    /** A time identifies a run, so a requested run takes neither a whole second, which cron may use, nor the time of another run. */
    private long manualTime(JobRecord record) {
        return LongStream.iterate(tenure.now(), time -> time + 1)
                .filter(time -> time % 1000 != 0
                        && record.runs().stream().noneMatch(run -> run.claim().scheduledAt() == time))
                .findFirst()
                .orElseThrow();
    }

    Claim claim(JobTimer timer, Trigger trigger, long time, int attempt) {
        return new Claim(timer.schedule().key(), trigger, time, tenure.now(), tenure.pid(), attempt, HOST);
    }

    Schedule.Situation situation(JobTimer timer, JobRecord record) {
        return timer.situation(tenure, record, environment.gracePeriod().toMillis(), options.catchUp());
    }

    boolean isRecorded(JobTimer timer) {
        return timer.schedule().isRecorded() && environment.hasRecords();
    }
}
