package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.JobWorld.DRAIN;
import static io.omnipaxos.spring.scheduling.JobWorld.LONG_AGO;
import static io.omnipaxos.spring.scheduling.JobWorld.NEVER;

import io.omnipaxos.internal.jobs.runtime.RunCall;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.spring.guard.leaderonly.CallObserver;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The method of a job in a {@link JobWorld}. Checks each call, and what the record says about it. */
final class RunChecks {

    final List<Call> calls = new ArrayList<>();

    /** A call is at work, or a run is claimed and has no result. */
    final Periods occupied;

    /** A call that takes more than a moment is at work. */
    final Periods slow;

    /** The next call stays in the queue of its executor, and its leader hands over. */
    boolean queuesNextCall;

    private final JobWorld world;
    private final Timeline time;
    private final JobLedger job;
    private final List<Call> unfinished = new ArrayList<>();

    /** What the method saw, in true time. */
    final class Call {
        final long began = time.now;
        final CompletableFuture<Void> wake = new CompletableFuture<>();
        WorldLease lease;
        long token;

        /** Null for a run without a record. */
        JobLedger.Claimed claimed;

        Cadence cadence;
        long ended = NEVER;
        long stopped = NEVER;
        long interrupted = NEVER;
        boolean throwing;
        boolean heedsStop;
        boolean heldLease;

        boolean isAtWork() {
            return ended == NEVER && !lease.node.dead;
        }

        boolean isScheduled() {
            return claimed == null || claimed.claim.isScheduled();
        }

        /** A stopped run is given up after the drain timeout, or as soon as its token ends anyway. */
        boolean mayBeAbandoned() {
            return stopped != NEVER
                    && (time.now - stopped >= DRAIN - 10 || (lease.changedAt >= began && hasOtherCause()));
        }

        private boolean hasOtherCause() {
            return world.faults.since(began - DRAIN)
                    || world.jobs.values().stream()
                            .anyMatch(other -> other.changes.since(LONG_AGO)
                                    || other.runs.calls.stream()
                                            .anyMatch(call ->
                                                    call.ended > began && call.stopped <= time.now - DRAIN + 10));
        }

        boolean isAbandoned() {
            return isAtWork() && stopped < time.now - DRAIN - 1000 && !lease.node.frozen.since(stopped);
        }

        @Override
        public String toString() {
            return job.name + " on " + lease.node + " token " + token + " since " + Timeline.text(began);
        }
    }

    RunChecks(JobWorld world, JobLedger job) {
        this.world = world;
        this.time = world.time;
        this.job = job;
        occupied = new Periods(time);
        slow = new Periods(time);
    }

    /** The executor of an asynchronous job either keeps a call in its queue, or makes it on the calling thread. */
    void submit(WorldLease lease) {
        CallObserver observer = CallObserver.CURRENT.get();
        if (!job.asynchronous) {
            call(lease);
        } else if (queuesNextCall) {
            queuesNextCall = false;
            time.note("FAULT", lease.node, "hands over with a queued call of", job.name);
            world.faults.holdFor(1000);
            lease.node.after(0, lease::resign);
        } else if (observer.admit()) {
            try {
                call(lease);
            } finally {
                observer.completed(null);
            }
        }
    }

    private void call(WorldLease lease) {
        WorldNode node = lease.node;
        long scheduled = ScheduledRun.current().orElseThrow().scheduledTime().toEpochMilli();
        Call call = new Call();
        call.lease = lease;
        call.token = lease.fencingToken();
        call.claimed = job.uncalled(node, call.token, scheduled);
        call.cadence = call.claimed == null ? job.shortCadence(node) : Cadence.of(call.claimed.claim.schedule());
        time.check(call.cadence != null, "a call without a claim", call);
        if (call.claimed != null) {
            call.claimed.call = call;
        }
        long duration = job.durations.getAsLong();
        call.throwing = time.oneIn(3);
        call.heedsStop = !job.hangs || time.oneIn(3);
        time.note("call", call, "for", scheduled, "takes", duration);
        checkStart(call, scheduled);
        calls.add(call);
        unfinished.add(call);
        ((RunCall) CallObserver.CURRENT.get()).onStop(reason -> stopped(call));
        SimulatedNode.asMethod(() -> {
            if (duration > 0) {
                node.scheduler.work(duration, call.wake);
            }
            call.ended = time.now;
            call.heldLease = lease.holdsLease(call.token);
            time.note("end", call);
            if (call.throwing) {
                throw new IllegalStateException("simulated");
            }
        });
    }

