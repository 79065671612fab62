package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one member running during a leadership. A member that fails is restarted with a growing delay, and one that was stopped
 * deliberately is only reported. A member never starts before its last stop has finished. Except for {@link #problem} and {@link #stop}, used by one thread at a time.
 */
final class MemberRestarts {

    private static final Logger LOGGER = LoggerFactory.getLogger(MemberRestarts.class);

    private final GroupMember member;
    private final Executor executor;
    private final Duration stopTimeout;

    /** The stops that may not have finished, regardless of the timeout. */
    private final List<CompletableFuture<Void>> stops = new CopyOnWriteArrayList<>();

    private State state = State.NEW;

    /** When the state was entered, or the last failure was counted. The backoff and the recovery count from it. */
    private long sinceNanos;

    private int failures;
    private volatile @Nullable ComponentProblem problem;

    private enum State {
        NEW,
        RUNNING,
        STOPPED,
        STILL_STOPPING,
        START_FAILED,
        FAILED
    }

    MemberRestarts(GroupMember member, Executor executor, Duration stopTimeout) {
        this.member = member;
        this.executor = executor;
        this.stopTimeout = stopTimeout;
    }

    GroupMember member() {
        return member;
    }

    @Nullable
    ComponentProblem problem() {
        return problem;
    }

    /** The leadership has ended, and the next one starts the member regardless of its past. */
    void reset() {
        failures = 0;
        changeTo(State.NEW, 0);
    }

    /** Stops the member. The result completes normally, at the latest after the timeout. */
    CompletableFuture<Void> stop() {
        CompletableFuture<Void> stop = CompletableFuture.runAsync(member.stop(), executor);
        stops.removeIf(CompletableFuture::isDone);
        stops.add(stop);
        return stop.copy()
                .orTimeout(stopTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    if (failure instanceof TimeoutException) {
                        LOGGER.error(
                                "No longer waiting for {}, which has not stopped within {} s and may run next to its"
                                        + " successor. It cannot start on this node until it has stopped. Make it stop sooner,"
                                        + " and make sure that stop(Runnable) runs its callback",
                                member.description(),
                                stopTimeout.toSeconds());
                    } else {
                        LOGGER.error("Failed to stop {}; it may still be running", member.description(), failure);
                    }
                    return null;
                });
    }

    /** Starts the member or checks it. */
    void check(long nowNanos) {
        if (state == State.NEW || state == State.STILL_STOPPING) {
            start(nowNanos);
        } else if (state == State.START_FAILED) {
            restartIfDue(nowNanos);
        } else if (!member.failed().getAsBoolean()) {
            observe(member.running().getAsBoolean(), nowNanos);
        } else if (state == State.FAILED) {
            restartIfDue(nowNanos);
        } else if (state == State.STOPPED) {
            // The application has withdrawn its stop, or the failure became known late.
            start(nowNanos);
        } else {
            fail(State.FAILED, nowNanos);
            LOGGER.error(
                    "Restarting {} in {} s, because it stopped after a failure",
                    member.description(),
                    delay().toSeconds());
        }
    }

    private void observe(boolean running, long nowNanos) {
        if (running && state != State.RUNNING) {
            changeTo(State.RUNNING, nowNanos);
        } else if (running && nowNanos - sinceNanos >= RestartDelays.STABLE.toNanos()) {
            failures = 0;
        } else if (!running && state != State.STOPPED) {
            changeTo(State.STOPPED, nowNanos);
            LOGGER.warn(
                    "Not restarting {}, which was stopped. It runs on no node until it is started or the leader changes",
                    member.description());
        }
    }

    private void restartIfDue(long nowNanos) {
        if (isDue(nowNanos)) {
            if (state == State.FAILED) {
                // A part of it may still be running.
                stop().join();
            }
            start(nowNanos);
        }
    }

    private boolean isDue(long nowNanos) {
        return nowNanos - sinceNanos >= delay().toNanos();
    }

    private void start(long nowNanos) {
        if (!stops.stream().allMatch(CompletableFuture::isDone)) {
            postponeStart(nowNanos);
            return;
        }
        try {
            member.start().run();
            changeTo(State.RUNNING, nowNanos);
        } catch (RuntimeException | Error failure) {
            fail(State.START_FAILED, nowNanos);
            LOGGER.error("Failed to start {}; retrying in {} s", member.description(), delay().toSeconds(), failure);
        }
    }

    /** Counts like a start that keeps failing, so that a stop which never finishes affects health. */
    private void postponeStart(long nowNanos) {
        if (state != State.STILL_STOPPING || isDue(nowNanos)) {
            fail(State.STILL_STOPPING, nowNanos);
            LOGGER.warn("Not starting {} until its previous stop has finished", member.description());
        }
    }

    private void fail(State next, long nowNanos) {
        failures++;
        changeTo(next, nowNanos);
    }

    private Duration delay() {
        return RestartDelays.OF_BEANS.after(failures);
    }

    private void changeTo(State next, long nowNanos) {
        state = next;
        sinceNanos = nowNanos;
        problem = switch (next) {
            case NEW, RUNNING -> null;
            case STOPPED -> new ComponentProblem(member.description(), 0);
            case STILL_STOPPING, START_FAILED, FAILED -> new ComponentProblem(member.description(), failures);
        };
    }
}
