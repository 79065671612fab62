package io.omnipaxos.leadership;

/** Permission for one piece of leader-only work. */
public interface Admission extends AutoCloseable {

    /** Returns the fencing token, which is positive. A resource that has seen a higher token must reject this one. */
    long fencingToken();

    /**
     * Binds this admission to the calling thread until that thread closes the scope, so that
     * {@link Leadership#fencingToken()} returns its token.
     */
    Scope bind();

    /**
     * Sets the action that cancels work without a thread. It runs once, when a thread would be interrupted: after the drain
     * timeout, or when the lease is lost if so configured. If that has already happened, it runs immediately.
     *
     * @param cancellation called on a thread of the node; must not block
     */
    default void onInterrupt(Runnable cancellation) {}

    /** Marks the work as finished. Any thread may call this method, and further calls have no effect. */
    @Override
    void close();

    /** The period during which an admission is bound to a thread. */
    interface Scope extends AutoCloseable {
        @Override
        void close();
    }
}
