package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.spring.outcome.RunFacts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the threads of a run have done so far.
 *
 * @param working whether any work continues, which it can after the run was abandoned
 * @param inCall whether a call has not returned to its scheduler yet
 * @param threadReturned whether the scheduler is done with the run's thread, including its own wrappers
 * @param interrupted whether the end of its leadership has interrupted it
 * @param result null unless the run has ended or was abandoned
 */
public record RunStatus(
        RunState state,
        boolean working,
        boolean inCall,
        boolean threadReturned,
        boolean interrupted,
        Duration elapsed,
        @Nullable Result result) {

    /**
     * The facts from which the outcome follows.
     *
     * @param admitted whether a call has got past the guard
     * @param error describes the first failure, or why a lock has skipped the run
     */
    public record Result(
            RunFacts facts, boolean admitted, @Nullable String error) {}

    public RunStatus with(Result known) {
        return new RunStatus(state, working, inCall, threadReturned, interrupted, elapsed, known);
    }
}
