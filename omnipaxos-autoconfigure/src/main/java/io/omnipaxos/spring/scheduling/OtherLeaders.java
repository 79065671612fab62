package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.Schedule.LONG_AGO;
import static io.omnipaxos.spring.scheduling.Schedule.NEVER;

import io.omnipaxos.internal.timers.DaylightSaving;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares a job on this node with what other leaders make of it: they may lack it, have switched it off, or use another time zone.
 * Guarded by the job.
 */
final class OtherLeaders {

    /** A leader that has the job adopts it within this time. */
    private static final long ADOPTION_MILLIS = 10_000;

    /** For how long the holder of the job's name may leave the job out before this node asks for the name. */
    private static final long NAME_REQUEST_MILLIS = Duration.ofMinutes(1).toMillis();

    /** For how long nodes may disagree on whether the job is switched off, as they do in a rolling update. */
    private static final long ROLLOUT_MILLIS = Duration.ofMinutes(10).toMillis();

    private final JobOptions options;
    private final Leadership leadership;
    private final JobEnvironment environment;
    private final List<JobTimer> timers;

    private @Nullable Runnable nameRequest;
    private long lackedSince = NEVER;
    private long lackedUntil = LONG_AGO;
    private long switchedOffSince = NEVER;
    private boolean warnedOfSwitch;
    private long comparedToken;
    private boolean warnedOfZone;

    OtherLeaders(JobOptions options, Leadership leadership, JobEnvironment environment, List<JobTimer> timers) {
        this.options = options;
        this.leadership = leadership;
        this.environment = environment;
        this.timers = timers;
    }

    /** @param request makes this node a preferred one for the job's name */
    void onNameNeeded(Runnable request) {
        nameRequest = request;
    }

    /** @param waits whether the leader waits for an unfinished run, and therefore has not adopted the job */
    void observe(JobRecord record, boolean waits, long now) {
        if (timers.isEmpty()) {
            lackedUntil = leadership.isLeader() ? now : lackedUntil;
            return;
        }
        compareZones(record);
        Leader leader = leadership.isLeader() ? null : leadership.leader().orElse(null);
        boolean adopted = leader != null && hasAdopted(leader, record, options, environment);
        boolean hasRecord = environment.hasRecords()
                && timers.stream().anyMatch(timer -> timer.schedule().isRecorded());
        boolean lacks = leader != null
                && hasRecord
                && !waits
                && (!adopted || record.schedules().isEmpty());
        lackedSince = lacks ? Math.min(lackedSince, now) : NEVER;
        lackedUntil = now - lackedSince >= ADOPTION_MILLIS ? now : lackedUntil;
        switchedOffSince = adopted && isSwitchedOff(record) ? Math.min(switchedOffSince, now) : NEVER;

        if (nameRequest != null && now - Math.min(lackedSince, switchedOffSince) >= NAME_REQUEST_MILLIS) {
            options.log()
                    .info(
                            "The holder of the name '{}' does not run the job {}, so this node now prefers the name",
                            options.leadership(),
                            options.name());
            environment.execute(nameRequest);
            nameRequest = null;
        }
        boolean disagrees = switchedOffSince(now) != NEVER;
        if (disagrees && !warnedOfSwitch) {
            options.log()
                    .warn(
                            "The job {} is switched off on its leader, but not on this node, so its times are skipped. Use the same cron"
                                    + " expression on all nodes, or give the job a name of its own with @LeaderOnly(name = \"...\")",
                            options.name());
        }
        warnedOfSwitch = disagrees;
    }

    /** Whether the leader lacks the job or has switched it off, so that the time since then matters. */
    boolean isComparing() {
        return lackedSince != NEVER || switchedOffSince != NEVER;
    }

    /** Until when this node has seen a leader, possibly itself, that lacked the job. */
    long lackedUntil() {
        return lackedUntil;
    }

    /** Since when the leader has switched off a schedule of this node, or {@link Schedule#NEVER} if a rollout can explain that. */
    long switchedOffSince(long now) {
        return now - switchedOffSince >= ROLLOUT_MILLIS ? switchedOffSince : NEVER;
    }

    /** A leader that has the job adopts its record at once. The ballot of a name carries the token of its holder. */
    static boolean hasAdopted(Leader leader, JobRecord record, JobOptions options, JobEnvironment environment) {
        long token = options.leadership().isEmpty()
                ? environment.records().leaderToken()
                : leader.ballot().n();
        return record.turn().token() >= Math.max(1, token);
    }

    /** The marker is an entry beside that of the schedule. */
    private boolean isSwitchedOff(JobRecord record) {
        return record.schedules().size() > 1
                && timers.stream()
                        .anyMatch(timer -> record.schedule(FormerSchedules.offMarker(
                                        timer.schedule().key()))
                                != null);
    }

    /** Only a schedule in the default zone is compared, because a stated zone changes on purpose. */
    private void compareZones(JobRecord record) {
        if (warnedOfZone
                || options.scope().isKey()
                || comparedToken == record.turn().token()) {
            return;
        }
        comparedToken = record.turn().token();
        for (JobTimer timer : timers) {
            if (timer.schedule() instanceof CronSchedule own
                    && own.times().zone().equals(timer.task().clock().getZone())
                    && record.schedule(own.key()) == null) {
                record.schedules().forEach(other -> compareZone(own.times(), other));
            }
        }
    }

    private void compareZone(CronTimes own, ScheduleRecord record) {
        CronTimes other = CronTimes.ofKey(record.key(), DaylightSaving.SPRING);
        boolean isOwn = timers.stream().anyMatch(timer -> timer.schedule().key().equals(record.key()));
        if (other != null && !isOwn && own.differsOnlyInZone(other)) {
            warnedOfZone = true;
            options.log()
                    .warn(
                            "The job {} uses the time zone {} on this node, but {} on its last leader. A change of leader can then repeat or"
                                    + " leave out a run. Unless you are changing the zone, set the attribute zone of @Scheduled",
                            options.name(),
                            own.zoneName(),
                            other.zoneName());
        }
    }
}
