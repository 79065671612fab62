package io.omnipaxos.spring;

/** A lock was lost while its work was running, so another holder may have run at the same time. */
public class LockLostException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String key;

    public LockLostException(String key, String message) {
        super(message);
        this.key = key;
    }

    /** Returns the key of the lock. */
    public String key() {
        return key;
    }
}
