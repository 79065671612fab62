package io.omnipaxos.internal.spring.guard.leaderonly;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.internal.spring.call.FencedLeadership;
import io.omnipaxos.internal.spring.call.Suspensions;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyRefusals.Reason;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyRefusals.Refusal;
import io.omnipaxos.internal.spring.names.LeadershipResolver;
import io.omnipaxos.internal.spring.names.NamedWork;
import io.omnipaxos.internal.spring.node.BeanLeadership;
import io.omnipaxos.internal.spring.work.CallWait;
import io.omnipaxos.internal.spring.work.PreparationWait;
import io.omnipaxos.internal.spring.work.Preparations;
import io.omnipaxos.internal.spring.work.WorkGate;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Admits leader-only calls. A call may wait for a suspension to end, for the first election, and for elected callbacks. Thread-safe. */
final class LeaderOnlyEntry {

    private final LeadershipResolver leaderships;
    private final Supplier<Preparations> preparations;

    /** The scheduled methods of which a call is waiting for the first leader. */
    private final Set<BeanMethod> waiting = ConcurrentHashMap.newKeySet();

    LeaderOnlyEntry(LeadershipResolver leaderships, Supplier<Preparations> preparations) {
        this.leaderships = leaderships;
        this.preparations = preparations;
    }

    Admission admit(LeaderOnlyCall call, Leadership current) throws Refusal {
        int abortedWaits = ClusterWaits.aborted();
        try {
            return Objects.requireNonNull(
                    requestAdmission(call, current),
                    "the Leadership bean returned null instead of an admission, as a mock does; use"
                            + " @AutoConfigureTestLeadership of the test kit instead");
        } catch (NotLeaderException refused) {
            if (ClusterWaits.aborted() > abortedWaits) {
                throw new Refusal(Reason.ABORTED_WAIT, ClusterWaits.REASON);
            }
            boolean stale = LeadershipView.of(current).admitsWork()
                    && current.findFencingToken().isPresent();
            throw new Refusal(stale ? Reason.EARLIER_TOKEN : Reason.NOT_LEADER, refused);
        }
    }

    /** A timer, runner or listener waits for the first election, because all nodes would otherwise skip that call. */
    private Admission requestAdmission(LeaderOnlyCall call, Leadership current) {
        if (call.isBlocking()) {
            // A call from running work is part of that work, which continues after a suspension.
            current.findFencingToken().ifPresent(token -> Suspensions.await(() -> current.leaseState(token)));
        }
        try {
            // A timer or a listener is called again after a refusal, but another caller's loop may end on it.
            return call.method().begunByNode()
                    ? LeadershipView.of(current).admitWork()
                    : FencedLeadership.admitForGuard(current);
        } catch (NotLeaderException refused) {
            if (leaderships.cluster().get() instanceof BeanLeadership ofNode
                    && call.method().begunByNode()
                    && awaitFirstLeader(call, () -> ofNode.awaitFirstHolder(call.name(), current))
                    && LeadershipView.of(current).admitsWork()) {
                return FencedLeadership.admitForGuard(current);
            }
            throw refused;
        }
    }

    /** Returns false at once where a timed call waits already: on virtual threads a fast schedule would run all of them at once. */
    private boolean awaitFirstLeader(LeaderOnlyCall call, Runnable wait) {
        if (!call.method().scheduled()) {
            wait.run();
            return true;
        }
        BeanMethod timed = call.beanMethod();
        if (!waiting.add(timed)) {
            return false;
        }
        try {
            wait.run();
            return true;
        } finally {
            waiting.remove(timed);
        }
    }

    /** Work of an earlier tenure must not obtain the current token by calling another method. */
    boolean isWorkOfEarlierLeadership(Leadership current, Admission admission) {
        OptionalLong surrounding = current.findFencingToken();
        if (surrounding.isEmpty() || surrounding.getAsLong() == admission.fencingToken()) {
            return false;
        }
        // In named work, the Leadership bean reports the token of that name.
        return NamedWork.innermost(leaderships.named().get())
                .filter(name -> !name.equals(current) && name.findFencingToken().equals(surrounding))
                .isEmpty();
    }

    /** Blocks while elected callbacks, or earlier calls of a job's method, delay the call. */
    void await(LeaderOnlyCall call, Admission admission, @Nullable CallWait turn) throws Refusal {
        PreparationWait wait = preparationWait(call, admission);
        try {
            if (wait != null) {
                wait.await();
            }
            if (turn != null) {
                turn.await();
            }
        } catch (NotLeaderException refused) {
            boolean aborted = Thread.currentThread().isInterrupted()
                    && LeadershipView.of(leaderships.get(call.name())).admitsWork();
            throw new Refusal(aborted ? Reason.ABORTED_WAIT : Reason.NOT_LEADER, refused);
        }
    }

    /** Completes when the elected callbacks no longer delay a reactive or suspending call. */
    CompletableFuture<?> afterCallbacks(LeaderOnlyCall call, Admission admission) {
        PreparationWait wait = preparationWait(call, admission);
        return wait == null ? CompletableFuture.completedFuture(true) : wait.awaitAsync();
    }

    /** Returns null if the call need not wait. */
    private @Nullable PreparationWait preparationWait(LeaderOnlyCall call, Admission admission) {
        WorkGate gate = preparations.get().get(call.name());
        AdmittedWork work = gate.isClosed(admission.fencingToken(), false) ? AdmittedWork.of(admission) : null;
        // A leadership that the application implements has no callbacks.
        return work == null || work.owner().equals(WorkOwner.NONE)
                ? null
                : new PreparationWait(preparations.get(), gate, leaderships.get(call.name()), work);
    }
}
