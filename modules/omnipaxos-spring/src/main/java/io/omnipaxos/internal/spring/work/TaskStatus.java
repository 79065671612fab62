package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.internal.spring.node.ComponentProblem.Kind;
import org.jspecify.annotations.Nullable;

/**
 * A leader task on this node.
 *
 * @param name empty for the cluster's leadership
 * @param fencingToken null unless the method is running
 * @param stuck whether it ignores its interrupt
 * @param failures how often it has ended in a row while this node was leading
 */
public record TaskStatus(
        String id,
        String name,
        State state,
        @Nullable Long fencingToken,
        boolean stuck,
        int failures,
        long totalFailures,
        @Nullable String lastFailure) {

    static final String STUCK =
            "ignores its interrupt, so it may run next to its successor, and cannot start again on this node."
                    + " Let InterruptedException end its loop, check Thread.currentThread().isInterrupted(), and give blocking I/O a timeout."
                    + " In a coroutine, rethrow CancellationException, suspend in each iteration, and wrap blocking waits in runInterruptible";

    private static final int TOLERATED_FAILURES = 2;

    public enum State {
        STANDBY,
        RUNNING,
        RESTARTING,
        STOPPING
    }

    public @Nullable ComponentProblem problem() {
        if (stuck) {
            return new ComponentProblem(Kind.STUCK_TASK, id, failures, "leader task " + id + " " + STUCK);
        }
        return failures > TOLERATED_FAILURES
                ? new ComponentProblem(
                        Kind.FAILING_TASK,
                        id,
                        failures,
                        "leader task " + id + " has ended " + failures + " times in a row while this node was leading: "
                                + lastFailure + ". The log of this node has the details")
                : null;
    }
}
