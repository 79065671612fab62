package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.leadership.admission.LeaseClock;
import io.omnipaxos.internal.leadership.tenure.CallbackStep.Kind;
import io.omnipaxos.internal.leadership.tenure.Listeners.Election;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.CallbackProgress;
import io.omnipaxos.internal.leadership.work.StoppableCall;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.internal.support.concurrent.MemoryRetry;
import io.omnipaxos.internal.support.concurrent.ShutdownThreads;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.Tenure;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One leadership in this process: the cluster's, a name, or that of a test. It admits work while the lease holds, until
 * a {@link Handover} begins.
 *
 * <p>The methods of its interfaces are thread-safe. The grantor calls the others on the context's loop, unless a method says
 * otherwise.
 */
public final class LocalLeadership implements Leadership, LeadershipView, WorkOwner {

    private static final Duration LAPSE_POLL = Duration.ofMillis(10);
    private static final Duration RUN_POLL = Duration.ofMillis(20);
    private static final Duration IDLE_PATIENCE = Duration.ofMinutes(1);

    private final String name;
    private final LeaseClock clock;
    private final Grantor grantor;
    private final Admissions admissions;
    private final LeadershipLog log;
    private final Listeners listeners;

    private volatile @Nullable Started started;

    /** Kept after a stop, because a callback can outlast it. */
    private volatile @Nullable CallbackQueue lastCallbacks;

    private @Nullable Handover handover;
    private volatile Ballot firstAwaited = Ballot.NONE;

    /** Completes when the callbacks must stop waiting for the work of the latest tenure, with whether it has been interrupted. */
    private volatile CompletableFuture<Boolean> drainLimit = new CompletableFuture<>();

    /** The latest token whose callbacks have continued although its work was still running. */
    private volatile long cutShortToken;

    private volatile TenureState state = new TenureState(Phase.ENDED, null);

    /** The latest handover that leader-only work has requested. */
    private volatile CompletableFuture<Boolean> requestOfWork = CompletableFuture.completedFuture(false);

    private enum Phase {
        WORKING,
        /** The listeners were told that the lease has run out. The tenure may resume with the same token. */
        SUSPENDED,
        ENDED
    }

    /** The last tenure that the listeners were told of, if any, and its phase. A {@link Handover} has its own state. */
    private record TenureState(Phase phase, @Nullable Tenure tenure) {

        TenureState in(Phase next) {
            return new TenureState(next, tenure);
        }

        /** Returns whether the tenure with this token has begun and not ended, whether or not its lease holds. */
        boolean retains(long token) {
            return phase != Phase.ENDED && tenure != null && tenure.fencingToken() == token;
        }
    }

    /** @param name empty for the leadership of the cluster */
    public LocalLeadership(String name, LeaseClock clock, Grantor grantor) {
        this(name, clock, grantor, null);
    }

    /** @param owner continues this leadership with another instance once this one is unused, or null */
    public LocalLeadership(String name, LeaseClock clock, Grantor grantor, @Nullable WorkOwner owner) {
        this.name = name;
        this.clock = clock;
        this.grantor = grantor;
        this.admissions = new Admissions(clock, this::refusal, owner != null ? owner : this);
        this.log = new LeadershipLog(name);
        this.listeners = new Listeners(log);
    }

    /** Returns the admissions, to which the grantor publishes each lease. Thread-safe. */
    public Admissions admissions() {
        return admissions;
    }

    /** Thread-safe. */
    public Grantor grantor() {
        return grantor;
    }

    /** Returns the running work that ends by itself. Thread-safe. */
    public Stream<? extends AdmittedWork> awaitedWork() {
        return admissions.running().filter(AdmittedWork::isAwaited);
    }

    /** See {@link AdmittedWork#needsExtendedLease}. Thread-safe. */
    public boolean needsExtendedLease(long token, long nowNanos) {
        return admissions.running().anyMatch(work -> work.needsExtendedLease(token, nowNanos));
    }

    /** Returns whether a run of a job is at work. Thread-safe. */
    public boolean hasRun() {
        return awaitedWork().anyMatch(work -> work.job() != null);
    }

