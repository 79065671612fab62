package io.omnipaxos.storage;

/** Thrown at startup when stored entries do not fit into the maximum message size, so peers could never receive them. */
public final class EntriesTooLargeException extends StorageException {

    private static final long serialVersionUID = 1L;

    public EntriesTooLargeException(String message) {
        super(message);
    }
}
