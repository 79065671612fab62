package io.omnipaxos.spring.test;

import java.util.List;

/**
 * Thrown when callbacks or event listeners fail after a test has changed the leadership. The remaining ones are still
 * called, as in production, where such a failure is only logged. The first failure is the cause, and the others are
 * suppressed exceptions.
 */
public final class CallbackError extends AssertionError {

    private static final long serialVersionUID = 1L;

    /** One failure. */
    record Failure(String what, Throwable thrown) {

        String words() {
            return what + " failed: " + thrown;
        }
    }

    CallbackError(List<Failure> failures) {
        super(
                String.join("; ", failures.stream().map(Failure::words).toList()),
                failures.getFirst().thrown());
        failures.stream().skip(1).forEach(other -> addSuppressed(other.thrown()));
    }
}
