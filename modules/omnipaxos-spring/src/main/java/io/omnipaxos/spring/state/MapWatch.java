package io.omnipaxos.spring.state;

/** The registration of a {@link MapListener}. Thread-safe. */
public interface MapWatch extends AutoCloseable {

    /**
     * Stops notifying the listener. A call that has already started may still be running. Closing again has no effect.
     */
    @Override
    void close();
}
