package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.JobWorld.LONG_AGO;
import static io.omnipaxos.spring.scheduling.JobWorld.NEVER;

import io.omnipaxos.internal.jobs.engine.Assessment;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks several times per second that a job of a {@link JobWorld} runs when it can, and that the nodes say so when it does not. */
final class ProgressChecks {

    private static final Set<JobProblem.Reason> DELAYS =
            EnumSet.range(JobProblem.Reason.NO_LEADER, JobProblem.Reason.ABANDONED_RUNS);

    private static final long SILENCE = 45_000;

    private final JobWorld world;
    private final Timeline time;
    private final JobLedger job;

    /** A healthy node leads the job. */
    private final Periods served;

    /** It is served, has a free thread, and no call is at work. */
    private final Periods free;

    private final Periods requested;
    private final Periods onTime;
    private final Periods overdue;
    private long token;
    private long lastSignOfLife = Long.MIN_VALUE;

    ProgressChecks(JobWorld world, JobLedger job) {
        this.world = world;
        this.time = world.time;
        this.job = job;
        served = new Periods(time);
        free = new Periods(time);
        requested = new Periods(time);
        onTime = new Periods(time);
        overdue = new Periods(time);
    }

    void watch() {
        job.runs.watch();
        JobRecord record = job.record();
        WorldLease holder = holder();
        if (holder != null && holder.assigned != token) {
            served.set(false);
            token = holder.assigned;
        }
        served.set(holder != null);
        if (job.runs.atWork().stream().anyMatch(call -> call.token != token)) {
            lastSignOfLife = time.now;
        }
        // The node of an unreported run may be paused.
        boolean awaitsSilentNode = (!served.hasLasted(SILENCE) || lastSignOfLife > time.now - SILENCE)
                && job.open().stream()
                        .anyMatch(claimed -> claimed.id.token() != token && claimed.cancelledAt > time.now - 1000);
        // Signs of life do not expire during an outage.
        if (awaitsSilentNode
                || (world.outages.isOn() && job.hasWaitedSince(time.now))
                || job.runs.atWork().stream()
                        .anyMatch(call ->
                                (call.token != token || call.token != call.lease.assigned) && !call.isAbandoned())) {
            job.lastForeignWork = time.now;
        }
        List<Cadence> cadences = holder == null || job.isKey() ? job.cadences : holder.node.declared.get(job.name);
        long due = due(record, cadences);
        requested.set(job.requests.isOn() || (record.pendingRerun() != null && !record.paused()));
        // A successor waits for five seconds for signs of life, and a leadership that takes over needs a higher token.
        boolean settled = served.hasLasted(7000 + 2 * world.reaction());
        free.set(settled && !holder.node.scheduler.full.isOn() && !isHeldBack(holder.node));
        boolean drains = holder == null
                && job.attended.isOn()
                && world.holders.values().stream()
                        .anyMatch(lease ->
                                lease.assigned == token && lease.holdsLease(token) && !lease.node.silence.isOn())
                && !world.logFaults.isOn();
        job.attended.set((settled || drains)
                && !job.runs.occupied.since(time.now - 300)
                && job.lastForeignWork < time.now - 10_000
                && !job.pauses.isOn());
        if (settled) {
            checkClaims(holder.node);
            checkRequests();
        }
        if (free.hasLasted(4 * world.reaction()) && cadences.isEmpty() && !world.wrongClocks) {
            boolean isOff = record.schedules().stream()
                    .anyMatch(schedule -> schedule.key().endsWith(" is off"));
            time.check(
                    !isOff || due(record, job.cadences) > time.now - JobWorld.GRACE - 4 * world.reaction(),
                    "times that are switched off are not skipped",
                    job.name);
        }
        if (free.isOn() && !cadences.isEmpty() && !world.wrongClocks) {
            checkProgress(record, cadences, due);
        }
        onTime.set(free.isOn() && !cadences.isEmpty() && (record.paused() || due > time.now - 1000 && due != NEVER));
        // A pause, a run or a drain ends a delay, even if it begins and ends between two checks.
        overdue.set(!job.pauses.since(time.now - 300)
                && due < time.now
                && !job.runs.occupied.since(time.now - 300)
                && !world.drains.since(time.now - 300)
                && (!job.isKey() || world.unled.hasLasted(10_000)));
        if (!world.wrongClocks && !job.changes.since(time.now - 15_000) && time.oneIn(4)) {
            checkStatus(world.nodes.get(time.random.nextInt(world.nodes.size())), holder);
        }
    }