    private void checkStart(Call call, long scheduled) {
        WorldNode node = call.lease.node;
        // The thread goes on a moment after the decision.
        long decided = node.frozen.since(time.now) ? LONG_AGO : time.now;
        time.check(
                call.lease.admits(call.token) || call.lease.changedAt >= decided,
                "a call under a token that admits no work",
                call);
        time.check(
                !call.isScheduled() || scheduled <= time.now + node.clockOffset || job.hasClockJumped(),
                "an early call",
                call);
        time.check(
                call.claimed != null || !node.jobs.record(job.name).paused() || !job.pauses.hasLasted(20),
                "a call in a pause",
                call);
        time.check(
                call.claimed != null
                        || !JobLedger.isRequested(node.jobs.record(job.name))
                        || !job.requests.hasLasted(20)
                        || node.frozen.since(time.now),
                "a call goes before a requested run",
                call);
        List<Call> atWork = atWork();
        atWork.forEach(other -> checkOverlap(call, other));
        long abandoned = atWork.stream()
                .filter(other -> other.lease.node == node && other.isAbandoned())
                .filter(other -> call.claimed == null || other.stopped + DRAIN + 1000 < call.claimed.sentAt)
                .count();
        time.check(abandoned < 3, "a call despite three abandoned runs", call);
        if (call.isScheduled() && call.cadence != null && call.cadence.kind() == Cadence.Kind.DELAY) {
            checkDelay(call);
        }
    }

    /** A call that was withdrawn from its executor's queue does not wait until the job is idle, unlike other reruns. */
    private boolean rejoinsQueue(Call call) {
        return job.asynchronous
                && !call.isScheduled()
                && job.claims.stream()
                        .anyMatch(earlier -> earlier.withdrawn
                                && earlier.claim.scheduledAt() == call.claimed.claim.scheduledAt()
                                && earlier.claim.attempt() == call.claimed.claim.attempt() - 1);
    }

    private void checkOverlap(Call call, Call other) {
        if (other.mayBeAbandoned()) {
            time.check(
                    other.token != call.token || job.overlaps || !other.isAbandoned(),
                    "a call under the token of an abandoned run",
                    call,
                    other);
            return;
        }
        WorldNode former = other.lease.node;
        boolean allowed;
        if (other.token == call.token) {
            boolean overlaps = job.overlaps && call.cadence.kind() != Cadence.Kind.DELAY;
            allowed = !job.isKey() && call.isScheduled() && (overlaps || !call.cadence.equals(other.cadence));
            // The times of a gap run one at a time.
            allowed &= !(call.cadence.isCron()
                    && call.cadence.equals(other.cadence)
                    && other.isScheduled()
                    // A run from before the time would have overlapped it without the gap too.
                    && other.claimed.sentAt >= call.claimed.claim.scheduledAt()
                    && !world.wrongClocks
                    && world.unled.covers(
                            call.claimed.claim.scheduledAt() - 300, call.claimed.claim.scheduledAt() + 300));
            allowed |= overlaps && rejoinsQueue(call);
        } else if (former == call.lease.node) {
            allowed = false;
        } else if (other.claimed == null || other.claimed.cancelledAt != NEVER || job.overlaps) {
            allowed = true;
        } else if (job.waits && !world.wrongClocks && time.now < other.claimed.claim.startedAt() + job.timeout) {
            allowed = false;
        } else {
            // After its node has been heard again, no further run overlaps it.
            long since = Math.max(other.began, world.outages.backOutside(5000 + 2 * world.reaction()));
            allowed = Stream.of(former, call.lease.node)
                            .anyMatch(node -> node.silence.since(since)
                                    || node.lossy.since(since)
                                    || node.lagging.since(since)
                                    || node.refused.since(since))
                    || call.claimed == null
                    || call.lease.node.bornAt >= since
                    || world.latency > 1000
                    || job.hasClockJumped();
        }
        time.check(allowed, "runs overlap", call, other);
    }

