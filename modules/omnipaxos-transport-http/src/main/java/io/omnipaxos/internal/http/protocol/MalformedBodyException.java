package io.omnipaxos.internal.http.protocol;

/** A body that is not what it should be. Its message is short and repeats nothing of the body. */
public class MalformedBodyException extends Exception {

    private static final long serialVersionUID = 1L;

    MalformedBodyException(String reason) {
        super(reason);
    }
}