    /** Returns null during a fault, and while nodes disagree on the leadership. */
    private WorldLease holder() {
        Set<String> names = new HashSet<>();
        world.nodes.forEach(node -> names.add(job.leadership(node)));
        names.remove(null);
        WorldLease holder =
                names.size() == 1 ? world.holders.get(names.iterator().next()) : null;
        boolean serves = holder != null
                && holder.isLeader()
                && job.leadership(holder.node) != null
                && !holder.node.leaving
                && !holder.node.silence.isOn();
        return serves && !world.logFaults.since(time.now - 4000) && !(job.isKey() && job.changes.isOn())
                ? holder
                : null;
    }

    /** Threads go to the oldest time, and on a slow log another job needs long for the times that were due before the given one. */
    private boolean waitsBehindBacklog(long since) {
        return world.isSlow()
                && job.competesForThreads()
                && world.jobs.values().stream()
                        .filter(other -> other != job)
                        .flatMap(other -> other.runs.calls.stream())
                        .anyMatch(call -> call.began > since
                                && call.claimed != null
                                && call.claimed.claim.scheduledAt() < since - JobWorld.GRACE);
    }

    private boolean isHeldBack(WorldNode node) {
        List<RunChecks.Call> atWork = job.runs.atWork();
        return atWork.stream().anyMatch(call -> !call.isAbandoned())
                || atWork.stream().filter(call -> call.lease.node == node).count() >= 3
                || job.lastForeignWork > time.now - 7000 - 2 * world.reaction()
                || job.waits
                        && job.open().stream()
                                .anyMatch(claimed -> claimed.id.token() != token
                                        && claimed.cancelledAt > time.now - 1000
                                        && time.now < claimed.at + job.timeout);
    }

    private long due(JobRecord record, List<Cadence> cadences) {
        long due = NEVER;
        for (ScheduleRecord schedule : record.schedules()) {
            Cadence cadence = Cadence.of(schedule.key());
            if (cadence != null
                    && cadences.contains(cadence)
                    && !schedule.started().contains(cadence.next(schedule.cursor()))) {
                due = Math.min(due, cadence.next(schedule.cursor()));
            }
        }
        return due;
    }

    private void checkClaims(WorldNode node) {
        for (JobLedger.Claimed claimed : job.open()) {
            long since = claimed.call == null ? claimed.at + 2000 : claimed.call.ended;
            time.check(
                    claimed.id.token() != token
                            || !served.hasLasted(time.now - claimed.at)
                            || time.now - since
                                    < world.reaction()
                                            * (1
                                                    + job.claims.stream()
                                                            .filter(other ->
                                                                    other.at >= claimed.at || other.outcome == null)
                                                            .count()),
                    "a claim stays open",
                    claimed.claim,
                    node);
        }
    }

    /** The schedule must not keep a requested run waiting. */
    private void checkRequests() {
        if (requested.isOn() && job.cadences.size() == 1 && !job.overlaps) {
            long since = time.now - Math.min(requested.age(), served.age()) + world.reaction();
            List<RunChecks.Call> calls =
                    job.runs.calls.stream().filter(call -> call.began > since).toList();
            time.check(
                    calls.size() < 3 || !calls.stream().allMatch(RunChecks.Call::isScheduled) || world.isSlow(),
                    "a requested run starves",
                    job.name);
        }
    }

