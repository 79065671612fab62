package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a job waits for a run whose token has ended. It waits:
 *
 * <ul>
 *   <li>while the run is at work on this node, or its node appends {@linkplain JobCommand.Start#signOfLife signs of life}. That node
 *       also applies the timeout and a cancellation;
 *   <li>briefly for the first sign of life, if the run's node is in contact;
 *   <li>for 45 seconds from its last sign or the end of its token, or until the run's timeout, unless that node is known to have restarted, or runs may overlap;
 *   <li>with {@code waitForUnfinished}, until the run's timeout or its cancellation.
 * </ul>
 *
 * <p>A leader does not adopt the job while it waits, so the run stays in progress in the record. If it has adopted the job before the
 * run's node returned, it starts no further run. A run whose {@link ExternalLock} has expired is not waited for.
 */
final class AwaitedRuns {

    private static final long SIGN_INTERVAL_MILLIS = 1000;

    /** A run is no longer known to be alive after this many intervals without a sign of life, in which the log was available. */
    private static final int SILENT_INTERVALS = 5;

    private static final long SILENCE_MILLIS = SILENT_INTERVALS * SIGN_INTERVAL_MILLIS;

    /** A silent node may be paused. Shorter than the default grace period, so that the wait costs no cron time. */
    private static final long PAUSE_MILLIS = 45_000;

    private final Step step;
    private final JobPolicy policy;
    private final JobLeadership tenure;
    private final JobRuns runs;
    private final List<JobTimer> timers;

    /** The latest sign of life of each run. */
    private final Map<Turn, Sign> signs = new LinkedHashMap<>();

    private final Set<Turn> awaited = new HashSet<>();

    /** Until when each schedule is known to have been occupied by such a run. */
    private final Map<String, Long> ends = new HashMap<>();

    /** When this node first saw another leadership in place of each run's, whether or not it leads. Its own pauses do not count. */
    private final Map<Turn, Long> orphanedAt = new HashMap<>();

    private long seenGap;
    private long signedAt = Schedule.LONG_AGO;
    private long lastSignAt = Schedule.LONG_AGO;

    /** When this leader last saw a run under another leadership. Its first sign of life follows the end of that leadership. */
    private long otherTokenLiveAt = Schedule.LONG_AGO;

    private final class Sign {

        final RunRecord run;
        final long at;

        private long checkedAt;
        private int silentIntervals;
        private boolean reading;

        Sign(RunRecord run, long at) {
            this.run = run;
            this.at = at;
            this.checkedAt = at;
        }

        /** No sign can arrive during an outage, which a lease may outlast. So only a read of the log shows that there was none. */
        void check(long now) {
            if (!reading && Math.abs(now - checkedAt) >= SIGN_INTERVAL_MILLIS) {
                reading = true;
                step.emit(new Effect.ReadLog(run.id(), at));
            }
        }

        void checked(boolean available, long now) {
            silentIntervals = available ? silentIntervals + 1 : 0;
            checkedAt = now;
            reading = false;
        }
    }

    AwaitedRuns(Step step, JobPolicy policy, JobLeadership tenure, JobRuns runs, List<JobTimer> timers) {
        this.timers = timers;
        this.step = step;
        this.policy = policy;
        this.tenure = tenure;
        this.runs = runs;
    }

    void signOfLife(RunRecord run, long at) {
        signs.put(run.id(), new Sign(run, at));
        lastSignAt = step.view().now();
    }

    void logRead(Effect.ReadLog request, boolean available) {
        Sign sign = signs.get(request.run());
        if (sign != null && sign.reading && sign.at == request.signedAt()) {
            sign.checked(available, step.view().now());
        }
    }

    /** Whether no run of a former leadership affects the next decisions. */
    boolean isIdle() {
        return signs.isEmpty() && awaited.isEmpty() && ends.isEmpty() && orphanedAt.isEmpty();
    }

    /** Called with each step of the job. */
    void follow(JobRecord record) {
        long now = tenure.now();
        if (Math.abs(now - signedAt) >= SIGN_INTERVAL_MILLIS && !runs.isSettled()) {
            for (RunRecord run : livingHere()) {
                signedAt = now;
                step.emit(new Effect.Announce(JobCommand.Start.signOfLife(run)));
            }
        }
        signs.values()
                .removeIf(sign -> isReported(sign.run, record)
                        || sign.silentIntervals >= SILENT_INTERVALS
                        || hasLostLock(sign.run));
        for (Sign sign : signs.values()) {
            sign.check(now);
            // An earlier one may be old: an outage delays commands, and a node that starts applies past ones.
            if (tenure.isAdmitting() && sign.at - tenure.admittingSince() >= SILENCE_MILLIS) {
                occupied(sign.run, sign.at);
            }
        }
        for (RunRecord run : record.runs()) {
            if (tenure.isAdmitting() && run.isRunning() && hasOtherLiveToken(run)) {
                otherTokenLiveAt = now;
            }
            if (!isUnreported(run) && awaited.contains(run.id())) {
                occupied(run, Math.min(now, run.claim().startedAt() + run.durationMillis()));
            }
        }
        followOrphans(record, now);
        List<RunRecord> present = tenure.isAdmitting() ? awaited(record, now) : List.of();
        if (present.isEmpty()) {
            awaited.clear();
            return;
        }
        present.stream()
                .filter(run -> awaited.add(run.id()))
                .forEach(run -> step.emit(new JobNotice.WaitsForRun(
                        run.claim(), policy.waitForUnfinished() ? deadline(run) : Schedule.NEVER)));
        awaited.retainAll(present.stream().map(RunRecord::id).toList());
    }

    private void followOrphans(JobRecord record, long now) {
        View view = step.view();
        View.Gap gap = view.gap();
        if (gap.number() != seenGap) {
            seenGap = gap.number();
            orphanedAt.replaceAll((run, since) -> since + gap.end() - gap.start());
        }
        orphanedAt
                .keySet()
                .removeIf(id -> record.runs().stream()
                        .noneMatch(run -> run.isRunning() && run.id().equals(id)));
        for (RunRecord run : record.runs()) {
            if (run.isRunning()
                    && run.id().token() != tenure.token()
                    && view.leader() != null
                    && !hasOtherLiveToken(run)) {
                orphanedAt.putIfAbsent(run.id(), now);
            }
        }
    }

    private void occupied(RunRecord run, long until) {
        if (run.claim().isScheduled()) {
            ends.merge(
                    run.claim().schedule(),
                    until,
                    (known, next) -> known > tenure.now() ? next : Math.max(known, next));
        }
    }

    /** Whether the job must keep taking steps, to notice that the signs of life have ended. */
    boolean hasSigns() {
        return !signs.isEmpty();
    }

    /** Whether the job's leader must neither adopt it nor start a run. */
    boolean holdBack(JobRecord record) {
        return !awaited(record, tenure.now()).isEmpty();
    }

    /** Until when an awaited run has occupied a schedule, or {@link Schedule#LONG_AGO}. */
    long busyUntil(Schedule schedule) {
        return ends.getOrDefault(schedule.key(), Schedule.LONG_AGO);
    }

    /** Returns the wait as any node sees it, or null. */
    Assessment.@Nullable Wait describe(JobRecord record) {
        View view = step.view();
        List<RunRecord> present = awaited(record, view.now());
        if (present.isEmpty()) {
            return null;
        }
        return present.stream()
                .filter(run -> view.leader() != null
                        && !view.isLive(
                                run.id().token(),
                                holder -> holder == run.claim().node()))
                .findFirst()
                .map(run -> new Assessment.Wait(
                        run.claim(),
                        living(record).contains(run),
                        policy.timeout().isZero() ? Schedule.NEVER : deadline(run)))
                .orElse(null);
    }

    /** The runs that are known to be at work although their token has ended. The record may have them as interrupted, or not at all. */
    List<RunRecord> living(JobRecord record) {
        List<RunRecord> living = livingHere();
        if (living.isEmpty() && signs.isEmpty()) {
            return List.of();
        }
        Stream<RunRecord> elsewhere = signs.values().stream()
                .map(sign -> sign.run)
                .filter(run -> run.claim().node() != tenure.pid());
        return Stream.concat(living.stream(), elsewhere)
                .filter(run -> !isReported(run, record))
                .toList();
    }

    private static boolean isReported(RunRecord living, JobRecord record) {
        return record.runs().stream().anyMatch(run -> run.id().equals(living.id()) && !isUnreported(run));
    }

    private List<RunRecord> livingHere() {
        List<RunRecord> living = new ArrayList<>();
        for (ActiveRun active : runs.active()) {
            if (tenure.hasEnded(active.id().token()) && active.isWorking()) {
                RunRecord run = RunRecord.running(active.id(), active.claim());
                if (!hasLostLock(run)) {
                    living.add(run);
                }
            }
        }
        return living;
    }

    private boolean hasLostLock(RunRecord run) {
        ExternalLock lock = policy.externalLock();
        return lock != null && lock.hasExpired(run, step.view().now());
    }

    private List<RunRecord> awaited(JobRecord record, long now) {
        List<RunRecord> found = new ArrayList<>(living(record));
        for (RunRecord run : record.runs()) {
            if (mayBeAlive(run, now)) {
                found.add(run);
            }
        }
        return found;
    }

    private boolean mayBeAlive(RunRecord run, long now) {
        if (!run.isRunning()
                || run.cancelRequested()
                || policy.externalLock() != null
                || (run.id().token() == tenure.token() && run.claim().node() == tenure.pid())) {
            return false;
        }
        if ((policy.waitForUnfinished() && now < deadline(run)) || mayBePaused(run, now)) {
            return true;
        }
        boolean awaitsFirstSign = Math.abs(now - tenure.admittingSince()) < SILENCE_MILLIS
                || (Math.abs(now - otherTokenLiveAt) < SILENCE_MILLIS && !hasOtherLiveToken(run));
        return tenure.isAdmitting()
                && awaitsFirstSign
                && step.view().isInContact(run.claim().node());
    }

    private boolean mayBePaused(RunRecord run, long now) {
        View view = step.view();
        long node = run.claim().node();
        boolean restarted =
                view.isInContact(node) && !view.isAliveSince(node, run.claim().startedAt());
        return tenure.isAdmitting()
                && node != tenure.pid()
                && !restarted
                && timers.stream().anyMatch(timer -> timer.spec().preventsOverlap())
                && Math.abs(now - Math.max(orphanedAt.getOrDefault(run.id(), tenure.admittingSince()), lastSignAt))
                        < PAUSE_MILLIS
                && (policy.timeout().isZero() || now < deadline(run));
    }

    /** Whether a run without a result belongs to another leadership that has not ended. */
    boolean hasOtherLiveToken(RunRecord run) {
        long node = run.claim().node();
        return (run.id().token() != tenure.token() || node != tenure.pid())
                && isUnreported(run)
                && step.view().isLive(run.id().token(), holder -> holder == node);
    }

    /** A clock that was ahead at the start of the run cannot extend the wait beyond one timeout. */
    private long deadline(RunRecord run) {
        long start = run.claim().startedAt();
        return (tenure.isAdmitting() ? Math.min(start, tenure.admittingSince()) : start)
                + OverdueRule.millis(policy.timeout());
    }

    /** An adoption records all runs in progress as interrupted, without a duration. */
    static boolean isUnreported(RunRecord run) {
        return run.isRunning() || (run.outcome() == Outcome.INTERRUPTED && run.durationMillis() < 0);
    }
}
