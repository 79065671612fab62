package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.jobs.engine.Schedule.Adjustment;
import io.omnipaxos.internal.jobs.engine.Schedule.Context;
import io.omnipaxos.internal.jobs.engine.SharedTimes.Other;
import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The cron schedules in a job's record that this node does not have. The leader keeps them in the record and accounts for their
 * times: for a replaced expression up to the start of its leadership, and for one that is switched off with {@code -} as they come.
 */
final class FormerSchedules {

    private final List<JobTimer> timers;
    private final JobLeadership tenure;
    private final JobPolicy policy;

    private final Map<Reading, Optional<CronTimes>> parsed = new HashMap<>();
    private final Set<String> replaced = new HashSet<>();
    private boolean switchedOff;

    private record Reading(String key, DaylightSaving rule) {}

    FormerSchedules(List<JobTimer> timers, JobLeadership tenure, JobPolicy policy) {
        this.timers = timers;
        this.tenure = tenure;
        this.policy = policy;
    }

    /** States whether the method has a cron expression that is {@code -} on this node. */
    void setSwitchedOff(boolean switchedOff) {
        this.switchedOff = switchedOff;
    }

    boolean isSwitchedOff() {
        return switchedOff;
    }

    /** Returns none if the job's bean is gone, because it may come back unchanged. */
    List<Other> of(JobRecord job) {
        List<Other> former = new ArrayList<>();
        for (ScheduleRecord record : timers.isEmpty() && !switchedOff ? List.<ScheduleRecord>of() : job.schedules()) {
            String key = record.key();
            if (record.cron() && !hasTimer(key)) {
                long until = switchedOff && !replaced.contains(key) ? Schedule.NEVER : tenure.gapEnd();
                Reading reading = new Reading(key, DaylightSaving.of(key, job, policy.isKey()));
                parsed.computeIfAbsent(
                                reading,
                                unparsed -> Optional.ofNullable(CronTimes.ofKey(key, reading.rule(), policy.parser())))
                        .ifPresent(times -> former.add(new Other(times, record, until)));
            }
        }
        return former;
    }

    private boolean hasTimer(String key) {
        for (JobTimer timer : timers) {
            if (timer.schedule().key().equals(key)) {
                return true;
            }
        }
        return false;
    }

    /** The schedules that an adoption keeps, and all markers. If it brings a new expression, the missing ones were replaced and not switched off. */
    List<Declared> declare(JobRecord job) {
        List<String> keys =
                of(job).stream().map(former -> former.record().key()).toList();
        replaced.retainAll(keys);
        parsed.keySet().removeIf(reading -> !keys.contains(reading.key()));
        if (timers.stream()
                .map(JobTimer::schedule)
                .anyMatch(own -> own instanceof CronSchedule && job.schedule(own.key()) == null)) {
            replaced.addAll(keys);
        }
        List<Declared> kept = new ArrayList<>();
        for (JobTimer timer : timers) {
            if (timer.schedule() instanceof CronSchedule own) {
                kept.addAll(markerOf(own.times()));
            }
        }
        for (Other former : of(job)) {
            String key = former.record().key();
            if (!isSettled(former, job)) {
                kept.add(new Declared(key, true, former.record().cursor(), false));
                kept.addAll(markerOf(former.times()));
            }
            if (former.until() == Schedule.NEVER) {
                // After an outage, a name can come to this node only because it has started first.
                long missedUntil = policy.named() ? tenure.gapEnd() - policy.gracePeriod() - 1 : 0;
                kept.add(new Declared(offMarker(key), false, missedUntil, false));
            }
        }
        return kept;
    }

    /** Returns the entry that tells later leaders the rule for daylight saving, if the schedule needs one. */
    private List<Declared> markerOf(CronTimes times) {
        return policy.isKey() || !times.isAdjusted()
                ? List.of()
                : List.of(new Declared(DaylightSaving.marker(times.key()), false, 0, false));
    }

    /**
     * The key of an entry without times, which tells the other nodes that the leader has switched a schedule off. The times up to
     * its cursor were missed before that.
     */
    static String offMarker(String key) {
        return key + " is off";
    }

    /** Whether the record has a schedule that the next adoption drops. */
    boolean hasSettled(JobRecord job) {
        List<Other> all = of(job);
        return !all.isEmpty() && all.stream().anyMatch(former -> isSettled(former, job));
    }

    /** A replaced schedule also stays while another one could repeat a time that it has started. */
    private boolean isSettled(Other former, JobRecord job) {
        return former.until() < nextTime(former)
                && timers.stream().map(JobTimer::schedule).noneMatch(own -> {
                    ScheduleRecord record = own instanceof CronSchedule ? job.schedule(own.key()) : null;
                    return record != null
                            && own.nextTime(record) <= Math.min(former.record().cursor(), tenure.now());
                });
    }

    /** Returns null if no time of the schedule is due. */
    @Nullable
    Adjustment adjustment(Other former, Context context) {
        long time = nextTime(former);
        long expired = tenure.now() - policy.gracePeriod() - 1;
        boolean isOff = former.until() == Schedule.NEVER;
        // A name comes to a node without its jobs also while a node with them restarts, which can then still run the
        // time.
        long until = Math.min(former.until(), isOff && policy.named() ? expired : tenure.now());
        if (time > until) {
            return null;
        }
        ScheduleRecord marker = context.job().schedule(offMarker(former.record().key()));
        long missedUntil = !isOff ? expired : marker == null ? Schedule.LONG_AGO : marker.cursor();
        Reason reason = Reason.DISABLED;
        if (!isOff && context.job().paused()) {
            reason = Reason.PAUSED;
        } else if (!context.job().paused() && Math.max(time, former.record().deferredUntil()) <= missedUntil) {
            reason = context.missedBecause(time);
            until = context.sameReasonUntil(time, Math.min(until, missedUntil));
        }
        return former.times()
                .pass(former.record(), until, reason, context.shared().get());
    }

    static long nextTime(Other former) {
        return former.times().firstUnstarted(former.record(), former.record().cursor());
    }
}