    /** For how long the node has seen what the others see. */
    private long quiet(WorldNode node) {
        long since = time.now - overdue.age();
        return node.silence.since(since) || node.lagging.since(since) || job.changes.since(since)
                ? 12_000
                : Math.max(12_000, Math.max(served.age(), world.unled.age()) - 5000);
    }

    private void checkCause(WorldNode node, WorldLease holder) {
        Job own = node.jobs.node().own(job.name);
        if (own == null || world.isSlow() || world.drains.since(time.now - 1000)) {
            return;
        }
        Assessment assessment = own.assess();
        Assessment.Cause cause =
                assessment.delay() == null ? null : assessment.delay().cause();
        List<RunChecks.Call> atWork = job.runs.atWork();
        if (job.pauses.hasLasted(1000)) {
            time.check(
                    cause == null
                            || (cause.isRun()
                                    && (job.runs.occupied.since(time.now - 7000 - 2 * world.reaction())
                                            || job.hasWaitedSince(time.now))),
                    "a paused job is overdue",
                    node,
                    assessment);
        } else if (job.pauses.since(time.now - 1000)) {
            return;
        } else if (overdue.hasLasted(3000) && world.unled.hasLasted(1000)) {
            time.check(cause == Assessment.Cause.NO_LEADER, "the lack of a leader is not the cause", node, assessment);
        } else if (overdue.isOn() && assessment.waitingFor() != null && job.hasWaitedSince(time.now)) {
            // The job needs neither a thread nor a write until the signs of life have expired.
            return;
        } else if (overdue.hasLasted(3000)
                && served.hasLasted(3000)
                && holder.node.scheduler.full.hasLasted(3000)
                && !world.logFaults.since(job.lastWrite - 4000)) {
            time.check(
                    cause == (node == holder.node ? Assessment.Cause.SCHEDULER_BUSY : Assessment.Cause.NOT_STARTED),
                    "the busy scheduler is not the cause",
                    node,
                    assessment);
        } else if (overdue.hasLasted(3000)
                && node.refused.hasLasted(3000)
                && !node.scheduler.full.since(time.now - 3000)
                && !job.isKey()

                // A lease that has just returned has not been used for a write yet.
                && !world.outages.since(time.now - world.reaction())
                && node.lease(job.leadership(node)).isLeader()) {
            // A claim of another job reserves a thread until it is returned, so this job may not have tried to write.

            time.check(
                    cause == Assessment.Cause.WRITE_FAILED
                            || (cause == Assessment.Cause.SCHEDULER_BUSY && job.competesForThreads()),
                    "the failing log is not the cause",
                    node,
                    assessment);
        } else if (served.hasLasted(3000) && atWork.size() == 1 && job.cadences.size() == 1 && !job.overlaps) {
            RunChecks.Call call = atWork.get(0);
            Cadence cadence = job.cadences.get(0);
            if (call.claimed == null
                    || call.stopped != NEVER
                    || call.began > time.now - 1000
                    || cadence.kind() == Cadence.Kind.INSTANT) {
                return;
            }
            if (call.token != token) {
                time.check(
                        assessment.waitingFor() != null
                                || job.isDisturbedSince(time.now - 3000)
                                || call.lease.node.silence.since(call.began)
                                || world.logFaults.since(call.began),
                        "the wait for a run is not shown",
                        node,
                        assessment);
                return;
            }
            long next = cadence.isCron() ? cadence.next(call.claimed.sentAt) : call.claimed.sentAt + cadence.millis();
            boolean othersEnded =
                    job.runs.calls.stream().anyMatch(other -> other != call && other.ended > call.claimed.sentAt);
            long longest = assessment.runs().stream()
                    .filter(run -> run.outcome() == Outcome.SUCCEEDED)
                    .mapToLong(RunRecord::durationMillis)
                    .max()
                    .orElse(360_000);
            next = Math.min(next, call.claimed.sentAt + Math.max(10_000, 10 * longest));
            // A former leader's run counts as alive until its signs of life have expired.
            boolean showsFormerRun = assessment.waitingFor() != null && job.hasWaitedSince(time.now);
            time.check(
                    time.now >= next || cause == null || showsFormerRun,
                    "a run that is on time is reported",
                    node,
                    assessment);
            time.check(
                    time.now < next + 500
                            || cause == Assessment.Cause.STILL_RUNNING
                            // A failed write remains the cause until the leader has a reason to write again.
                            || (cause == Assessment.Cause.WRITE_FAILED
                                    && node == holder.node
                                    && world.logFaults.since(job.lastWrite - 4000))
                            || cadence.kind() == Cadence.Kind.DELAY
                            || othersEnded,
                    "a long run is not reported",
                    node,
                    assessment);
        }
    }