    private void checkDelay(Call call) {
        Call previous = null;
        for (Call other : calls) {
            if (other.isScheduled()) {
                previous = other;
            }
        }
        if (previous == null
                || previous.stopped != NEVER
                || world.wrongClocks
                || !call.cadence.equals(previous.cadence)) {
            return;
        }
        boolean awaited = call.claimed != null
                && previous.claimed != null
                && previous.token != call.token
                && call.lease.changedAt < previous.ended - 1000
                && previous.ended != NEVER
                && !world.logFaults.since(previous.began)
                && !job.changes.since(previous.began)
                && !call.lease.node.mayStartCold
                && !previous.lease.node.dead
                && previous.claimed.cancelledAt == NEVER
                && !world.isSlow();
        time.check(
                !awaited
                        || time.now - previous.ended
                                >= call.cadence.millis() - (previous.began - previous.claimed.sentAt) - 50,
                "the delay after an awaited run is too short",
                call,
                previous);
        boolean handedOver = call.claimed != null
                && previous.heldLease
                && !previous.lease.node.silence.touches(previous.began, previous.ended + world.reaction())
                && !world.logFaults.since(previous.began)
                && !job.changes.since(previous.began)
                && !call.lease.node.mayStartCold

                // A leader between the two may have started cold.
                && job.periodResetAt < previous.began
                && previous.claimed.finishedInTurn;
        if (handedOver
                || (previous.token == call.token && !job.changes.since(previous.began) && !call.lease.node.mayStartCold)
                || (previous.token == call.token && !world.faults.since(previous.began - 5000))) {
            time.check(time.now - previous.ended >= call.cadence.millis(), "the delay is too short", call, previous);
        }
    }

    private void stopped(Call call) {
        if (call.ended != NEVER) {
            return;
        }
        call.stopped = time.now;
        call.lease.node.stoppedRunAt = time.now;
        time.note("stop " + call);
        time.check(hasTimedOut(call) || job.mayBeCancelled(call), "a run is stopped without a reason", call);
        if (call.heedsStop) {
            call.wake.complete(null);
        }
    }

    private boolean hasTimedOut(Call call) {
        return job.timeout > 0
                && (call.stopped - call.began >= job.timeout || call.lease.node.frozen.since(call.began));
    }

    /** The drain has timed out. */
    void interrupt(WorldNode node, long token) {
        for (Call call : atWork()) {
            if (call.lease.node == node && call.token <= token) {
                call.interrupted = Math.min(call.interrupted, time.now);
                if (call.heedsStop && call.token == token) {
                    call.wake.complete(null);
                }
            }
        }
    }

    List<Call> atWork() {
        unfinished.removeIf(call -> !call.isAtWork());
        return List.copyOf(unfinished);
    }

    /** The record has accepted the result of a run. */
    void finished(JobLedger.Claimed claimed, JobCommand.Finish finish) {
        Call call = claimed.call;
        Outcome outcome = finish.outcome();
        if (call == null) {
            time.check(
                    outcome == Outcome.INTERRUPTED
                            || outcome == Outcome.CANCELLED
                            || claimed.node.frozen.since(claimed.at),
                    "a result without a call",
                    finish);
            return;
        }
        boolean isRight;
        if (call.stopped != NEVER) {
            isRight = outcome == Outcome.TIMED_OUT
                    ? hasTimedOut(call)
                    : outcome == Outcome.CANCELLED && job.mayBeCancelled(call);
        } else if (outcome == Outcome.TIMED_OUT || outcome == Outcome.CANCELLED) {
            // The stop can meet the end of the method.
            isRight = job.mayBeCancelled(call) || (job.timeout > 0 && call.ended - call.began >= job.timeout - 10);
        } else if (outcome == Outcome.INTERRUPTED) {
            isRight = call.interrupted != NEVER || (call.throwing && call.lease.changedAt >= call.began);
        } else if (call.throwing) {
            boolean lost = !call.heldLease && (job.reruns || !world.outages.since(call.began));
            boolean mayHaveReturned = call.lease.changedAt >= call.ended
                    && (!world.outages.covers(call.ended, call.ended + 2 * JobWorld.TICK)
                            || call.lease.node.frozen.since(call.ended));
            isRight = outcome == Outcome.FAILED && (!lost || mayHaveReturned);
        } else {
            isRight = outcome == Outcome.SUCCEEDED;
        }
        time.check(isRight, "a wrong outcome", call, finish);
        if (call.ended == NEVER) {
            time.check(call.mayBeAbandoned(), "a result for a run that is at work", call, finish);
        } else if (call.stopped == NEVER && !call.lease.node.frozen.since(claimed.at)) {
            time.check(
                    Math.abs(call.ended - call.began - finish.durationMillis()) <= 10,
                    "a wrong duration",
                    call,
                    finish);
        }
    }

