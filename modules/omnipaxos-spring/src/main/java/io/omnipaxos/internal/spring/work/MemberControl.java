package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.work.StoppableCall;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.internal.support.concurrent.ThreadStack;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives one thread at a time access to a member's {@link MemberRestarts}, without making a stop wait for a start. A start that outlasts
 * the leadership is interrupted after a limit, and the member stops as soon as it returns. Thread-safe.
 */
final class MemberControl {

    private static final Logger LOGGER = LoggerFactory.getLogger(MemberControl.class);

    /** How long a start may take to return before the members of lower phases stop, or after its interrupt. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final MemberRestarts restarts;
    private final Duration startLimit;

    // guarded by this
    private @Nullable Check check;
    private CompletableFuture<Void> lateStop = CompletableFuture.completedFuture(null);

    /** A call of {@link MemberRestarts#check}, which may start the member. */
    private final class Check {

        private final StoppableCall call = new StoppableCall(Thread.currentThread(), startLimit, GRACE);
        private final CompletableFuture<Void> returned = new CompletableFuture<>();
        private CompletableFuture<Void> forcedStop = CompletableFuture.completedFuture(null);
        private boolean obsolete;
        private boolean reported;
        private BooleanSupplier resumed = () -> false;
    }

    /** @param startLimit how long a start may outlast the leadership */
    MemberControl(MemberRestarts restarts, Duration startLimit) {
        this.restarts = restarts;
        this.startLimit = startLimit;
    }

    int phase() {
        return restarts.member().phase();
    }

    String startDescription() {
        return "The start of " + restarts.member().description();
    }

    /** Starts the member or checks it, unless an earlier start has not returned. */
    void check(BooleanSupplier shouldRun) {
        Check current = new Check();
        synchronized (this) {
            if (check != null || !lateStop.isDone() || !shouldRun.getAsBoolean()) {
                return;
            }
            check = current;
        }
        try {
            restarts.check(System.nanoTime());
        } catch (RuntimeException failure) {
            LOGGER.debug("Failed to check {}", restarts.member().description(), failure);
        } finally {
            current.call.end();
            finish(current);
        }
    }

    private synchronized void finish(Check current) {
        check = null;
        current.returned.complete(null);
    }

    /**
     * Stops the member. The result completes when the next phase may stop.
     *
     * @param resumed whether the same tenure has been elected again, in which case a start is not interrupted
     */
    synchronized CompletableFuture<Void> stop(BooleanSupplier resumed) {
        Check current = check;
        if (current == null) {
            // A second stop must not run next to the one that followed a late start.
            return lateStop.isDone() ? stopNow() : lateStop;
        }
        if (!current.obsolete) {
            current.obsolete = true;
            lateStop =
                    current.returned.thenCompose(returned -> current.forcedStop).thenCompose(stopped -> stopNow());
            unlessReturned(current, GRACE, () -> report(current));
            watch(current);
        }
        current.resumed = resumed;
        CompletableFuture<Void> awaited = lateStop.copy();
        unlessReturned(current, current.reported ? Duration.ZERO : GRACE, () -> awaited.complete(null));
        return awaited;
    }

    private CompletableFuture<Void> stopNow() {
        restarts.reset();
        return restarts.stop();
    }

    /** Returns whether a start has outlasted its leadership, and the member has not stopped yet. */
    synchronized boolean isStoppingLate() {
        return !lateStop.isDone() && !(check != null && check.call.waitsForShutdown());
    }

    private void unlessReturned(Check current, Duration delay, Runnable action) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> {
                    synchronized (this) {
                        if (current.equals(check)) {
                            action.run();
                        }
                    }
                });
    }

    private void report(Check current) {
        current.reported = true;
        LOGGER.warn(
                "{} has not returned, although the leadership has ended. The other components stop now. It is interrupted"
                        + " after {} s unless the leadership resumes, and stopped when it returns",
                startDescription(),
                startLimit.toSeconds(),
                new ThreadStack(current.call.thread()));
    }

    private void watch(Check current) {
        unlessReturned(current, StoppableCall.TICK, () -> {
            watch(current);
            if (current.resumed.getAsBoolean()) {
                current.call.reprieve();
            } else {
                current.call.tick();
                // A loop in start() may end only when stop() clears its flag.
                current.call.stop(() -> true, () -> current.forcedStop = restarts.stop());
            }
        });
    }

    synchronized @Nullable ComponentProblem problem() {
        return check != null && check.reported
                ? ComponentProblem.ofCallback(startDescription(), false)
                : restarts.problem();
    }
}
