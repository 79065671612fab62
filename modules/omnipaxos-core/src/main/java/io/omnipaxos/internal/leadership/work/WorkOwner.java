package io.omnipaxos.internal.leadership.work;

import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The leadership that has admitted a piece of work. Work reaches it through {@link AdmittedWork#owner}, which also works behind a decorator
 * and after a restart of the node. The defaults describe a leadership without handovers and callbacks. Thread-safe.
 */
public interface WorkOwner {

    WorkOwner NONE = token -> CompletableFuture.completedFuture(false);

    /**
     * Drains the work of a token, and continues with a higher one by a handover to the same node. Does nothing if the token has already
     * ended. Jobs use it to fence a hung run, and to take a job from another leadership whose token was higher.
     *
     * @return completes with true when the token has ended, or with false if no handover is possible now
     */
    CompletableFuture<Boolean> renew(long token);

    /** Called once for each {@code Admissions}. Returns the key under which threads bind its work. */
    default WorkContext.Key<AdmittedWork> workKey() {
        return new WorkContext.Key<>();
    }

    /** Returns whether the current {@code Admissions} has awaited work. Overridden by an owner that replaces its admissions. */
    default boolean hasLaterWork() {
        return false;
    }

    /** Called on the thread of work that {@linkplain AdmittedWork#needsExtendedLease needs an extended lease} from this moment. */
    default void extendLease() {}

    /** Returns the configured time for which a handover waits for running work. */
    default Duration drainTimeout() {
        return Duration.ZERO;
    }

    /** As {@link #drainTimeout}, but longer during a shutdown. */
    default Duration handoverTimeout() {
        return Duration.ZERO;
    }

    /** Returns whether a job must not start a run now, because a handover waits for a moment without its runs. */
    default boolean holdsBack(Object job) {
        return false;
    }

    /** Returns the progress of the callbacks. Those of an election are due from the moment at which its token admits work. */
    default CallbackProgress callbackProgress(long token) {
        return CallbackProgress.IDLE;
    }
}