    /** Whether the job has a reason to end a token: a run that it has stopped, or nodes that disagree on the job. */
    boolean mayRenew(WorldLease lease) {
        return (job.changes.since(LONG_AGO) && !job.isKey())
                || calls.stream()
                        .anyMatch(call -> call.lease == lease
                                && call.stopped != NEVER
                                && (call.ended >= lease.changedAt
                                        // The renewal for a run that is abandoned in an outage follows when the lease
                                        // returns.
                                        || (call.token == lease.assigned && call.ended >= call.stopped + DRAIN)));
    }

    /** A handover ends, because all work has ended or because it has timed out. */
    void drained(WorldLease lease, long began, boolean inTime) {
        boolean troubled = world.logFaults.since(began - 5000) || lease.node.frozen.since(began);
        if (inTime) {
            for (Call call : atWork()) {
                time.check(
                        call.token != lease.assigned || call.stopped != NEVER,
                        "a handover has not waited for a run",
                        call);
            }
            for (JobLedger.Claimed claimed : job.open()) {
                time.check(
                        troubled || claimed.id.token() != lease.assigned,
                        "a handover has not waited for a result",
                        claimed.claim);
            }
        } else if (!troubled && !world.isSlow()) {
            long lastWork = world.jobs.values().stream()
                    .flatMap(other -> other.runs.calls.stream())
                    .filter(call -> call.lease == lease)
                    .mapToLong(call -> Math.min(
                            call.ended,
                            Math.min(call.stopped + DRAIN, call.token == lease.assigned ? NEVER : call.interrupted)))
                    .reduce(began, Math::max);
            time.check(time.now - lastWork < 2 * world.reaction(), "a handover waits for nothing", lease.node);
        }
    }

    /** Called several times per second. */
    void watch() {
        List<Call> atWork = atWork();
        occupied.set(!atWork.isEmpty() || !job.open().isEmpty());
        slow.set(atWork.stream().anyMatch(call -> time.now - call.began > 500));
        for (Call call : atWork) {
            WorldNode node = call.lease.node;
            if (node.frozen.since(time.now - 1000)) {
                continue;
            }
            time.check(
                    call.stopped != NEVER || job.timeout == 0 || time.now - call.began < job.timeout + 1000,
                    "the timeout is not enforced",
                    call);
            time.check(
                    call.stopped != NEVER
                            || call.claimed == null
                            || time.now - call.claimed.cancelledAt < 1000
                            || node.silence.since(time.now - 4000)
                            || node.lagging.since(time.now - 4000),
                    "a cancellation is ignored",
                    call);
            time.check(
                    !call.isAbandoned() || !call.lease.admits(call.token) || time.now - call.lease.changedAt < 2000,
                    "an abandoned run keeps its token",
                    call);
            time.check(
                    !call.isAbandoned()
                            || call.claimed == null
                            || call.claimed.outcome != null
                            || call.claimed.superseded
                            || world.isSlow()
                            || world.logFaults.since(call.stopped),
                    "an abandoned run has no result",
                    call);
        }
    }
}
