package io.omnipaxos.faults.adoption;

import io.omnipaxos.faults.application.ShedLockSetup;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/** The work of {@link ShedLockApplication}. Durations and times are in milliseconds. */
public enum LockedJob {
    /** Ends so soon that a slower replica finds the lock free again. */
    SHORT("short", 4_000, 0, 20),
    /** The same with {@code lockAtLeastFor}. */
    AT_LEAST("at-least", 4_000, 0, 20),
    LONG("long", 12_000, 0, 6_000),
    /** Its period is the delay. */
    FIXED_DELAY("fixed-delay", 4_000, 0, 20),
    /** Shares its lock, its schedule and one thread with the next job. */
    SHARED_A("shared", 4_000, 0, 400),
    SHARED_B("shared", 4_000, 0, 400),
    /** The scheduled runs of a method that the application also calls. */
    CALLED("called", 4_000, 0, 400),
    /** The calls of that method, which all replicas make between its scheduled runs. */
    DIRECT_CALL("called", 4_000, 2_000, 400);

    public static final long LOCK_AT_MOST =
            Duration.parse(ShedLockSetup.LOCK_AT_MOST).toMillis();

    /** A timer can fire slightly early. */
    static final long TOLERANCE = 50;

    final String lock;
    final long period;
    final long offset;
    final long duration;

    LockedJob(String lock, long period, long offset, long duration) {
        this.lock = lock;
        this.period = period;
        this.offset = offset;
        this.duration = duration;
    }

    /** Returns the latest time that is due at an instant. */
    public long timeAt(long instant) {
        return Math.floorDiv(instant + TOLERANCE - offset, period) * period + offset;
    }

    /** Returns the first time after an instant. */
    public long timeAfter(long instant) {
        return timeAt(instant) + period;
    }

    boolean sharesLock() {
        return Stream.of(values()).anyMatch(other -> other != this && other.lock.equals(lock));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
