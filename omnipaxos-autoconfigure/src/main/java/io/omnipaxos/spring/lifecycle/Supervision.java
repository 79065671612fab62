package io.omnipaxos.spring.lifecycle;

import io.omnipaxos.internal.node.ComponentProblem;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one member running during a leadership. A member that fails is restarted with a growing delay, and one that was stopped
 * deliberately is only reported. Except for {@link #problem}, used by one thread at a time.
 */
final class Supervision {

    private static final Logger LOGGER = LoggerFactory.getLogger(LifecycleGroup.class);

    private static final Duration FIRST_DELAY = Duration.ofSeconds(2);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

    /** A member that has run for this long has recovered from its earlier failures. */
    private static final Duration STABLE = Duration.ofMinutes(1);

    private final Member member;
    private final Runnable stop;

    private State state = State.NEW;
    private long sinceNanos;
    private int failures;
    private volatile @Nullable ComponentProblem problem;

    private enum State {
        NEW,
        RUNNING,
        STOPPED,
        START_FAILED,
        FAILED
    }

    /** @param stop stops the member within a time limit */
    Supervision(Member member, Runnable stop) {
        this.member = member;
        this.stop = stop;
    }

    Member member() {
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

    /** Starts the member or checks it. */
    void check(long nowNanos) {
        if (state == State.NEW) {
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
        } else if (running && nowNanos - sinceNanos >= STABLE.toNanos()) {
            failures = 0;
        } else if (!running && state != State.STOPPED) {
            changeTo(State.STOPPED, nowNanos);
            LOGGER.warn(
                    "Not restarting {}, which was stopped. It runs on no node until it is started or the leader changes",
                    member.description());
        }
    }

    private void restartIfDue(long nowNanos) {
        if (nowNanos - sinceNanos >= delay().toNanos()) {
            if (state == State.FAILED) {
                // A part of it may still be running.
                stop.run();
            }
            start(nowNanos);
        }
    }

    private void start(long nowNanos) {
        try {
            member.start().run();
            changeTo(State.RUNNING, nowNanos);
        } catch (RuntimeException | Error failure) {
            fail(State.START_FAILED, nowNanos);
            LOGGER.error("Failed to start {}; retrying in {} s", member.description(), delay().toSeconds(), failure);
        }
    }

    private void fail(State next, long nowNanos) {
        failures++;
        changeTo(next, nowNanos);
    }

    private Duration delay() {
        Duration doubled = FIRST_DELAY.multipliedBy(1L << Math.min(failures - 1, 8));
        return doubled.compareTo(LONGEST_DELAY) < 0 ? doubled : LONGEST_DELAY;
    }

    private void changeTo(State next, long nowNanos) {
        state = next;
        sinceNanos = nowNanos;
        problem = switch (next) {
            case NEW, RUNNING -> null;
            case STOPPED -> new ComponentProblem(member.description(), 0);
            case START_FAILED, FAILED -> new ComponentProblem(member.description(), failures);
        };
    }
}
