package io.omnipaxos.spring.observation;

import io.micrometer.observation.Observation;

/** The observation context of a callback. Its error is the exception that the callback threw. */
public final class CallbackContext extends Observation.Context {

    private final String kind;
    private final String method;
    private volatile boolean returned;

    /**
     * For the library only.
     *
     * @hidden
     */
    public CallbackContext(String kind, String method) {
        this.kind = kind;
        this.method = method;
    }

    /** Returns the kind of callback: elected, revoked or changed. */
    public String kind() {
        return kind;
    }

    /** Returns the class and name of the callback method. */
    public String method() {
        return method;
    }

    /** Whether it has returned without an error. */
    public boolean hasReturned() {
        return returned;
    }

    /**
     * For the library only.
     *
     * @hidden
     */
    public void returned() {
        returned = true;
    }
}
