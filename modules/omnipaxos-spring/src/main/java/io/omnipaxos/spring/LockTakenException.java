package io.omnipaxos.spring;

/** An {@link Exclusive} method did not run, because another caller has its lock, or the method of a job, because it is still running. */
public class LockTakenException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String key;

    public LockTakenException(String key, String message) {
        super(message);
        this.key = key;
    }

    /** Returns the key of the lock. */
    public String key() {
        return key;
    }
}
