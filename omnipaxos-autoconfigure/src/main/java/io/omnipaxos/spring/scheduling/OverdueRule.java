package io.omnipaxos.spring.scheduling;

import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.StartedTimes;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a job's record and this node's schedules whether a due time has not run, and why. Every node that declares the job
 * applies this rule, so the result does not depend on the node that fails to run it. Guarded by the job.
 */
final class OverdueRule {

    private final JobOptions options;
    private final Leadership leadership;
    private final JobEnvironment environment;
    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobRuns runs;

    private long declaredAt = Schedule.NEVER;

    /** Until when the job was paused. */
    private long pausedUntil = Schedule.LONG_AGO;

    private boolean wasPaused;

    /** Until when this node must assume that another one has served the schedules without a record. */
    private long trustedUntil = Schedule.LONG_AGO;

    private @Nullable Leader knownLeader;
    private long knownLeaderSince;

    /** The oldest time that has not run. The record forgets it when the leader passes over it in favor of a later one. */
    private long waitingSince = Schedule.NEVER;

    /**
     * A due time that has not run.
     *
     * @param timer a schedule that is affected
     * @param leader the pid of the job's leader, or 0
     */
    record Delay(Reason reason, long since, JobTimer timer, long leader) {}

    OverdueRule(
            JobOptions options,
            Leadership leadership,
            JobEnvironment environment,
            JobLeadership tenure,
            JobWriter writer,
            JobRuns runs) {
        this.options = options;
        this.leadership = leadership;
        this.environment = environment;
        this.tenure = tenure;
        this.writer = writer;
        this.runs = runs;
    }

    /** The job waits for a future time. */
    void onTime() {
        waitingSince = Schedule.NEVER;
    }

    /** Notes what the rule must know about the time in which it is not applied. */
    void observe(JobRecord record, long now) {
        declaredAt = Math.min(declaredAt, now);
        pausedUntil = record.paused() || wasPaused ? now : Math.min(pausedUntil, now);
        wasPaused = record.paused();
    }

    /**
     * Returns null if the job is on time.
     *
     * @param latest the runs of the record, and those that only this node knows
     * @param wait for the run of a former leadership. A living run is judged like any other, and a silent one by its timeout
     */
    @Nullable
    Delay apply(JobRecord record, List<RunRecord> latest, List<JobTimer> timers, @Nullable JobWait wait, long now) {
        observe(record, now);
        Leader leader = leadership.leader().orElse(null);
        knownLeaderSince = Objects.equals(leader, knownLeader) ? knownLeaderSince : now;
        knownLeader = leader;
        boolean adopted = leader != null
                && (tenure.isAdmitting()
                        || wait != null
                        || OtherLeaders.hasAdopted(leader, record, options, environment));
        boolean trusted = leader != null && !servesHere(record) && (adopted || !environment.adoptsAllJobs());
        trustedUntil = trusted || tenure.isDraining() ? now : Math.min(trustedUntil, now);
        if (record.paused() || tenure.isDraining() || timers.isEmpty() || (wait != null && !wait.alive())) {
            waitingSince = Schedule.NEVER;
            return null;
        }
        long lastEnd = Schedule.LONG_AGO;
        long runningSince = Schedule.NEVER;
        for (RunRecord run : latest) {
            long start = run.claim().startedAt();
            if (run.isRunning()) {
                runningSince = Math.min(runningSince, start);
            } else {
                lastEnd = Math.max(lastEnd, start + Math.max(0, run.durationMillis()));
                waitingSince = start >= waitingSince ? Schedule.NEVER : waitingSince;
            }
        }
        // The record drops the oldest of many overlapping runs.
        for (Run run : runs.active()) {
            if (runningSince != Schedule.NEVER
                    && run.state() == Run.State.RUNNING
                    && tenure.admits(run.id().token())) {
                runningSince = Math.min(runningSince, run.claim().startedAt());
            }
        }
        long pid = leader == null ? 0 : leader.pid();
        if (adopted && runningSince != Schedule.NEVER) {
            // A job that waits writes nothing, so its last write says nothing about the log.
            boolean failing = tenure.isAdmitting() && writer.isFailing() && wait == null;
            return duringRun(timers, latest, Math.max(runningSince, lastEnd), now, pid, failing);
        }
        JobTimer oldest = timers.get(0);
        long due = Schedule.NEVER;
        for (JobTimer timer : timers) {
            long time = dueTime(timer.schedule(), record, lastEnd);
            if (time < due) {
                due = time;
                oldest = timer;
            }
        }
        waitingSince = due > now ? Schedule.NEVER : Math.min(waitingSince, Math.max(due, pausedUntil));
        if (due > now) {
            return null;
        }
        Reason reason;
        if (leader == null) {
            reason = Reason.NO_LEADER;
        } else if (servesHere(record) && runs.abandoned().size() >= JobTimeouts.MAX_ABANDONED) {
            reason = Reason.ABANDONED_RUNS;
        } else if (servesHere(record)) {
            reason = writer.isFailing() ? Reason.WRITE_FAILED : Reason.SCHEDULER_BUSY;
        } else {
            reason = adopted
                            && record.schedule(oldest.schedule().key()) != null
                            && switchedOffSince(oldest.schedule(), record, lastEnd) > now
                    ? Reason.NOT_STARTED
                    : Reason.NOT_DECLARED;
        }
        return new Delay(reason, waitingSince, oldest, pid);
    }

