package io.omnipaxos.spring.scheduling;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a job waits for a run whose token has ended. Guarded by the job. It waits:
 *
 * <ul>
 *   <li>while the run is at work on this node, or its node appends {@linkplain JobCommand.Start#signOfLife signs of life}. That node
 *       also applies the timeout and a cancellation;
 *   <li>briefly for the first sign of life, if the run's node is in contact;
 *   <li>with {@code waitForUnfinished}, until the run's timeout or its cancellation.
 * </ul>
 *
 * <p>A leader does not adopt the job while it waits, so the run stays in progress in the record. If it has adopted the job before the
 * run's node returned, it starts no further run.
 */
final class UnfinishedRuns {

    private static final long SIGN_INTERVAL_MILLIS = 1000;

    /** A run is no longer known to be alive after this many intervals without a sign of life, in which the log was available. */
    private static final int SILENT_INTERVALS = 5;

    private static final long SILENCE_MILLIS = SILENT_INTERVALS * SIGN_INTERVAL_MILLIS;

    private final JobOptions options;
    private final Leadership leadership;
    private final JobEnvironment environment;
    private final LiveTokens liveTokens;
    private final JobLeadership tenure;
    private final JobRuns runs;

    /** The latest sign of life of each run. */
    private final Map<Turn, Sign> signs = new ConcurrentHashMap<>();

    /** The record does not keep the cancellation of a run that it has as interrupted. */
    private final Set<Turn> cancelled = ConcurrentHashMap.newKeySet();

    private final Set<Turn> awaited = new HashSet<>();

    /** Until when each schedule is known to have been occupied by such a run. */
    private final Map<String, Long> ends = new HashMap<>();

    private long signedAt = Schedule.LONG_AGO;

    private final class Sign {

        final RunRecord run;
        final long at;

        private long checkedAt;
        private int silentIntervals;
        private @Nullable CompletableFuture<?> read;

        Sign(RunRecord run, long at) {
            this.run = run;
            this.at = at;
            this.checkedAt = at;
        }

        /** No sign can arrive during an outage, which a lease may outlast. So only a read of the log shows that there was none. */
        boolean hasExpired(long now) {
            if (read == null && Math.abs(now - checkedAt) >= SIGN_INTERVAL_MILLIS) {
                read = environment.readBarrier();
            }
            if (read != null && read.isDone()) {
                silentIntervals = read.isCompletedExceptionally() ? 0 : silentIntervals + 1;
                checkedAt = now;
                read = null;
            }
            return silentIntervals >= SILENT_INTERVALS;
        }
    }

    UnfinishedRuns(
            JobOptions options,
            Leadership leadership,
            JobEnvironment environment,
            LiveTokens liveTokens,
            JobLeadership tenure,
            JobRuns runs) {
        this.options = options;
        this.leadership = leadership;
        this.environment = environment;
        this.liveTokens = liveTokens;
        this.tenure = tenure;
        this.runs = runs;
    }

    /** Needs no lock. */
    void signOfLife(RunRecord run, long now) {
        signs.put(run.id(), new Sign(run, now));
    }

    /** Needs no lock. */
    void cancel(List<Turn> requested) {
        cancelled.addAll(requested);
    }

    boolean isCancelled(Run run) {
        return cancelled.contains(run.id());
    }

    /** Called with each step of the job. */
    void follow(JobRecord record) {
        long now = tenure.now();
        if (Math.abs(now - signedAt) >= SIGN_INTERVAL_MILLIS && environment.hasRecords()) {
            for (RunRecord run : livingHere().toList()) {
                signedAt = now;
                CompletableFuture<Boolean> unused =
                        environment.append(options.name(), JobCommand.Start.signOfLife(run));
            }
        }
        signs.values().removeIf(sign -> isReported(sign.run, record) || sign.hasExpired(now));
        for (Sign sign : signs.values()) {
            // An earlier one may be old: an outage delays commands, and a node that starts applies past ones.
            if (tenure.isAdmitting() && sign.at - tenure.admittingSince() >= SILENCE_MILLIS) {
                occupied(sign.run, sign.at);
            }
        }
        for (RunRecord run : record.runs()) {
            if (!isUnreported(run) && awaited.contains(run.id())) {
                occupied(run, Math.min(now, run.claim().startedAt() + run.durationMillis()));
            }
        }
        List<RunRecord> present = tenure.isAdmitting() ? awaited(record, now).toList() : List.of();
        present.stream().filter(run -> awaited.add(run.id())).forEach(this::logWait);
        awaited.retainAll(present.stream().map(RunRecord::id).toList());
        cancelled.removeIf(
                id -> runs.active().stream().noneMatch(run -> run.id().equals(id)));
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

    private void logWait(RunRecord run) {
        options.log()
                .info(
                        "The job {} waits for its unfinished run for {} on node {}{}. The action cancel-job ends the wait",
                        options.name(),
                        Instant.ofEpochMilli(run.claim().scheduledAt()),
                        environment.directory().label(run.claim().node()),
                        options.waitForUnfinished() ? ", at most until " + Instant.ofEpochMilli(deadline(run)) : "");
    }

    /** Whether the job's leader must neither adopt it nor start a run. */
    boolean holdBack(JobRecord record) {
        return awaited(record, tenure.now()).findAny().isPresent();
    }

    /** Until when an awaited run has occupied a schedule, or {@link Schedule#LONG_AGO}. */
    long busyUntil(Schedule schedule) {
        return ends.getOrDefault(schedule.key(), Schedule.LONG_AGO);
    }

    /** Returns the wait as any node sees it, or null. */
    @Nullable
    JobWait describe(JobRecord record, long now) {
        return awaited(record, now)
                .filter(run -> leadership.leader().isPresent()
                        && !liveTokens.isLive(
                                run.id().token(),
                                holder -> holder == run.claim().node(),
                                now))
                .findFirst()
                .map(run -> new JobWait(
                        run.claim().node(),
                        run.host(),
                        living(record).contains(run),
                        options.timeout().isZero() ? null : Instant.ofEpochMilli(deadline(run))))
                .orElse(null);
    }

    /** The runs that are known to be at work although their token has ended. The record may have them as interrupted, or not at all. */
    List<RunRecord> living(JobRecord record) {
        Stream<RunRecord> elsewhere = signs.values().stream()
                .map(sign -> sign.run)
                .filter(run -> run.claim().node() != tenure.pid());
        return Stream.concat(livingHere(), elsewhere)
                .filter(run -> !isReported(run, record))
                .toList();
    }

    private static boolean isReported(RunRecord living, JobRecord record) {
        return record.runs().stream().anyMatch(run -> run.id().equals(living.id()) && !isUnreported(run));
    }

    private Stream<RunRecord> livingHere() {
        return runs.active().stream()
                .filter(run -> tenure.hasEnded(run.id().token()) && run.isWorking())
                .map(run -> RunRecord.running(run.id(), run.claim()));
    }

    private Stream<RunRecord> awaited(JobRecord record, long now) {
        return Stream.concat(living(record).stream(), record.runs().stream().filter(run -> mayBeAlive(run, now)));
    }

    private boolean mayBeAlive(RunRecord run, long now) {
        if (!run.isRunning()
                || run.cancelRequested()
                || (run.id().token() == tenure.token() && run.claim().node() == tenure.pid())) {
            return false;
        }
        if (options.waitForUnfinished() && now < deadline(run)) {
            return true;
        }
        return tenure.isAdmitting()
                && Math.abs(now - tenure.admittingSince()) < SILENCE_MILLIS
                && environment.inContact().test(run.claim().node());
    }

    /** A clock that was ahead at the start of the run cannot extend the wait beyond one timeout. */
    private long deadline(RunRecord run) {
        long start = run.claim().startedAt();
        return (tenure.isAdmitting() ? Math.min(start, tenure.admittingSince()) : start)
                + OverdueRule.millis(options.timeout());
    }

    /** An adoption records all unfinished runs as interrupted, without a duration. */
    static boolean isUnreported(RunRecord run) {
        return run.isRunning() || (run.outcome() == Outcome.INTERRUPTED && run.durationMillis() < 0);
    }
}
