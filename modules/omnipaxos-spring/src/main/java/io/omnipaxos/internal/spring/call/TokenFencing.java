package io.omnipaxos.internal.spring.call;

import io.omnipaxos.leadership.Admission;
import java.util.function.Supplier;

/** Fences the work of an admission or lock that any threads bind, from its beginning until {@link #end}. Thread-safe. */
public interface TokenFencing {

    /** For work that is not fenced. */
    TokenFencing NONE = () -> () -> {};

    /** Fences the calling thread's current transactions, and its work within the scope. */
    Admission.Scope bind();

    /** As {@link #bind()}, together with the scope of the token, which the result closes too. */
    default Admission.Scope bind(Supplier<Admission.Scope> token) {
        Admission.Scope fenced = bind();
        Admission.Scope own = token.get();
        return () -> {
            own.close();
            fenced.close();
        };
    }

    /** Throws unless the lease is held now. Does not wait for a suspended one. */
    default void requireLease() {}

    /**
     * Precedes the release of the admission or lock.
     *
     * @param mayBlock false to leave the rows of a lock to a later clean-up
     */
    default void end(boolean mayBlock) {}
}