    /** Completes at a moment without a run, or else after a minute. A standby waits for that before it stops admission. Thread-safe. */
    public CompletableFuture<Void> idleMoment() {
        return runsEnded(new CompletableFuture<>(), IDLE_PATIENCE.dividedBy(RUN_POLL));
    }

    /** As {@link #limitHandover}, once no run is at work. */
    public void limitHandoverAfterRuns() {
        var _ = runsEnded(new CompletableFuture<>(), Long.MAX_VALUE).thenRun(this::limitHandover);
    }

    private CompletableFuture<Void> runsEnded(CompletableFuture<Void> result, long pollsLeft) {
        Started current = started;
        if (pollsLeft == 0 || !hasRun()) {
            result.complete(null);
        } else if (current != null) {
            var _ = current.context().loop().later(RUN_POLL, () -> {
                var _ = runsEnded(result, pollsLeft - 1);
            });
        }
        return result;
    }

    /** Adds a listener. If this node leads, the listener receives {@code elected} first. */
    public Leaderships.Registration addListener(LeadershipListener listener) {
        Started current = started;
        return listeners.add(listener, current == null ? null : current.callbacks());
    }

    /** Begins to use the threads of a node. A leadership can be started again after {@link #stop}. */
    public void start(LeadershipContext context) {
        CallbackQueue callbacks = new CallbackQueue(
                context.callbacks(),
                StoppableCall.NEXT_TICK,
                context.settings().revokeTimeout(),
                log,
                new TermEnds(this, context.loop()));
        lastCallbacks = callbacks;
        HandoverRequests requests = new HandoverRequests(grantor, context, log);
        started = new Started(
                context, grantor, admissions, callbacks, requests, log, new MemoryRetry(context.loop()::fail));
    }

    /** Begins a tenure, whose lease has been published. Has no effect during a tenure. */
    public void elected(Tenure tenure) {
        if (!tenure.equals(state.tenure())) {
            limitFormerDrain();
        }
        state = new TenureState(Phase.WORKING, tenure);
        CompletableFuture<Boolean> limit = drainLimit;
        Started current = started();
        current.callbacks().drainWith(() -> drain(current, tenure, limit));
        listeners.elected(current.callbacks(), tenure);
    }

    /** A new token waits for the work of the former one no longer than a handover would. */
    private void limitFormerDrain() {
        CompletableFuture<Boolean> former = drainLimit;
        drainLimit = new CompletableFuture<>();
        if (!admissions.isEmpty()) {
            var _ = drainLimit.thenAccept(former::complete);
            var _ = started().context().loop().later(drainTimeout(), () -> former.complete(false));
        }
    }

    /** See {@link Term#drain}. Called on the callbacks' thread. */
    private CompletableFuture<?> drain(Started current, Tenure tenure, CompletableFuture<Boolean> limit) {
        CompletableFuture<Void> drained = admissions.drained(firstAwaited, tenure.ballot());
        var _ = limit.thenAccept(interrupted -> {
            if (!drained.isDone()) {
                // The work may ignore its interrupt, and must not commit what it computes from closed state.
                cutShortToken = Math.max(cutShortToken, tenure.fencingToken());
                if (!interrupted) {
                    log.interruptedOnLoss(current.context(), admissions.interruptRunning(tenure.ballot()));
                }
                drained.complete(null);
            }
        });
        return drained;
    }

    /** Cuts the work short for which the callbacks of an ended tenure are waiting. Thread-safe. */
    public void endDrains() {
        drainLimit.complete(false);
    }

    public void leaderChanged(LeaderChange change) {
        listeners.call(started().callbacks(), Kind.OTHER, "changed", listener -> listener.changed(change));
    }

    /**
     * Begins a handover. It waits for work without a timeout until {@link #limitHandover} is called.
     *
     * @param successor the pid of the node that is asked to take over, or 0
     */
    public void beginHandover(Ballot ballot, long successor, String reason) {
        handover = new Handover(started(), ballot, successor);
        handover.begin(reason, listeners, firstAwaited);
    }

    /** Starts the drain timeout of the handover in progress, if there is one without it. */
    public void limitHandover() {
        Started current = started();
        if (handover != null) {
            CompletableFuture<Boolean> limit = drainLimit;
            handover.limitDrain(
                    () -> current.equals(started), () -> !requestOfWork.isDone(), () -> limit.complete(true));
        }
    }

