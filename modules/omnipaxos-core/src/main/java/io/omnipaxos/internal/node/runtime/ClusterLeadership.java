package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.leadership.tenure.Grantor;
import io.omnipaxos.internal.leadership.tenure.IdleWait;
import io.omnipaxos.internal.leadership.tenure.LeadershipContext;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the leadership of the cluster to the log that grants it. It adds what only this leadership needs: the release waits
 * for this node's names, and a node that shuts down waits for its successor. Used on the loop, unless a method says otherwise.
 */
public final class ClusterLeadership implements Grantor {

    /** A long call can begin just before a deferred handover. No work starts during a drain, so that must end if the call hangs. */
    private static final Duration SPARING_DRAIN = Duration.ofMinutes(10);

    /** A shorter lapse of the lease does not restart the wait for an idle moment. */
    public static final Duration FORGET_AFTER = Duration.ofMinutes(1);

    private final NodeSettings settings;
    private final Host host;
    private final Eligibility eligibility;
    private final NodeDirectory directory;
    private final NodeView view;
    private final Supplier<List<Long>> members;
    private final LocalLeadership local;

    private volatile @Nullable Started started;
    private volatile boolean stopping;
    private volatile CompletableFuture<Void> namesReleased = CompletableFuture.completedFuture(null);

    private volatile @Nullable BiFunction<Tenure, Long, CompletableFuture<?>> choiceRecorder;
    private CompletableFuture<Void> handoverRecorded = CompletableFuture.completedFuture(null);

    /** Completes once there is a leader again after a handover. */
    private CompletableFuture<Void> takenOver = CompletableFuture.completedFuture(null);

    /** The tenure that {@link #lapsed} has suspended. */
    private @Nullable Tenure lapsed;

    /** Until when the drain timeout of a handover is put off; null for an ordinary handover. */
    private volatile @Nullable Long sparesRunsUntilNanos;

    /** Whether the handover is that of a standby, which waits for runs without a limit, and for other work as usual. */
    private boolean goesOnStandby;

    /** Guarded by this. */
    private CompletableFuture<Boolean> standbyOffer = CompletableFuture.completedFuture(false);

    /** Written under this object's monitor. */
    private volatile @Nullable Deferred deferred;

    /** @param successor 0 for a membership change */
    private record Deferred(long successor, long token, IdleWait idle, long askedNanos, boolean over) {}

    /** The log's part in a handover. See {@link Grantor}. */
    interface Protocol {

        void endLeadership(long successor, boolean evenIfNobodyFollows);

        void release(Ballot ballot, long successor);

        default void extendLease() {}

        /**
         * Starts a write, and returns a test of whether the disks that a handover needs have stored it. Thread-safe.
         *
         * @param successor 0 if there is none
         */
        default BooleanSupplier probeDisks(long successor) {
            return () -> true;
        }

        /** Returns whether this node is about to become leader. */
        default boolean isTakingOver() {
            return false;
        }
    }

    private record Started(Protocol protocol, LeadershipContext context) {}

    public ClusterLeadership(
            NodeSettings settings,
            NodeEnvironment environment,
            NodeView view,
            Supplier<List<Long>> members,
            LeadershipListener listener) {
        this.members = members;
        this.settings = settings;
        this.host = environment.host();
        this.directory = environment.directory();
        this.eligibility = new Eligibility(environment.directory());
        this.view = view;
        this.local = new LocalLeadership("", host, this);
        Leaderships.Registration _ = local.addListener(listener);
    }

    /** Thread-safe. */
    public LocalLeadership local() {
        return local;
    }

    /** Returns the leadership of a node. */
    public static ClusterLeadership of(Leadership ofNode) {
        return (ClusterLeadership) ((LocalLeadership) ofNode).grantor();
    }

    /** Thread-safe. */
    public Eligibility eligibility() {
        return eligibility;
    }

    /** Thread-safe. */
    public Admissions admissions() {
        return local.admissions();
    }

    synchronized void start(Protocol protocol, LeadershipContext context) {
        standbyOffer = CompletableFuture.completedFuture(false);
        started = new Started(protocol, context);
        local.start(context);
    }

    /** Marks later tenures as those of a node that shuts down, which leads only to keep the log available. Thread-safe. */
    void beginShutdown() {
        stopping = true;
    }

