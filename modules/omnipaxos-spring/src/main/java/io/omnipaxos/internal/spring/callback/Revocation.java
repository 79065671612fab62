package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.work.LibraryCallbacks;
import io.omnipaxos.leadership.Tenure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The end of a term whose {@code usedByWork} callbacks and event may still wait for running work.
 *
 * @param callbacks those that were registered at that moment
 * @param drained completes when the work has ended, or when the revocation is cancelled
 * @param finished completes when the remaining callbacks are called
 */
record Revocation(
        Tenure tenure, List<Callback> callbacks, CompletableFuture<?> drained, CompletableFuture<Void> finished) {

    /** Cancels the rest, and returns true, if the token resumes under its work and no callback has stopped anything. */
    boolean cancelFor(Tenure begun) {
        return tenure.equals(begun)
                && callbacks.stream()
                        .noneMatch(
                                each -> each.kind() == CallbackKind.REVOKED && each.affectsWork() && !each.usedByWork())
                && drained.complete(null);
    }

    /** Whether an elected callback is skipped after the cancellation. A lifecycle bean that is running does not start again. */
    @SuppressWarnings("ReferenceEquality")
    boolean skips(Callback elected) {
        return !(elected.receiver() instanceof LibraryCallbacks)
                && callbacks.stream().anyMatch(each -> each == elected)
                && ofBean(elected).anyMatch(Callback::affectsWork);
    }

    /** Whether a skipped callback may have started a thread that has ended with the lease. One that is used by work has not. */
    boolean owesElection() {
        return callbacks.stream()
                .anyMatch(each -> each.excludesWork() && ofBean(each).noneMatch(Callback::usedByWork));
    }

    private Stream<Callback> ofBean(Callback callback) {
        return callbacks.stream().filter(each -> each.isOf(callback.receiver()));
    }
}
