package io.omnipaxos.internal.protocol.cbor;

/** Bytes that are no CBOR, or not what was to be read. */
public final class CborException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int position;

    /** Without a stack trace, as anybody may send such bytes. */
    CborException(String message, int position) {
        super(message, null, false, false);
        this.position = position;
    }

    /** Where reading ended, in bytes from the beginning. */
    public int position() {
        return position;
    }
}