    /** Reports a tenure to the listeners, unless it admits no work because this node is shutting down. */
    public void elected(Tenure tenure) {
        lapsed = null;
        if (!stopping) {
            local.elected(tenure);
        }
    }

    /** Reports that an elected leader has lost its lease. Outside a handover, it may resume until a later leader is known. */
    public void lapsed(Tenure tenure, String reason) {
        if (local.isHandingOver()) {
            limitHandover();
            local.revoked(tenure, reason);
        } else {
            lapsed = tenure;
            local.suspend(reason);
            endIfSucceeded(reason);
        }
    }

    private void endIfSucceeded(String reason) {
        Tenure tenure = lapsed;
        Leader known = view.leader();
        if (tenure != null && known != null && known.ballot().isAbove(tenure.ballot())) {
            lapsed = null;
            local.revoked(tenure, reason);
        }
    }

    /** Makes the next handover wait for this node's names, which need a leader until they are released. Thread-safe. */
    void awaitNames(CompletableFuture<Void> released) {
        namesReleased = released;
    }

    public void beginHandover(Ballot ballot, long successor, String reason) {
        takenOver.complete(null);
        takenOver = successor == 0 ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        local.beginHandover(ballot, successor, reason);
        if (sparesRunsUntilNanos == null) {
            local.limitHandover();
        }
    }

    /**
     * Returns whether a handover that nobody is waiting for should begin now. Call it several times a second for as long as that
     * handover is wanted. A membership change goes first, because it may restore a vote. Thread-safe.
     *
     * @param successor 0 for a membership change
     */
    public synchronized boolean isIdleFor(long successor) {
        long now = host.nanos();
        Lease lease = admissions().heldLease();
        Deferred last = deferred;
        if (lease == null
                || (successor != 0
                        && last != null
                        && last.successor() == 0
                        && last.idle().isPolled(now))) {
            return false;
        }
        boolean continues = last != null
                && last.successor() == successor
                && last.token() == lease.fencingToken()
                && !last.over()
                && now - last.askedNanos() < FORGET_AFTER.toNanos();
        // A missing vote justifies a long drain, and a failback does not.
        Duration callLimit = successor == 0 ? SPARING_DRAIN : Duration.ZERO;
        IdleWait idle = last != null && continues
                ? last.idle()
                : new IdleWait(local, callLimit, () -> started().protocol().probeDisks(successor), now);
        // Before the poll, which may hold jobs back.
        deferred = new Deferred(successor, lease.fencingToken(), idle, now, false);
        boolean over = idle.isOver(now);
        deferred = new Deferred(successor, lease.fencingToken(), idle, now, over);
        return over;
    }

    @Override
    public boolean holdsBack(Object job) {
        Deferred current = deferred;
        return current != null
                && local.leaseState(current.token()) == LeaseState.HELD
                && current.idle().holdsBack(job, host.nanos());
    }

    /** Puts off the drain timeout of the handover that begins before the next tick. */
    public void spareRuns() {
        sparesRunsUntilNanos = host.nanos() + SPARING_DRAIN.toNanos();
    }

    public boolean sparesRuns() {
        return sparesRunsUntilNanos != null;
    }

    /** Starts the drain timeout of a handover that {@linkplain #spareRuns spares runs}. */
    public void limitHandover() {
        sparesRunsUntilNanos = null;
        goesOnStandby = false;
        local.limitHandover();
    }

    @Override
    public void expediteHandover() {
        if (sparesRunsUntilNanos != null) {
            started().context().loop().execute(this::limitHandover, () -> {});
        }
    }

    /** Requests a handover that {@linkplain #spareRuns spares runs}, and records it if it begins. Thread-safe. */
    public CompletableFuture<Boolean> failBack(long pid, Supplier<CompletableFuture<?>> recorder) {
        return local.offerTo(pid, () -> {
            spareRuns();
            recordBeforeRelease(recorder);
        });
    }

    /** Offers the leadership. A node on standby first waits for an idle moment, and interrupts no run. Thread-safe. */
    public synchronized CompletableFuture<Boolean> offer() {
        if (!directory.isOnStandby()) {
            return local.offer();
        } else if (standbyOffer.isDone()) {
            standbyOffer = local.idleMoment()
                    .thenCompose(idle -> !directory.isOnStandby()
                            ? CompletableFuture.completedFuture(false)
                            : local.offer(() -> {
                                spareRuns();
                                goesOnStandby = true;
                            }));
        }
        return standbyOffer;
    }

