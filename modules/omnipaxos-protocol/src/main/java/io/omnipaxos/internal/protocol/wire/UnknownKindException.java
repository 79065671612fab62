package io.omnipaxos.internal.protocol.wire;

/** A message, or an entry in it, of a kind that this release does not know. */
public final class UnknownKindException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    UnknownKindException(String kind) {
        super("there is no kind '" + kind + "' here", null, false, false);
    }
}