    public void handoverRefused(String reason) {
        started().requests().refused(reason);
    }

    public boolean isHandingOver() {
        return handover != null;
    }

    /**
     * Reports that the lease has run out, although the tenure may continue. The listeners see a revocation. A handover in
     * progress goes on, but whoever asked for it is told that this node no longer leads. Can be repeated.
     */
    public void suspend(String reason) {
        Tenure tenure = state.tenure();
        if (tenure != null && state.phase() == Phase.WORKING) {
            state = state.in(Phase.SUSPENDED);
            reportEnd(started(), tenure, reason);
            if (handover != null) {
                handover.leaseLost();
            }
        }
    }

    /** Elects a suspended tenure again if it admits work under the lease that has been published. Can be repeated. */
    public void resume() {
        Tenure tenure = state.tenure();
        if (tenure != null && isSuspended() && admitsWork()) {
            elected(tenure);
        }
    }

    public boolean isSuspended() {
        return state.phase() == Phase.SUSPENDED;
    }

    /** Ends a tenure, whose lease has been withdrawn, after a handover or because the lease was lost. */
    public void revoked(Tenure tenure, String reason) {
        Started current = started();
        boolean reported = isSuspended();
        state = state.in(Phase.ENDED);
        if (!reported) {
            reportEnd(current, tenure, reason);
        }
        current.callbacks().endTenure();
        endHandover();
    }

    private void reportEnd(Started current, Tenure tenure, String reason) {
        LeadershipContext context = current.context();
        var _ = listeners.suspended(current.callbacks(), reason);
        if (context.settings().interruptsOnLoss() && (handover == null || !handover.isReleased())) {
            current.callbacks().endTenure();
            List<String> interrupted = admissions.interruptRunning(tenure.ballot());
            if (!interrupted.isEmpty()) {
                log.interruptedOnLoss(context, interrupted);
            }
        }
        reportEndOfWork(current, tenure);
    }

    private void reportEndOfWork(Started current, Tenure tenure) {
        LeadershipContext context = current.context();
        if (tenure.equals(state.tenure())) {
            CompletableFuture<Void> drained = admissions.drained(firstAwaited, tenure.ballot());
            var _ = context.bounded(drained, context.settings().drainTimeout(), () -> {})
                    .thenRun(() -> {
                        if (current.equals(started)) {
                            listeners.call(
                                    current.callbacks(), Kind.CLEANUP, "ended", listener -> listener.ended(tenure));
                        }
                    });
        }
    }

    /**
     * Called on a thread that was denied the lease. A grantor does not report a brief lapse, but a loop that has ended on it needs
     * another election to start again.
     *
     * @param election the one that was current before the lease was checked
     */
    private void lapseSeen(@Nullable Election election) {
        Started current = started;
        if (election != null && current != null && !election.lapseSeen.getAndSet(true)) {
            LeadershipContext context = current.context();
            try {
                // The loop of a name is a monitor, for which the caller must not wait.
                context.answers().execute(() -> context.loop().execute(() -> reportLapse(election), () -> {}));
            } catch (RejectedExecutionException stopped) {
                // The stop has revoked the leadership.
            }
        }
    }

    /** Waits until the lease is back, unless the grantor reports its end first. */
    private void reportLapse(Election election) {
        Started current = started;
        if (current == null || !election.equals(listeners.election())) {
            return;
        }
        if (admitsWork()) {
            var _ = listeners.suspended(current.callbacks(), "the lease lapsed briefly");
            reportEndOfWork(current, election.tenure);
            elected(election.tenure);
        } else {
            var _ = current.context().loop().later(LAPSE_POLL, () -> reportLapse(election));
        }
    }

    private void endHandover() {
        Handover ended = handover;
        handover = null;
        if (ended != null) {
            ended.end();
        }
    }

    /** Ends the tenure and all requests at once, because the grantor will not respond any more. Can be repeated. */
    public void abort(String reason) {
        Started current = started;
        admissions.publish(null);
        state = state.in(Phase.ENDED);
        if (current != null) {
            var _ = listeners.revoked(current.callbacks(), reason);
            endHandover();
            current.requests().close();
        }
    }

