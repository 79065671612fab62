package io.omnipaxos.internal.operations.overview;

/** Ends a read whose parameters are invalid, or whose subject does not exist. */
final class RefusedReadException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int status;

    RefusedReadException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    Reply reply() {
        return new Reply(status, new Reply.Refusal(String.valueOf(getMessage())));
    }
}
