package io.omnipaxos.internal.tenure;

import io.omnipaxos.leadership.Leadership;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a lease on the library's own behalf. If the application sees even a brief lapse, it is revoked and elected again, because its
 * work may have ended for good. Meters and timers check again by themselves, so they must not have that effect.
 */
public final class QuietChecks {

    /** A leadership is usually behind decorators, which pass on only the methods of its public interface. */
    private static final ThreadLocal<@Nullable Boolean> QUIET = new ThreadLocal<>();

    private QuietChecks() {}

    public static boolean isLeader(Leadership leadership) {
        return get(leadership::isLeader);
    }

    /** Returns whether a leadership holds its lease, but admits no more work. */
    public static boolean isHandingOver(Leadership leadership) {
        return leadership.leaseRemaining().isPresent() && !isLeader(leadership);
    }

    public static <T> T get(Supplier<T> check) {
        Boolean enclosing = QUIET.get();
        QUIET.set(true);
        try {
            return check.get();
        } finally {
            QUIET.set(enclosing);
        }
    }

    /** Returns whether the calling thread checks on the library's behalf. */
    public static boolean isQuiet() {
        return QUIET.get() != null;
    }
}