    /** As {@link #abort}. Afterwards no work is interrupted and no listener is called. */
    public void stop(String reason) {
        abort(reason);
        endDrains();
        started = null;
    }

    /** Returns whether a callback waits for the calling thread's shutdown, which therefore must not wait for it. Thread-safe. */
    public boolean callbackWaitsForShutdown() {
        CallbackQueue callbacks = lastCallbacks;
        return callbacks != null
                && callbacks.threads().stream()
                        .anyMatch(thread ->
                                thread.equals(Thread.currentThread()) || ShutdownThreads.waitsForShutdown(thread));
    }

    /** Stops waiting for the work of tenures before this ballot. */
    public void ignoreWorkBefore(Ballot ballot) {
        firstAwaited = ballot;
    }

    private Started started() {
        return Objects.requireNonNull(started, "the leadership is not started");
    }

    @Override
    public boolean isLeader() {
        if (LeadershipAdapter.isCalling()) {
            return admitsWork();
        }
        noteUse();
        Election election = listeners.election();
        boolean leads = admitsWork();
        if (!leads) {
            lapseSeen(election);
            admissions.noteDenial();
        }
        return leads;
    }

    /** Work that checks its leadership or reads its token would stop if it lost them, so it may extend the lease. */
    private void noteUse() {
        if (name.isEmpty()) {
            AdmittedWork.currentDependsOnToken();
        }
    }

    @Override
    public boolean admitsWork() {
        return admissions.usableLease() != null;
    }

    @Override
    public Optional<Leader> leader() {
        Lease own = admissions.usableLease();
        return own != null ? Optional.of(new Leader(grantor.pid(), own.ballot())) : otherLeader();
    }

    /** Returns the known leader, unless that is this node. Thread-safe. */
    public Optional<Leader> otherLeader() {
        Leader known = grantor.knownLeader();
        return known == null || known.pid() == grantor.pid() ? Optional.empty() : Optional.of(known);
    }

    @Override
    public long fencingToken() {
        if (!LeadershipAdapter.isCalling()) {
            noteUse();
        }
        return admissions.boundToken();
    }

    @Override
    public OptionalLong findFencingToken() {
        return admissions.findBoundToken();
    }

    @Override
    public Optional<Duration> leaseRemaining() {
        Lease held = admissions.heldLease();
        return held == null ? Optional.empty() : Optional.of(Timings.reported(held.remainingNanos(clock.now())));
    }

    @Override
    public boolean holdsLease(long fencingToken) {
        if (LeadershipAdapter.isCalling()) {
            return leaseState(fencingToken) == LeaseState.HELD;
        }
        noteUse();
        Election election = listeners.election();
        LeaseState state = leaseState(fencingToken);
        if (state == LeaseState.SUSPENDED) {
            lapseSeen(election);
        }
        boolean holds = state == LeaseState.HELD;
        if (!holds && admissions.findBoundToken().equals(OptionalLong.of(fencingToken))) {
            admissions.noteDenial();
        }
        return holds;
    }

    @Override
    public LeaseState leaseState(long fencingToken) {
        Lease held = admissions.heldLease();
        if (held != null) {
            return held.fencingToken() == fencingToken && fencingToken != cutShortToken
                    ? LeaseState.HELD
                    : LeaseState.ENDED;
        }
        return state.retains(fencingToken) ? LeaseState.SUSPENDED : LeaseState.ENDED;
    }

    @Override
    public AdmittedWork admitWork() {
        AdmittedWork work = (AdmittedWork) admissions.admit();
        grantor.admitted(work);
        return work;
    }

    @Override
    public Admission admit() {
        if (LeadershipAdapter.isCalling()) {
            return admitWork();
        }
        noteUse();
        Election election = listeners.election();
        try {
            return admitWork();
        } catch (NotLeaderException refused) {
            // Work of an earlier tenure is refused even if the lease holds.
            if (election != null
                    && findFencingToken().stream().allMatch(token -> token == election.tenure.fencingToken())) {
                lapseSeen(election);
            }
            throw refused;
        }
    }

    @Override
    public CompletableFuture<Boolean> resign() {
        return choose(0);
    }

