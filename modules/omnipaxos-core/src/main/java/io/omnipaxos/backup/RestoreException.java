package io.omnipaxos.backup;

/** A restore or quorum recovery was refused before it changed the storage. */
public final class RestoreException extends RuntimeException {

    private final String description;
    private final String action;

    /** Creates an exception from two sentences: what is wrong, and what the operator can do. */
    public RestoreException(String description, String action) {
        super(description + " " + action);
        this.description = description;
        this.action = action;
    }

    /** Returns what is wrong. */
    public String description() {
        return description;
    }

    /** Returns what the operator can do. */
    public String action() {
        return action;
    }
}
