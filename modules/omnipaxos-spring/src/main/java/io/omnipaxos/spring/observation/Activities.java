package io.omnipaxos.spring.observation;

import io.omnipaxos.node.Committed;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Wraps a node's appends and callbacks so that they can be observed. */
public interface Activities {

    /** An implementation that observes nothing. */
    Activities UNOBSERVED = new Activities() {};

    /** Application code, which may throw any exception. */
    @FunctionalInterface
    interface Work {
        void run() throws Throwable;
    }

    /**
     * Observes an append from the call until its result.
     *
     * @param bytes the length of the command
     * @return the result of the append
     */
    default CompletableFuture<Committed> append(int bytes, Supplier<CompletableFuture<Committed>> append) {
        return append.get();
    }

    /**
     * Observes one application callback.
     *
     * @param kind elected, revoked or changed
     * @param method a description of the callback method
     * @throws Throwable if the callback throws it
     */
    default void callback(String kind, String method, Work callback) throws Throwable {
        callback.run();
    }
}
