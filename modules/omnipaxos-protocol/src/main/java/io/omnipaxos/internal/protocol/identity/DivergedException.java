package io.omnipaxos.internal.protocol.identity;

/** This node has applied something else than most members. It must stop, and its storage must not be used again. */
public final class DivergedException extends IllegalStateException {

    private static final long serialVersionUID = 1;

    public DivergedException(String message) {
        super(message);
    }
}