    /** While a deployment changes the job's name attribute, this node can lead although another leadership has the job. */
    private boolean servesHere(JobRecord record) {
        long token = record.turn().token();
        return tenure.isAdmitting() && (token == 0 || token == tenure.token() || writer.isFailing());
    }

    /** @param progress when the oldest unfinished run started, or when a later one ended */
    private @Nullable Delay duringRun(
            List<JobTimer> timers, List<RunRecord> latest, long progress, long now, long leader, boolean failing) {
        long queuedSince = runs.active().stream()
                .filter(run -> run.state() == Run.State.QUEUED)
                .mapToLong(run -> run.claim().startedAt())
                .min()
                .orElse(Schedule.NEVER);
        if (queuedSince <= now) {
            return new Delay(Reason.ASYNC_QUEUED, queuedSince, timers.get(0), leader);
        }
        long next = Schedule.NEVER;
        for (JobTimer timer : timers) {
            next = Math.min(next, timeAfter(timer.schedule(), progress + allowance(timer.schedule(), latest)));
        }
        Reason reason = failing ? Reason.WRITE_FAILED : Reason.STILL_RUNNING;
        return next > now ? null : new Delay(reason, next, timers.get(0), leader);
    }

    /** A fixed delay counts from the end of a run, which is expected to take as long as the recent successful ones. */
    private static long allowance(Schedule schedule, List<RunRecord> latest) {
        return schedule instanceof PeriodicSchedule periodic && periodic.fixedDelay()
                ? latest.stream()
                        .filter(run -> run.outcome() == RunRecord.Outcome.SUCCEEDED)
                        .mapToLong(RunRecord::durationMillis)
                        .reduce(0, Math::max)
                : 0;
    }

    /** Without a cursor in the record, the next time follows from the last sign that the job was served. */
    private long dueTime(Schedule schedule, JobRecord record, long lastEnd) {
        boolean recorded = schedule.isRecorded() && environment.hasRecords();
        ScheduleRecord known = recorded ? record.schedule(schedule.key()) : null;
        if (known != null) {
            return Math.min(schedule.expectedTime(record, known), switchedOffSince(schedule, record, lastEnd));
        }
        if (schedule instanceof InstantSchedule instant) {
            return Math.max(declaredAt, instant.time());
        }
        long served = Math.max(lastEnd, pausedUntil);
        if (!recorded) {
            served = Math.max(served, servesHere(record) ? tenure.gapEnd() : trustedUntil);
        }
        return schedule instanceof PeriodicSchedule periodic
                ? Math.max(declaredAt + millis(periodic.initialDelay()), timeAfter(schedule, served))
                : timeAfter(schedule, Math.max(declaredAt, served));
    }

    /** The first time of this node's schedule that the current leader has passed over, because its expression is {@code -}. */
    private long switchedOffSince(Schedule schedule, JobRecord record, long lastEnd) {
        long served = Math.max(Math.max(lastEnd, pausedUntil), knownLeaderSince);
        boolean passedOver = !tenure.isAdmitting()
                && record.passedTimes().stream()
                        .anyMatch(times -> times.reason() == PassedTimes.Reason.DISABLED
                                && times.schedule().equals(schedule.key())
                                && times.last() > served);
        return passedOver ? timeAfter(schedule, served) : Schedule.NEVER;
    }

    private static long timeAfter(Schedule schedule, long time) {
        return schedule instanceof PeriodicSchedule periodic
                ? time + millis(periodic.period())
                : schedule.nextTime(new ScheduleRecord(schedule.key(), true, time, 0, new StartedTimes(List.of())));
    }

    static long millis(Duration duration) {
        return duration.compareTo(Duration.ofMillis(Schedule.NEVER)) > 0 ? Schedule.NEVER : duration.toMillis();
    }
}
