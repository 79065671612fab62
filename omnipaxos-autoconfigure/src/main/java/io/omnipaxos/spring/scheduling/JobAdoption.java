package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.JobWriter.Result;
import java.time.Duration;
import java.util.List;

/** Decides when this node's leadership takes over the record of a job, and declares its schedules. Guarded by the job. */
final class JobAdoption {

    /** How often a leader confirms that the job still exists. */
    private static final long CONFIRM_MILLIS = Duration.ofDays(1).toMillis();

    /** For how long a job that another leadership has adopted must be neglected before this one takes it. */
    private static final long TAKEOVER_MILLIS = 5000;

    private final JobOptions options;
    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobJournal journal;
    private final JobPlanner planner;
    private final List<JobTimer> timers;
    private boolean timersChanged;
    private long neglectedSince = Schedule.NEVER;

    JobAdoption(
            JobOptions options,
            JobLeadership tenure,
            JobWriter writer,
            JobJournal journal,
            JobPlanner planner,
            List<JobTimer> timers) {
        this.options = options;
        this.tenure = tenure;
        this.writer = writer;
        this.journal = journal;
        this.planner = planner;
        this.timers = timers;
    }

    void timersChanged() {
        timersChanged = true;
    }

    /** Returns whether a command was written. */
    boolean adopt(JobRecord record) {
        long token = tenure.token();
        boolean isCurrent = record.turn().token() == token
                && !timersChanged
                && !planner.former().hasSettled(record)
                && Math.abs(tenure.now() - record.lastSeen()) < CONFIRM_MILLIS;
        if (isServedElsewhere(record) || isCurrent || !planner.hasJob() || !tenure.isAdmitting()) {
            return false;
        }
        List<Declared> schedules = planner.declare(record);
        timersChanged = false;
        writer.write(
                new JobCommand.Adopt(
                        writer.nextTurn(token), record.turn(), tenure.now(), options.rerunInterrupted(), schedules),
                result -> {
                    if (result == Result.ACCEPTED) {
                        tenure.adopted();
                        journal.adopted(record, token);
                    } else {
                        timersChanged = true;
                    }
                });
        return true;
    }

    /** While a deployment changes the job's name attribute, two leaderships declare it. The higher token serves it while it can. */
    private boolean isServedElsewhere(JobRecord record) {
        boolean isForeign = record.turn().token() > tenure.token();
        boolean isNeglected = isForeign
                && timers.stream()
                        .anyMatch(timer -> planner.nextStart(timer, record) != null
                                || (planner.isRecorded(timer)
                                        && record.schedule(timer.schedule().key()) == null));
        neglectedSince = isNeglected ? Math.min(neglectedSince, tenure.now()) : Schedule.NEVER;
        return isForeign && tenure.now() - neglectedSince < TAKEOVER_MILLIS;
    }
}
