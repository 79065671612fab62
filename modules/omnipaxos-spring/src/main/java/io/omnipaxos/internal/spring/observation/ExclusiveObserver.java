package io.omnipaxos.internal.spring.observation;

import io.omnipaxos.leadership.Admission;
import org.jspecify.annotations.Nullable;

/** Follows the calls of exclusive methods. */
public interface ExclusiveObserver {

    /** Observes nothing. */
    ExclusiveObserver NONE = method -> new Call() {};

    /** A call begins to wait for its lock. */
    Call start(String method);

    /** One call. It ends with {@link #notAcquired}, or with {@link #ended} after {@link #acquired}, on any thread. */
    interface Call {

        default void acquired() {}

        /** The failure is null if the lock was taken. */
        default void notAcquired(@Nullable Throwable failure) {}

        /** Makes this call the parent of what the calling thread observes. */
        default Admission.Scope openScope() {
            return () -> {};
        }

        default void ended(@Nullable Throwable failure, boolean lost) {}
    }
}
