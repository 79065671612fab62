package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.leadership.work.StoppableCall;
import io.omnipaxos.internal.support.concurrent.ShutdownThreads;
import io.omnipaxos.node.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * A planned end of a tenure. It stops admission, waits for running work and for the revoked callbacks, each within its timeout, and
 * only then lets the {@link Grantor} release the lease. Used on the loop.
 */
final class Handover {

    private enum State {
        /** Waits for running work, and the drain timeout has not started. */
        DRAINING_WITHOUT_TIMEOUT,
        DRAINING,
        /** The grantor was asked to release the lease. Set on the thread that ends the last wait. */
        RELEASED
    }

    private final Started started;
    private final Ballot ballot;
    private final long successor;
    private final AtomicReference<State> state = new AtomicReference<>(State.DRAINING_WITHOUT_TIMEOUT);
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private final CompletableFuture<Void> callbacksReturned = new CompletableFuture<>();

    private final CompletableFuture<Boolean> endedInTime = new CompletableFuture<>();
    private boolean late;

    Handover(Started started, Ballot ballot, long successor) {
        this.started = started;
        this.ballot = ballot;
        this.successor = successor;
    }

    /** @param firstAwaited the ballot of the earliest tenure whose work the drain waits for */
    void begin(String reason, Listeners listeners, Ballot firstAwaited) {
        LeadershipContext context = started.context();
        started.requests().handoverBegan(successor);
        context.observer().handover(successor, started.log().named(reason), endedInTime);
        context.events().accept(NodeEvent.Kind.HANDOVER, started.log().named("a handover begins: " + reason));
        started.admissions().stopFor(ballot);
        started.admissions().closeWorkOn(ShutdownThreads::waitsForShutdown);
        revoke(listeners, reason);
        var _ = started.admissions().drained(firstAwaited, ballot).thenRun(() -> drained.complete(null));
        CompletableFuture<Void> grantorReady = started.grantor().readyToRelease();
        var _ = CompletableFuture.allOf(callbacksReturned, drained, grantorReady)
                .thenRun(this::release)
                // Stops the node, which would otherwise keep a lease under which it admits no work.
                .exceptionally(failure -> {
                    started.releaseFailure().report(failure);
                    return null;
                });
    }

    private void revoke(Listeners listeners, String reason) {

        CompletableFuture<Void> revoked = listeners.revoked(started.callbacks(), reason);
        if (started.callbacks().threads().stream().anyMatch(ShutdownThreads::waitsForShutdown)) {
            started.log().callbackEndsApplication();
            revoked.complete(null);
        }
        var _ = revoked.thenRun(() -> callbacksReturned.complete(null));
        limitCallbacks(started.context().settings().revokeTimeout());
    }

    /** The revoke timeout begins again after each wait of the callbacks for running work. */
    @SuppressWarnings("ReferenceEquality")
    private void limitCallbacks(Duration remaining) {
        LeadershipContext context = started.context();
        CompletableFuture<?> awaited = started.callbacks().awaitedWork();
        boolean waits = !awaited.isDone();
        Duration step = waits || remaining.compareTo(StoppableCall.TICK) > 0 ? StoppableCall.TICK : remaining;
        context.limit(callbacksReturned.copy(), step, () -> {
            if (waits || awaited != started.callbacks().awaitedWork()) {
                limitCallbacks(context.settings().revokeTimeout());
            } else if (!step.equals(remaining)) {
                limitCallbacks(remaining.minus(step));
            } else if (callbacksReturned.complete(null)) {
                late = true;
                started.log().callbackIsLate(context);
            }
        });
    }

    /** Starts the timeout once. It ends the drain, and interrupts only this tenure's work, because this node may lead again by then. */
    void limitDrain(BooleanSupplier stillStarted, BooleanSupplier requestedByWork, Runnable afterInterrupt) {
        if (state.compareAndSet(State.DRAINING_WITHOUT_TIMEOUT, State.DRAINING)) {
            started.context().limit(drained, started.context().drainTimeout(), () -> {
                List<String> interrupted =
                        stillStarted.getAsBoolean() ? started.admissions().interruptRunning(ballot) : List.of();
                if (!interrupted.isEmpty()) {
                    late = true;
                    started.log().workIsLate(started.context(), interrupted, requestedByWork.getAsBoolean());
                }
                afterInterrupt.run();
            });
        }
    }

    private void release() {
        state.set(State.RELEASED);
        started.grantor().release(ballot, successor);
    }

    boolean isReleased() {
        return state.get() == State.RELEASED;
    }

    /** The lease has run out. The drain continues, but the requests complete, because this node no longer leads. */
    void leaseLost() {

        started.requests().answer(CompletableFuture.completedFuture(0L));
    }

    /** The tenure has ended, with or without the release. */
    void end() {
        endedInTime.complete(!late);
        started.requests().handoverEnded(started.grantor().nextLeader(successor));
    }
}
