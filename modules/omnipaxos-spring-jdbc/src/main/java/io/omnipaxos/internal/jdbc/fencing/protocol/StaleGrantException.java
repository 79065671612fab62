package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.leadership.admission.Nesting;
import io.omnipaxos.spring.StaleTokenException;

/** A refused fenced transaction. It has a message of its own, because the row may be gone or show no higher token. */
public final class StaleGrantException extends StaleTokenException {

    private static final long serialVersionUID = 1L;

    private final String message;

    private StaleGrantException(String resource, long token, long newestToken, String message) {
        super(resource, token, newestToken);
        this.message = message;
    }

    static StaleGrantException superseded(Resource resource, long token, long newestToken) {
        return lost(resource, token, newestToken, "the fencing table has token " + newestToken);
    }

    public static StaleGrantException ended(Resource resource, long token) {
        return lost(resource, token, token, "its leadership or lock has ended");
    }

    static StaleGrantException stopped(Resource job, long token) {
        return refused(job, token, token, "its run has timed out or was cancelled");
    }

    private static StaleGrantException lost(Resource resource, long token, long newestToken, String reason) {
        StaleGrantException refused = refused(resource, token, newestToken, reason);
        return resource.kind() == Resource.Kind.LOCK ? refused.withAdvice(Nesting.ADVICE_FOR_LATE_TASKS) : refused;
    }

    private static StaleGrantException refused(Resource resource, long token, long newestToken, String reason) {
        return new StaleGrantException(
                resource.toString(),
                token,
                newestToken,
                "A transaction of '" + resource + "' with fencing token " + token + " was refused, because " + reason
                        + ". It has written nothing");
    }

    public StaleGrantException withAdvice(String advice) {
        return new StaleGrantException(resource(), token(), newestToken(), message + ". " + advice);
    }

    @Override
    public String getMessage() {
        return message;
    }
}
