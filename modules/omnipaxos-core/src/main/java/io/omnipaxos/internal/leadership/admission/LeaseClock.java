package io.omnipaxos.internal.leadership.admission;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import org.jspecify.annotations.Nullable;

/** The clocks against which a lease is checked. Thread-safe. */
public interface LeaseClock {

    /** Reads the monotonic clock and the wall clock. */
    ClockReading now();

    /** Reads the monotonic clock only. */
    default long nanos() {
        return now().nanos();
    }

    /** Called when a lease takes effect, or with null when there is none. Must not block. */
    default void published(@Nullable Lease lease) {}
}