    /** Sets the function that records a {@linkplain #successorChosen chosen successor}. Thread-safe. */
    public void setChoiceRecorder(BiFunction<Tenure, Long, CompletableFuture<?>> recorder) {
        choiceRecorder = recorder;
    }

    @Override
    public void successorChosen(Tenure ending, long successor) {
        var recorder = choiceRecorder;
        if (recorder != null) {
            recordBeforeRelease(() -> recorder.apply(ending, successor));
        }
    }

    /** The record must survive a crash of this node right after the handover, but a log that hangs must not prevent the handover. */
    private void recordBeforeRelease(Supplier<CompletableFuture<?>> recorder) {
        LeadershipContext context = started().context();
        CompletableFuture<Void> written = CompletableFuture.completedFuture(recorder)
                .thenComposeAsync(write -> CompletableFuture.allOf(write.get()), context.answers())
                .exceptionally(failure -> null);
        handoverRecorded = context.bounded(written, settings.leaseDuration().multipliedBy(2), () -> {});
    }

    void tick(long nowNanos) {
        Long until = sparesRunsUntilNanos;
        // An idle leadership can still have continuous work that ignores its interrupt.
        if (until != null
                && (stopping
                        || !local.isHandingOver()
                        || (goesOnStandby
                                ? !local.hasRun()
                                : nowNanos >= until || admissions().isIdle()))) {
            limitHandover();
        }
    }

    /** @param leader null if there is none */
    void leaderChanged(@Nullable Ballot leader, String reason) {
        local.leaderChanged(view.leaderChanged(leader, reason));
        if (leader != null) {
            endIfSucceeded(reason);
            stopWaitingForSuccessor();
        }
    }

    /** Has no effect during a handover, in which the known leader is this node itself, after a pause. */
    public void stopWaitingForSuccessor() {
        if (!local.isHandingOver()) {
            takenOver.complete(null);
        }
    }

    /** Completes once there is a leader again, or after half an election timeout. Never fails. Thread-safe. */
    public CompletableFuture<Void> takenOver() {
        Started current = started();
        LeadershipContext context = current.context();
        CompletableFuture<Void> result = new CompletableFuture<>();
        Runnable complete = () -> context.answers().execute(() -> result.complete(null));
        context.loop()
                .execute(
                        () -> {
                            if (takenOver.isDone() && current.protocol().isTakingOver()) {
                                // The others have promised this node's ballot, and wait for it unless it passes that
                                // on.
                                takenOver = new CompletableFuture<>();
                            }
                            Duration timeout = settings.electionTimeout().dividedBy(2);
                            var _ = context.bounded(takenOver, timeout, () -> {})
                                    .thenRun(complete);
                        },
                        complete);
        return result;
    }

    /** Ends the leadership of a node that has stopped itself. */
    void failed(String reason) {
        admissions().close();
        view.happened(NodeEvent.Kind.FAILURE, reason);
        local.abort(reason);
        leaderChanged(null, reason);
        takenOver.complete(null);
    }

    void stop(String reason) {
        local.stop(reason);
        takenOver.complete(null);
    }

    boolean isAlone() {
        return members.get().size() == 1;
    }

    private Started started() {
        return Objects.requireNonNull(started, "the node is not started");
    }

    @Override
    public long pid() {
        return settings.pid();
    }

    @Override
    public @Nullable Leader knownLeader() {
        return view.leader();
    }

    @Override
    public @Nullable String invalidSuccessor(long pid) {
        List<Long> pids = members.get();
        return pids.contains(pid)
                ? null
                : "node " + pid + " is not a member: leadership can be transferred to one of " + pids;
    }

    @Override
    public void endLeadership(long successor, boolean evenIfNobodyFollows) {
        started().protocol().endLeadership(successor, evenIfNobodyFollows);
    }

    @Override
    public void release(Ballot ballot, long successor) {
        started().protocol().release(ballot, successor);
    }

    @Override
    public void extendLease() {
        started().protocol().extendLease();
    }

    @Override
    public CompletableFuture<Void> readyToRelease() {
        return CompletableFuture.allOf(namesReleased, handoverRecorded);
    }
}
