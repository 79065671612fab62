package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.JobWorld.GRACE;
import static io.omnipaxos.spring.scheduling.JobWorld.LONG_AGO;
import static io.omnipaxos.spring.scheduling.JobWorld.NEVER;

import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.jobs.runtime.JobTicker;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.Turn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** One job of a {@link JobWorld}: its options, and all that the log has committed for it. Checks each command against the manual. */
final class JobLedger {

    final String name;
    final RunChecks runs;
    final List<Claimed> claims = new ArrayList<>();
    final List<PassedTimes> passed = new ArrayList<>();
    final List<JobEvent> events = new ArrayList<>();
    final Periods pauses;

    /** An operator has asked for a run that is not claimed yet. */
    final Periods requests;

    /** A healthy leader has the job, and none of its runs is in progress. */
    final Periods attended;

    /** Nodes disagree on the schedules or the leadership, or have done so recently. */
    final Periods changes;

    /** The schedules that the job has when nothing is being changed. */
    List<Cadence> cadences;

    LongSupplier durations;
    long timeout;
    long initialDelay;
    boolean catchesUp;
    boolean reruns;
    boolean waits;
    boolean lockedElsewhere;
    boolean overlaps;
    boolean asynchronous;
    boolean restarts;
    boolean hangs;
    boolean mayBeLacking;
    long clockJumpedAt = LONG_AGO;
    long lastCancel = LONG_AGO;
    long periodResetAt = LONG_AGO;
    long lastWrite = LONG_AGO;

    /** When a run of a former leadership could last give a sign of life. */
    long lastForeignWork = LONG_AGO;

    /** The record lacks a usual schedule. After a change, that lasts until the next adoption. */
    private final Periods replaced;

    private final JobWorld world;
    private final Timeline time;
    private final List<Claimed> open = new ArrayList<>();
    private final Map<Turn, Claimed> byId = new HashMap<>();
    private final Map<String, Long> firstCursors = new HashMap<>();
    private final Map<String, Long> cursorMovedAt = new HashMap<>();
    private final Set<Long> hiddenTimes = new HashSet<>();
    private final Queue<Long> recentWrites = new ArrayDeque<>();
    /** When times were last recorded as missed. */
    long missedAt = LONG_AGO;

    private long adoptedAt = LONG_AGO;
    private long lastClaim = LONG_AGO;
    private long lastDeferral = LONG_AGO;
    private final Set<WorldNode> adopters = new HashSet<>();
    private JobRecord before = JobRecord.EMPTY;
    private long coldStartAt = LONG_AGO;
    private long catchUpAt = LONG_AGO;
    private long catchUpOwedSince = NEVER;
    private long adoptedToken;
    private int adoptions;
    private long missed;
    private long skipped;

    /** A claim that the record has accepted. */
    static final class Claimed {
        Turn id;
        Claim claim;
        WorldNode node;
        long sentAt;
        long at;
        RunChecks.Call call;
        Outcome outcome;
        boolean superseded;
        boolean finishedInTurn;

        /** Its call was withdrawn after later times were passed over, so any job starts it as a rerun. */
        boolean withdrawn;

        long cancelledAt = NEVER;
    }

    JobLedger(JobWorld world, String name) {
        this.world = world;
        this.time = world.time;
        this.name = name;
        runs = new RunChecks(world, this);
        pauses = new Periods(time);
        requests = new Periods(time);
        attended = new Periods(time);
        changes = new Periods(time);
        replaced = new Periods(time);
        world.jobs.put(name, this);
    }

    JobOptions options(String leadership) {
        return new JobOptions(
                name, leadership, catchesUp, reruns, Duration.ofMillis(timeout), waits, lockedElsewhere, null);
    }

    boolean isKey() {
        return name.contains("/");
    }

    boolean hasClockJumped() {
        return clockJumpedAt != LONG_AGO;
    }

    JobRecord record() {
        return world.records.record(name);
    }