    private void checkProgress(JobRecord record, List<Cadence> cadences, long due) {
        long lastCall = job.runs.calls.isEmpty() ? LONG_AGO : job.runs.calls.get(job.runs.calls.size() - 1).began;
        long patience = world.reaction() + (world.isSlow() ? 8 * world.latency + 2000 : 0);
        if (!free.hasLasted(patience) || lastCall > time.now - patience || waitsBehindBacklog(time.now - patience)) {
            return;
        }
        // If each write takes longer than the interval, the times of a long gap expire before they can be claimed.
        if (job.missedAt > time.now - patience
                && !free.hasLasted(JobWorld.GRACE + patience)
                && cadences.stream().anyMatch(cadence -> cadence.isCron() && cadence.millis() < world.latency)) {
            return;
        }
        time.check(!requested.hasLasted(patience), "a requested run does not start", job.name);
        if (job.pauses.since(time.now - patience)) {
            return;
        }
        time.check(due > time.now - patience, "a due time does not start", job.name, Timeline.text(due));
        for (Cadence cadence : cadences) {
            long limit = 2 * cadence.millis() + patience;
            time.check(
                    cadence.kind() == Cadence.Kind.INSTANT
                            || !free.hasLasted(limit)
                            || job.pauses.since(time.now - limit)
                            || lastCall > time.now - limit,
                    "the job stands still",
                    job.name);
        }
    }

    private void checkStatus(WorldNode node, WorldLease holder) {
        long since = time.now - 12_000;
        if (node.bornAt > since
                || node.silence.since(since)
                || node.lagging.since(since)
                || node.leaving
                || job.leadership(node) == null) {
            return;
        }
        JobStatus status = node.jobs.find(job.name).orElse(null);
        if (status == null) {
            return;
        }
        checkCause(node, holder);
        boolean reportsDelay =
                status.problem() != null && DELAYS.contains(status.problem().reason());
        if (onTime.hasLasted(2 * world.reaction()) && !world.isSlow()) {
            time.check(
                    !reportsDelay && status.overdue().toMillis() < 3000,
                    "a job that is on time is reported",
                    node,
                    status);
        }
        // A former leader's run counts as alive until its signs of life have expired.
        boolean showsFormerRun = status.waitingFor() != null && job.hasWaitedSince(time.now);
        if (overdue.hasLasted(12_000) && !showsFormerRun && job.cadences.size() == 1) {
            time.check(
                    status.overdue().toMillis()
                            >= Math.min(overdue.age(), Math.min(time.now - node.bornAt, quiet(node))) - 8000,
                    "an overdue job is not reported",
                    node,
                    status);
        }
        if (overdue.hasLasted(68_000)
                && world.unled.hasLasted(68_000)
                && node.bornAt < time.now - 68_000
                && !node.silence.since(time.now - 68_000)
                && !job.changes.since(time.now - 68_000)) {
            time.check(
                    reportsDelay && status.problem().reason() == JobProblem.Reason.NO_LEADER,
                    "the lack of a leader is not reported",
                    node,
                    status);
        }
    }
}