    @Override
    public CompletableFuture<Boolean> transferTo(long pid) {
        String invalid = grantor.invalidSuccessor(pid);
        if (invalid != null) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(invalid));
        }
        return pid == grantor.pid() ? CompletableFuture.completedFuture(false) : choose(pid);
    }

    private CompletableFuture<Boolean> choose(long wanted) {
        if (!admitsWork()) {
            admissions.noteDenial();
        }
        CompletableFuture<Boolean> given = request(wanted, false, false, successor -> {
            // An earlier request may have caused this handover.
            grantor.expediteHandover();
            Tenure ending = state.tenure();
            if (ending != null && (wanted == 0 || wanted == successor)) {
                grantor.successorChosen(ending, successor);
            }
        });
        if (findFencingToken().isPresent()) {
            requestOfWork = given;
        }
        grantor.expediteHandover();
        return given;
    }

    /** As {@link #transferTo}, but not a choice of the application. Runs an action on the loop as the handover begins. Thread-safe. */
    public CompletableFuture<Boolean> offerTo(long pid, Runnable onBegin) {
        return request(pid, false, false, successor -> {
            if (successor == pid) {
                onBegin.run();
            }
        });
    }

    /** As {@link #resign()}, but a refusal is not logged, so that the caller can repeat the request. Thread-safe. */
    public CompletableFuture<Boolean> offer() {
        return offer(() -> {});
    }

    /** As {@link #offer()}, with an action that runs on the loop as the handover begins. Thread-safe. */
    public CompletableFuture<Boolean> offer(Runnable onBegin) {
        return request(0, false, true, successor -> onBegin.run());
    }

    /** As {@link #offer()}, even without a successor, and also if admission has already stopped. Thread-safe. */
    public CompletableFuture<Boolean> leave() {
        return request(0, true, true, successor -> {});
    }

    private CompletableFuture<Boolean> request(
            long successor, boolean evenIfNobodyFollows, boolean quiet, LongConsumer onBegin) {
        Started current = started;
        // A node that leads only for its locks after admission has stopped can still make an offer.
        boolean leads = quiet ? leaseRemaining().isPresent() : admitsWork();
        return current == null || (!leads && !evenIfNobodyFollows)
                ? CompletableFuture.completedFuture(false)
                : current.requests().submit(successor, evenIfNobodyFollows, quiet, onBegin);
    }

    private NotLeaderException refusal() {
        Leader known = leader().orElse(null);
        if (name.isEmpty()) {
            return Admissions.refusal(grantor.pid(), known);
        }
        return new NotLeaderException(
                "This node does not hold leadership '" + name + "' now; "
                        + (known == null ? "no holder is known" : "node " + known.pid() + " holds it"),
                known);
    }

    @Override
    public String toString() {
        return name.isEmpty() ? "Leadership of the cluster" : "Leadership '" + name + "'";
    }

    @Override
    public void extendLease() {
        grantor.extendLease();
    }

    @Override
    public Duration handoverTimeout() {
        Started current = started;
        return current == null ? Duration.ZERO : current.context().drainTimeout();
    }

    @Override
    public boolean holdsBack(Object job) {
        return grantor.holdsBack(job);
    }

    @Override
    public CallbackProgress callbackProgress(long token) {
        Lease lease = admissions.usableLease();
        boolean due = lease != null && lease.fencingToken() == token && !listeners.hasQueuedElection(token);
        CallbackQueue callbacks = lastCallbacks;
        CallbackProgress progress = callbacks == null ? CallbackProgress.IDLE : callbacks.progress();
        return due && progress == CallbackProgress.IDLE ? CallbackProgress.RUNNING : progress;
    }

    @Override
    public CompletableFuture<Boolean> renew(long token) {
        return hasEnded(token)
                ? CompletableFuture.completedFuture(true)
                : renew().thenApply(handedOver -> hasEnded(token));
    }

    /** Hands the leadership over to this node. Thread-safe. */
    CompletableFuture<Boolean> renew() {
        return request(grantor.pid(), false, true, successor -> {});
    }

    private boolean hasEnded(long token) {
        return leaseState(token) == LeaseState.ENDED;
    }

    @Override
    public Duration drainTimeout() {
        Started current = started;
        return current == null ? Duration.ZERO : current.context().settings().drainTimeout();
    }
}