    Claimed uncalled(WorldNode node, long token, long scheduled) {
        return claims.stream()
                .filter(claimed -> claimed.call == null && claimed.node == node && claimed.id.token() == token)
                .filter(claimed -> claimed.claim.scheduledAt() == scheduled && !claimed.withdrawn)
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    Cadence shortCadence(WorldNode node) {
        return node.declared.getOrDefault(name, List.of()).stream()
                .filter(Cadence::isShort)
                .findFirst()
                .orElse(null);
    }

    List<Claimed> open() {
        open.removeIf(claimed -> claimed.outcome != null || claimed.superseded);
        return List.copyOf(open);
    }

    boolean mayBeCancelled(RunChecks.Call call) {
        return call.claimed == null
                ? lastCancel >= call.began - 200 || call.lease.node.frozen.since(lastCancel)
                : call.claimed.cancelledAt != NEVER;
    }

    void committed(WorldNode node, JobCommand command, boolean accepted) {
        time.note(node, accepted ? "wrote" : "was refused", name, command);
        checkRate(command, accepted);
        if (command instanceof JobCommand.Advance || command instanceof JobCommand.Adopt) {
            lastWrite = time.now;
        }
        if (command instanceof JobCommand.Cancel cancel) {
            cancel.runs().stream()
                    .map(byId::get)
                    .filter(Objects::nonNull)
                    .forEach(run -> run.cancelledAt = Math.min(run.cancelledAt, time.now));
        } else if (!accepted) {
            return;
        } else if (command instanceof JobCommand.Adopt adopt) {
            checkDeclarations(node, adopt);
            adopted(node, adopt);
            findHiddenTimes();
        } else if (command instanceof JobCommand.Start start) {
            claimed(node, start);
        } else if (command instanceof JobCommand.Return returned) {
            returned(byId.get(returned.run()));
        } else if (command instanceof JobCommand.Advance advance && advance.passed() != null) {
            passed(node, advance.passed());
        } else if (command instanceof JobCommand.Advance advance && advance.from() == advance.to()) {
            lastDeferral = time.now;
        } else if (command instanceof JobCommand.Finish finish) {
            Claimed claimed = byId.get(finish.run());
            claimed.outcome = finish.outcome();
            claimed.finishedInTurn = !claimed.superseded
                    && node.lease(leadership(node)).holdsLease(finish.run().token());
            boolean expired = claimed.withdrawn && !reruns && finish.outcome() == Outcome.FAILED;
            claimed.withdrawn = expired
                    || (claimed.call == null && finish.outcome() == Outcome.INTERRUPTED && finish.rerunInterrupted());
            time.check(
                    finish.rerunInterrupted() == reruns || claimed.withdrawn, "a result with a wrong option", finish);
            if (expired) {
                time.check(
                        time.now - claimed.at >= GRACE || hasClockJumped(), "a withdrawn call expires early", finish);
            } else {
                runs.finished(claimed, finish);
            }
        } else if (command instanceof JobCommand.Pause pause) {
            pauses.set(pause.paused());
        }
        runs.occupied.set(!runs.atWork().isEmpty() || !open().isEmpty());
        JobRecord after = record();
        for (ScheduleRecord schedule : after.schedules()) {
            ScheduleRecord former = before.schedule(schedule.key());
            if (former != null && schedule.cursor() > former.cursor()) {
                cursorMovedAt.put(schedule.key(), time.now);
            }
        }
        before = after;
        requests.set(isRequested(before));
    }

    static boolean isRequested(JobRecord record) {
        return record.runRequested() || !record.requestedReruns().isEmpty();
    }

    String leadership(WorldNode node) {
        return isKey() ? KeyNames.leadership(JobWorld.KEYED, KeyNames.keyOf(name)) : node.leadershipOf.get(name);
    }

    /** Runs cost two writes each. Everything else is bounded by time. */
    private void checkRate(JobCommand command, boolean accepted) {
        if (accepted && (command instanceof JobCommand.Finish || command instanceof JobCommand.Start)) {
            return;
        }
        recentWrites.add(time.now);
        recentWrites.removeIf(at -> at < time.now - 5000);
        int limit = world.faults.since(time.now - 10_000) ? 60 : 12;
        // A run can cause a skip or a sign of life each second. Those stay in the window after it has ended.
        long recentRuns = runs.calls.stream()
                .filter(call -> call.isAtWork()
                        || Math.abs(time.now - call.ended) < 5000
                        || (call.ended > time.now && time.now - call.lease.node.diedAt < 5000))
                .count();
        time.check(
                recentWrites.size() <= limit + 6 * recentRuns || command instanceof JobCommand.Remove,
                "too many writes",
                name);
    }

    private void checkDeclarations(WorldNode node, JobCommand.Adopt adopt) {
        boolean isFirst = adopters.add(node);
        boolean cold = restarts && !isKey() && node.mayStartCold && (isFirst || world.logFaults.since(node.bornAt));
        if (cold) {
            coldStartAt = time.now;
        }
        time.check(adopt.rerunInterrupted() == reruns, "an adoption with a wrong option", adopt);
        if (world.wrongClocks) {
            return;
        }
        for (JobCommand.Declared declared : adopt.schedules()) {
            Cadence cadence = Cadence.of(declared.key());
            boolean isNew = before.schedule(declared.key()) == null;
            if (cadence == null || cadence.kind() == Cadence.Kind.INSTANT) {
                continue;
            } else if (cadence.isCron()) {
                // An adoption keeps the former schedules that it has seen, although another one may have dropped them
                // since.
                boolean isStale = changes.since(LONG_AGO) && !adopt.seen().equals(before.turn());
                time.check(
                        !declared.reset()
                                && (!isNew
                                        || isStale
                                        || declared.cursor() >= Math.max(node.bornAt, adopt.now() - GRACE)),
                        "a new schedule has a past",
                        adopt);
                continue;
            }
            boolean surelyCold = restarts && !isKey() && isFirst && !node.seenLed.contains(leadership(node));
            time.check(declared.reset() ? cold : !surelyCold, "a cold start is mistaken", adopt);
            long lastRun = before.runs().stream()
                    .filter(run -> run.claim().isScheduled()
                            && run.claim().startedAt() < adopt.now() - 4000 - 2 * world.latency)
                    .mapToLong(run -> run.claim().startedAt())
                    .reduce(LONG_AGO, Math::max);
            if (declared.reset() || before.isEmpty()) {
                time.check(
                        declared.cursor() >= node.bornAt + initialDelay
                                && declared.cursor() > adopt.now() - cadence.millis(),
                        "the first run does not follow the initial delay",
                        adopt);
            } else if (isNew && !node.mayStartCold) {
                time.check(
                        declared.cursor() >= lastRun + cadence.millis()
                                && declared.cursor() > adopt.now() - cadence.millis(),
                        "a new period does not count from the last run",
                        adopt);
            }
        }
        for (ScheduleRecord former : before.schedules()) {
            Cadence cadence = Cadence.of(former.key());
            if (cadence != null && cadence.isCron() && record().schedule(former.key()) == null) {
                long next = cadence.next(former.cursor());
                time.check(
                        next >= world.assignedAt.get(adopt.turn().token())
                                || former.started().contains(next)
                                || !adopt.seen().equals(before.turn()),
                        "a schedule is dropped with a due time",
                        adopt);
            }
        }
    }

    private void adopted(WorldNode node, JobCommand.Adopt adopt) {
        long token = adopt.turn().token();
        time.check(token >= adoptedToken, "a lower token has adopted the job", name);
        adoptions = token == adoptedToken && !world.faults.since(adoptedAt) && !changes.since(adoptedAt)
                ? adoptions + 1
                : 1;
        time.check(adoptions <= 3, "the job is adopted again and again", name);
        if (adopt.schedules().stream().anyMatch(JobCommand.Declared::reset)) {
            periodResetAt = time.now;
        }
        replaced.set(!adopt.schedules().stream()
                        .map(declared -> Cadence.of(declared.key()))
                        .toList()
                        .containsAll(cadences)
                && changes.since(LONG_AGO));
        adoptedToken = token;
        adoptedAt = time.now;
        adopt.schedules().forEach(declared -> firstCursors.putIfAbsent(declared.key(), declared.cursor()));
        for (Claimed claimed : open()) {
            if (claimed.id.token() != token) {
                claimed.superseded = true;
                time.check(
                        claimed.node != node
                                || claimed.call == null
                                || claimed.call.ended > adopt.now() - 2100
                                || world.wrongClocks
                                || node.frozen.since(claimed.at),
                        "a node records its own finished run as interrupted",
                        claimed.claim);
                time.check(
                        !waits
                                || claimed.call == null
                                || changes.since(claimed.at)
                                || claimed.cancelledAt != NEVER
                                || world.wrongClocks
                                || adopt.now() >= claimed.claim.startedAt() + timeout,
                        "the successor has not waited for a run",
                        claimed.claim);
                time.check(
                        !mayBePaused(claimed, node) || adopt.now() >= claimed.claim.startedAt() + 45_000,
                        "the successor has not waited for a paused node",
                        claimed.claim);
            }
        }
    }

    private boolean mayBePaused(Claimed claimed, WorldNode successor) {
        return claimed.node != successor
                && claimed.node.frozen.isOn()
                && !claimed.node.dead
                && claimed.call != null
                && claimed.cancelledAt == NEVER
                && timeout == 0
                && !overlaps
                && !asynchronous
                && !lockedElsewhere
                && !changes.since(claimed.at)
                && !world.wrongClocks;
    }

    /**
     * A new expression inherits the started ranges of all former ones. If the range of one covers a waiting time of another, and the new
     * expression has that time too, the record cannot show that it has not started. It is then left out without a report.
     */
    private void findHiddenTimes() {
        for (ScheduleRecord added : record().schedules()) {
            Cadence heir = Cadence.of(added.key());
            if (heir == null || !heir.isCron() || before.schedule(added.key()) != null) {
                continue;
            }
            for (ScheduleRecord former : before.schedules()) {
                Cadence cadence = Cadence.of(former.key());
                if (cadence != null && cadence.isCron()) {
                    LongStream.iterate(cadence.next(former.cursor()), due -> due <= time.now, cadence::next)
                            .filter(due ->
                                    due % heir.millis() == 0 && added.started().contains(due))
                            .forEach(hiddenTimes::add);
                }
            }
        }
    }

    private void claimed(WorldNode node, JobCommand.Start start) {
        Claim claim = start.claim();
        Claimed claimed = new Claimed();
        claimed.id = start.turn();
        claimed.claim = claim;
        claimed.node = node;
        claimed.at = time.now;
        claimed.sentAt = claim.startedAt() - node.clockOffset;
        List<Claimed> ofTime = claims.stream()
                .filter(other -> other.claim.scheduledAt() == claim.scheduledAt())
                .toList();
        Cadence cadence = Cadence.of(claim.schedule());
        if (claim.isScheduled()) {
            time.check(
                    ofTime.stream()
                            .noneMatch(other -> other.claim.isScheduled()
                                    && (other.claim.schedule().equals(claim.schedule())
                                            || cadence.isCron()
                                                    && Cadence.of(other.claim.schedule())
                                                            .isCron())),
                    "a time starts twice",
                    claim);
            if (cadence.isCron()) {
                checkCronClaim(claimed, cadence);
            } else if (cadence.kind() != Cadence.Kind.INSTANT) {
                checkPeriodClaim(claimed, start, cadence);
            }
        } else if (claim.trigger() == Trigger.RERUN) {
            time.check(
                    (reruns
                                    || ofTime.stream()
                                            .anyMatch(other ->
                                                    other.withdrawn && other.claim.attempt() == claim.attempt() - 1))
                            && ofTime.stream()
                                            .filter(other -> other.claim.trigger() == Trigger.RERUN
                                                    && other.claim.attempt() == claim.attempt())
                                            .count()
                                    <= ofTime.stream()
                                                    .filter(other -> other.claim.attempt() == 1)
                                                    .count()
                                            - 1
                            && claim.attempt() <= 3,
                    "a rerun too many",
                    claim);
        } else if (claim.trigger() == Trigger.MANUAL) {
            time.check(
                    ofTime.isEmpty() && claim.scheduledAt() % 1000 != 0,
                    "a requested run takes the time of another",
                    claim);
        }
        time.check(
                reruns
                        || world.wrongClocks
                        || !node.scheduler.full.covers(claimed.sentAt - 20, claimed.sentAt + 1)
                        || world.jobs.size() > JobTicker.CLAIM_AHEAD_THRESHOLD
                        || node.scheduler.spares > 0
                        // A spare thread that is taken back still finishes its wait for a claim.
                        || node.scheduler.resizedAt > claimed.sentAt - world.reaction()
                        || node.silence.since(claimed.sentAt - 20),
                "a claim without a free thread",
                claim);
        lastClaim = time.now;
        claims.add(claimed);
        open.add(claimed);
        byId.put(claimed.id, claimed);
    }

    private void checkCronClaim(Claimed claimed, Cadence cadence) {
        Claim claim = claimed.claim;
        long due = claim.scheduledAt();
        time.check(due % cadence.millis() == 0, "not a time of the schedule", claim);
        time.check(claim.trigger() != Trigger.CATCH_UP || catchesUp, "a catch-up that nobody has asked for", claim);
        if (world.wrongClocks) {
            return;
        }
        WorldNode node = claimed.node;
        boolean isCatchUp = claim.trigger() == Trigger.CATCH_UP;
        // A catch-up that any leader has deferred starts as an ordinary run. Only the latest expired time is one.
        boolean isDeferredCatchUp = catchesUp
                && before.schedule(claim.schedule()).deferredUntil() > due + GRACE
                && !hasExpired(cadence.next(due));
        time.check(
                !isCatchUp
                        || claimed.sentAt - due > GRACE
                                && (isDisturbedSince(catchUpAt)
                                        || claims.stream()
                                                .noneMatch(other -> other.at == catchUpAt
                                                        && other.claim
                                                                .schedule()
                                                                .equals(claim.schedule()))),
                "a catch-up too many",
                claim);
        time.check(
                isCatchUp
                        || isDeferredCatchUp
                        || catchUpOwedSince == NEVER
                        || isDisturbedSince(catchUpOwedSince - 100)
                        || pauses.since(catchUpOwedSince)
                        || node.scheduler.full.lastedSince(catchUpOwedSince),
                "the latest missed time is not caught up",
                claim);
        catchUpOwedSince = NEVER;
        if (isCatchUp) {
            catchUpAt = time.now;
        }
        boolean wasFree = (overlaps
                        || runs.calls.stream()
                                .noneMatch(
                                        call -> call.ended > due - 1000 && (isKey() || cadence.equals(call.cadence))))
                && !node.scheduler.full.since(due - 1000);
        // While a run is in progress, the job steps with each tick instead of setting an alarm.
        long ticks = (cadences.size() - 1) * 2L + (overlaps && runs.occupied.since(due - JobWorld.TICK) ? 1 : 0);
        // Runs overlap only once the previous one has lasted for an interval.
        long earliest = claims.stream()
                .filter(other -> overlaps
                        && other.call != null
                        && other.call.ended > due
                        && (other.claim.isScheduled() || other.claim.trigger() == Trigger.RERUN)
                        && cadence.equals(other.call.cadence))
                .mapToLong(other -> Math.min(other.call.ended, other.sentAt + cadence.millis()))
                .reduce(due, Math::max);
        time.check(
                !wasFree
                        || claimed.sentAt - earliest < 100 + 4 * world.latency + ticks * JobWorld.TICK
                        || world.isSlow()
                        || isDisturbedSince(due - 2 * GRACE)
                        || pauses.since(due - 1000),
                "a time starts late",
                claim);
        time.check(
                changes.since(due - GRACE)
                        || passed.stream()
                                .noneMatch(times -> times.schedule().equals(claim.schedule()) && times.spans(due))
                        || cadences.size() > 1,
                "a time that was passed over starts",
                claim);
        time.check(
                !pauses.covers(due - 4000, due + 1000)
                        || node.bornAt > due - 4000
                        || node.silence.since(due - 4000)
                        || world.logFaults.since(due - 4000)
                        || world.isSlow(),
                "a time of a pause is caught up",
                claim);
        time.check(
                isKey() || isCatchUp || isDeferredCatchUp || !hasExpired(due),
                "a time starts after the grace period",
                claim);
        time.check(
                !lockedElsewhere
                        || due >= node.bornAt
                        || before.schedule(claim.schedule()).deferredUntil() > due
                        || claim.trigger() == Trigger.CATCH_UP,
                "a time starts that another lock may have run",
                claim);
        if (!overlaps && !world.isSlow() && !changes.since(due - GRACE)) {
            for (Claimed other : claims) {
                RunChecks.Call call = other.call;
                boolean isDuring = call != null
                        && other.claim.isScheduled()
                        && other.claim.schedule().equals(claim.schedule())
                        && call.began < due
                        && Math.min(call.ended, call.stopped) > due + 500;
                time.check(
                        !isDuring
                                || hasWaitedSince(other.claim.scheduledAt() - 2 * GRACE)
                                || world.faults.since(other.claim.scheduledAt() - 2 * GRACE)
                                || world.drains.since(other.claim.scheduledAt() - 2 * GRACE),
                        "a time that passed during a run starts",
                        claim);
            }
        }
        // A time of a gap can wait behind a long run. The times that passed meanwhile follow it.
        boolean followsGap = claimed.sentAt - due <= GRACE
                && claims.stream()
                        .anyMatch(late -> late.claim.isScheduled()
                                && late.sentAt >= due
                                && world.faults.since(late.claim.scheduledAt()));
        time.check(
                claimed.sentAt - due < cadence.millis() + world.reaction()
                        || followsGap
                        || overlaps
                        || world.isSlow()
                        || hasWaitedSince(due - 2 * GRACE)
                        || world.faults.since(due - 2 * GRACE)
                        || world.drains.since(due - 2 * GRACE),
                "a late time starts although a later one is due",
                claim);
    }

    /** The wait for a former leader's run is a gap. If the record has dropped the run, only its silence ends the wait. */
    boolean hasWaitedSince(long from) {
        return lastForeignWork + 7000 >= from;
    }

    boolean isDisturbedSince(long from) {
        return hasWaitedSince(from) || world.faults.since(from) || world.drains.since(from) || changes.since(from);
    }

    /** Whether the claims of other jobs can reserve all threads. */
    boolean competesForThreads() {
        return world.jobs.values().stream()
                        .filter(other -> other != this)
                        .mapToInt(other -> other.cadences.size())
                        .sum()
                >= world.threads;
    }

    /** Whether no leader could start or defer a time within its grace period. */
    private boolean hasExpired(long due) {
        return unled(due - 3500 - 2 * world.latency, due + GRACE + 1000);
    }

    private boolean unled(long from, long to) {
        return world.unled.covers(from, to);
    }

    private void checkPeriodClaim(Claimed claimed, JobCommand.Start start, Cadence cadence) {
        long due = start.claim().scheduledAt();
        long step = start.to() - due;
        time.check(step >= cadence.millis(), "the period is too short", start);
        if (cadence.kind() == Cadence.Kind.RATE && !world.wrongClocks) {
            time.check(step < 2 * cadence.millis(), "a period is lost without a report", start);
            boolean undisturbed = !world.faults.since(due - cadence.millis() - 5000)
                    && !world.drains.since(due - cadence.millis() - 5000)
                    && !runs.slow.since(due - cadence.millis())
                    && !hasWaitedSince(due - cadence.millis())
                    && !claimed.node.scheduler.full.lastedSince(due - cadence.millis())
                    && !pauses.since(due - cadence.millis())
                    && !world.isSlow()
                    && adoptedAt < due;
            time.check(step == cadence.millis() || !undisturbed, "the rate has lost its phase", start);
        }
        Claimed previous = claims.stream()
                .filter(other -> other.claim.isScheduled()
                        && other.claim.schedule().equals(start.claim().schedule()))
                .reduce((earlier, later) -> later)
                .orElse(null);
        if (previous != null && !world.wrongClocks && !changes.since(previous.at) && coldStartAt < previous.at) {
            time.check(
                    due - previous.claim.scheduledAt() >= cadence.millis(),
                    "the period does not continue from the last run",
                    start);
        }
    }

    private void returned(Claimed claimed) {
        if (claimed == null || claimed.superseded) {
            return;
        }
        time.check(claimed.call == null, "a run that was called is returned", claimed.claim);
        if (claimed.cancelledAt == NEVER) {
            claims.remove(claimed);
            open.remove(claimed);
        } else {
            claimed.outcome = Outcome.CANCELLED;
        }
    }

    private void passed(WorldNode node, PassedTimes times) {
        if (times.reason().isMissed()) {
            missed += times.count();
            missedAt = time.now;
        } else {
            skipped += times.count();
        }
        Cadence cadence = Cadence.of(times.schedule());
        if (times.count() == 0 || cadence.kind() == Cadence.Kind.INSTANT) {
            return;
        }
        passed.add(times);
        time.check(
                times.last() <= time.now + node.clockOffset || hasClockJumped(), "a future time is passed over", times);
        if (world.wrongClocks) {
            return;
        }
        if (cadences.size() == 1 && !changes.since(LONG_AGO)) {
            if (catchesUp
                    && !lockedElsewhere
                    && cadence.isCron()
                    && times.reason().isMissed()
                    && catchUpAt < adoptedAt
                    && !world.isSlow()) {
                catchUpOwedSince = time.now;
            } else {
                catchUpOwedSince = NEVER;
            }
            time.check(times.count() == (times.last() - times.first()) / cadence.millis() + 1, "a wrong count", times);
        }
        time.check(
                times.reason() == PassedTimes.Reason.PREVIOUS_RUN
                        || times.reason() == PassedTimes.Reason.PAUSED
                        || !isDuringOwnRun(times.first(), cadence, node),
                "a period that began during a run has another reason",
                name,
                times);
        // Periods that are passed over together have the reason of the first.
        for (long due : new long[] {times.first(), cadence.isCron() ? times.last() : times.first()}) {
            time.check(isTrue(times.reason(), due, cadence, node), "a wrong reason", name, Timeline.text(due), times);
        }
    }

    /** Whether a rate was due during the job's last call, and the node has made that call and attempted no claim since. */
    private boolean isDuringOwnRun(long due, Cadence cadence, WorldNode node) {
        RunChecks.Call last = runs.calls.isEmpty() ? null : runs.calls.get(runs.calls.size() - 1);
        return cadence.kind() == Cadence.Kind.RATE
                && !overlaps
                && last != null
                && last.isScheduled()
                && cadence.equals(last.cadence)
                && last.lease.node == node
                && last.began < due
                && due < Math.min(last.ended, last.stopped)
                && lastClaim <= last.began
                && !world.logFaults.since(last.began)
                && !changes.since(last.began);
    }

    private boolean isTrue(PassedTimes.Reason reason, long due, Cadence cadence, WorldNode node) {
        long before = due - world.reaction();
        boolean slowLog = world.isSlow()
                || node.lossy.since(before - 4000)
                || node.lagging.since(before - 4000)
                || node.stutters.since(before - 4000);
        boolean disturbed = isDisturbedSince(before - 5000);
        boolean delayed = slowLog
                || runs.slow.since(before)
                || node.scheduler.full.lastedSince(before)
                || world.drains.since(before)
                || changes.since(before);
        boolean missed = time.now - due >= (cadence.isCron() ? GRACE : cadence.millis())
                && (disturbed || runs.occupied.since(before))
                && !(cadence.isCron()
                        && !changes.since(before)

                        // A leader defers a time once it has waited for a tenth of the grace period, and checks that as
                        // often.
                        && attended.lastedSince(Math.max(due + 1000, time.now - GRACE + 4000), 2 * GRACE / 10 + 500)
                        && !world.isSlow()
                        && !isKey());
        return switch (reason) {
            case PAUSED ->
                pauses.since(before)
                        || (pauses.since(LONG_AGO) && (slowLog || node.silence.since(before) || node.bornAt > before));
            // A follower cannot tell a leader that lacks the job from one that has not adopted it yet.
            case DISABLED -> changes.since(before) || !cadences.contains(cadence) || (lockedElsewhere && disturbed);
            case NO_LEADER -> missed;
            case NOT_DECLARED ->
                missed
                        && (changes.since(LONG_AGO)
                                || world.jobs.size() > 1
                                // To a follower, a leader that cannot write its adoption seems to lack the job.
                                || world.everyNode.values().stream()
                                        .anyMatch(other -> other != node
                                                && (other.refused.lastedSince(due, 10_000)
                                                        || other.frozen.lastedSince(due, 10_000)))
                                || !unled(due - 15_000, time.now - GRACE));
            case PREVIOUS_RUN ->
                overlaps && cadence.isCron()
                        ? disturbed || isDisturbedSince(due - 2 * GRACE) || slowLog
                        : (runs.occupied.since(before) || world.drains.since(before) || node.draining.since(before))
                                && (delayed
                                        || runs.occupied.lastedSince(before)
                                        || runs.occupied.touches(due - 20, due + 20)
                                        || isBacklogOfSlowJob(due, cadence)
                                        || !cadence.isCron());
            case SCHEDULER_BUSY ->
                time.now - due >= cadence.millis()

                        // Until its first run, a key does not miss a period that ends under a holder.
                        && (isKey() && !cadence.isCron() && claims.isEmpty()
                                ? !unled(due - 300, due + cadence.millis() + 300)
                                : !unled(due - 300, due + 300))
                        && !node.frozen.covers(due - 300, due + 4500)
                        && (delayed
                                || runs.occupied.lastedSince(before)
                                // A failed claim of another job reserves a thread until it is returned.
                                || (competesForThreads()
                                        && (node.refused.since(before) || world.outages.since(before - 4000)))
                                // Such a first period can end before its new holder has had time to claim it.
                                || (isKey()
                                        && !cadence.isCron()
                                        && claims.isEmpty()
                                        && Math.abs(due + cadence.millis() - adoptedAt) < world.reaction()));
        };
    }

    /** A job whose last run took a whole interval does not work off the times that pass before a late run is claimed. */
    private boolean isBacklogOfSlowJob(long due, Cadence cadence) {
        boolean wasSlow = runs.calls.stream()
                .filter(call -> call.isScheduled() && call.ended < due)
                .reduce((earlier, later) -> later)
                .filter(call -> call.ended - call.began >= cadence.millis())
                .isPresent();
        return wasSlow
                && claims.stream().anyMatch(late -> late.claim.scheduledAt() < due && due <= late.claim.startedAt());
    }

    /** Called after the faults have ended, and all runs with them. */
    void checkAccounts() {
        JobRecord record = record();
        JobRecord.Totals totals = record.totals();
        time.check(
                totals.started() == claims.size() && totals.missed() == missed && totals.skipped() == skipped,
                "wrong totals",
                name,
                totals);
        for (Claimed claimed : claims) {
            time.check(
                    claimed.outcome != null
                            || claimed.node.dead
                            || claimed.superseded
                                    && (claimed.call == null
                                            || record.runs().stream()
                                                    .noneMatch(run -> run.id().equals(claimed.id)))
                            || claimed.at > time.now - 5000 - 2 * world.reaction()
                            || (claimed.call != null && claimed.call.ended > time.now - 2 * world.reaction()),
                    "a run has no result",
                    claimed.claim);
        }
        if (!hasClockJumped()) {
            firstCursors.forEach(this::checkTimes);
        }
        checkEvents();
    }

    private void checkTimes(String key, long firstCursor) {
        Cadence cadence = Cadence.of(key);
        if (cadence == null
                || !cadence.isCron()
                || !cadences.contains(cadence)
                || (isKey() && changes.since(LONG_AGO))) {
            return;
        }
        Set<Long> started = claims.stream()
                .filter(claimed -> claimed.claim.isScheduled())
                .map(claimed -> claimed.claim.scheduledAt())
                .collect(Collectors.toSet());
        long end = time.now - cadence.millis() - 5000 - 4 * world.reaction();
        ScheduleRecord schedule = record().schedule(key);
        if (world.isSlow()
                && schedule != null
                && Math.min(lastDeferral, cursorMovedAt.getOrDefault(key, LONG_AGO)) > time.now - GRACE) {
            // Slow writes can keep a leader from working off its backlog. Deferred times are still to run
            // as long as the cursor moves.
            end = Math.min(end, schedule.cursor() + 1);
        }
        for (long next = cadence.next(firstCursor); next < end; next += cadence.millis()) {
            long due = next;
            time.check(
                    started.contains(due)
                            || passed.stream().anyMatch(times -> times.spans(due))
                            || (changes.touches(due - GRACE, due + GRACE)
                                            || replaced.touches(due, due)
                                            || hiddenTimes.contains(due))
                                    && (due % 60_000 != 0
                                            || !cadences.get(0).isCron()
                                            || mayBeLacking
                                            || world.wrongClocks),
                    "a time is not accounted for",
                    name,
                    Timeline.text(due));
        }
    }

    private void checkEvents() {
        boolean complete = !world.logFaults.since(LONG_AGO)
                && world.everyNode.values().stream().noneMatch(node -> node.silence.since(LONG_AGO));
        long missedEvents = events.stream()
                .mapToLong(event -> event instanceof JobMissedEvent times ? times.count() : 0)
                .sum();
        time.check(
                complete ? missedEvents == missed : missedEvents <= missed,
                "wrong events for missed times",
                name,
                missedEvents,
                missed);
        if (isKey()) {
            return;
        }
        for (WorldNode node : world.nodes) {
            for (Outcome outcome : List.of(Outcome.SUCCEEDED, Outcome.FAILED, Outcome.TIMED_OUT)) {
                long recorded = claims.stream()
                        .filter(claimed -> claimed.node == node && claimed.outcome == outcome && !claimed.withdrawn)
                        .count();
                long others = runs.calls.stream()
                        .filter(call ->
                                call.lease.node == node && (call.claimed == null || call.claimed.outcome == null))
                        .count();
                long counted = node.jobs.count(name, ScheduledJobs.Event.valueOf(outcome.name()));
                time.check(
                        counted >= recorded && counted <= recorded + others,
                        "a wrong count of runs",
                        name,
                        node,
                        outcome,
                        counted,
                        recorded);
            }
        }
        long missedCount = world.everyNode.values().stream()
                .mapToLong(node -> node.jobs.count(name, ScheduledJobs.Event.MISSED))
                .sum();
        long expired = claims.stream()
                .filter(claimed -> claimed.withdrawn && claimed.outcome == Outcome.FAILED)
                .count();
        time.check(
                complete ? missedCount == missed + expired : missedCount <= missed + expired,
                "a wrong count of missed times",
                name,
                missedCount,
                missed);
        if (runs.calls.stream().allMatch(call -> call.claimed != null)) {
            long failed = claims.stream()
                    .filter(claimed -> claimed.outcome == Outcome.FAILED)
                    .count();
            long failedEvents =
                    events.stream().filter(JobFailedEvent.class::isInstance).count();
            time.check(
                    failedEvents <= failed && (!complete || failedEvents >= failed - 1),
                    "wrong events for failures",
                    name,
                    failedEvents,
                    failed);
        }
    }
}
