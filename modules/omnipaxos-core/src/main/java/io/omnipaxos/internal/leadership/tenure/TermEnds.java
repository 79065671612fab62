package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.leadership.work.StoppableCall;
import io.omnipaxos.internal.support.concurrent.SerialExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Ends a term at the request of its callbacks. Each request is repeated until the term has ended. Thread-safe. */
record TermEnds(LocalLeadership leadership, SerialExecutor loop) {

    private static final Duration RETRY = Duration.ofSeconds(1);

    void giveUp(Term term, Duration delay) {
        unlessEnded(
                term,
                delay,
                () -> leadership
                        .offer()
                        .thenCompose(given ->
                                given || term.hasEnded() ? CompletableFuture.completedFuture(true) : leadership.renew())
                        .thenRun(() -> giveUp(term, RETRY)));
    }

    void renewWhenIdle(Term term) {
        unlessEnded(
                term,
                StoppableCall.TICK,
                () -> (leadership.admissions().isIdle() ? leadership.renew() : CompletableFuture.completedFuture(false))
                        .thenRun(() -> renewWhenIdle(term)));
    }

    private void unlessEnded(Term term, Duration delay, Supplier<CompletableFuture<?>> request) {
        var _ = loop.later(delay, () -> {
            if (!term.hasEnded()) {
                var _ = request.get();
            }
        });
    }
}
