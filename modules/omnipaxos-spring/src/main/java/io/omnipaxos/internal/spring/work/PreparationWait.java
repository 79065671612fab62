package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.tenure.CallbackQueue;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.internal.support.concurrent.RequestThreads;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;

/** A call that waits for the elected callbacks. It is refused if one of them fails or is overdue, or if the leadership ends. */
public final class PreparationWait extends CallWait {

    /** A leader that is cut off may never learn that its leadership has ended. */
    private static final long MAX_SUSPENDED_POLLS = TimeUnit.SECONDS.toNanos(10) / POLL_NANOS;

    private static final boolean WEB_PRESENT = ClassUtils.isPresent(
            "org.springframework.web.context.request.RequestContextHolder", PreparationWait.class.getClassLoader());

    private final Preparations preparations;
    private final WorkGate gate;
    private final LeadershipView leadership;
    private final AdmittedWork work;
    private final BooleanSupplier isPartOfCallback;

    /** Whether the call is part of work that began earlier. */
    private final boolean running;

    /** The opening that does not apply to this call. Any later one does, because the next drain waits for the call. */
    private final @Nullable Object outdated;

    /** Whether the callbacks have waited for earlier work, so that they must not wait for this call. */
    private boolean yields;

    private boolean keepsOthersWaiting;
    private long suspendedPolls;

    /** Must be created on the caller's thread. */
    public PreparationWait(Preparations preparations, WorkGate gate, Leadership leadership, AdmittedWork work) {
        this.preparations = preparations;
        this.gate = gate;
        this.leadership = LeadershipView.of(leadership);
        this.work = work;
        this.outdated = gate.opening();
        this.isPartOfCallback = Preparations.isPartOfCallback(gate);
        this.running = leadership.findFencingToken().equals(OptionalLong.of(work.fencingToken()));
    }

    @Override
    public void await() {
        RequestThreads.Request sharedWithPeers = RequestThreads.current();
        boolean request = WEB_PRESENT && RequestContextHolder.getRequestAttributes() != null;
        keepsOthersWaiting = CallbackQueue.current() != null
                || (sharedWithPeers != null && sharedWithPeers.isOnReservedThread())
                || (request && !preparations.beginRequestWait());
        try {
            super.await();
        } finally {
            if (request && !keepsOthersWaiting) {
                preparations.endRequestWait();
            }
        }
    }

    @Override
    protected boolean isOver(boolean canWait) {
        long token = work.fencingToken();
        // Before the gate is read, which opens when the last callback returns.
        boolean mayWait = canWait && !keepsOthersWaiting && mayOpen(token);
        work.setWaiting(false);
        boolean open = running
                ? !gate.isClosed(token, true)
                : leadership.leaseState(token) == LeaseState.HELD
                        && !gate.isClosed(token, !yields && !Objects.equals(gate.opening(), outdated));
        if (open || isPartOfCallback.getAsBoolean()) {
            return true;
        }
        if (!mayWait) {
            throw new NotLeaderException("the @OnLeaderElected methods of this node have not returned", null);
        }
        yields |= gate.isDelayed();
        work.setWaiting(yields);
        return false;
    }

    private boolean mayOpen(long token) {
        return switch (leadership.leaseState(token)) {
            case HELD -> !(yields && leadership.isDraining()) && gate.willOpen(work.owner(), token);
            case SUSPENDED -> ++suspendedPolls < MAX_SUSPENDED_POLLS && !ClusterWaits.mustAbort();
            case ENDED -> false;
        };
    }
}
