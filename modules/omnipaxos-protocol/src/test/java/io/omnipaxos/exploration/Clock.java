package io.omnipaxos.exploration;

import io.omnipaxos.effect.ClockReading;

/**
 * The two clocks of a machine, as linear functions of true time. The monotonic clock stands still during a suspension.
 *
 * @param since the true time at which the clocks showed {@code monotonic} and {@code wall}, all in nanoseconds
 * @param percent the rate of both clocks
 */
record Clock(long since, long monotonic, long wall, int percent, boolean suspended) {

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** No two machines have the same origin, so comparing their readings is an error that shows. */
    static Clock of(long pid) {
        long origin = pid * 1000 * Setup.TIMEOUT;
        return new Clock(0, origin, 7 * origin, 100, false);
    }

    ClockReading read(long now) {
        return new ClockReading(monotonicAt(now), wallAt(now) / NANOS_PER_MILLI);
    }

    /** Returns the first true time at which the running monotonic clock shows at least the given value. */
    long whenItShows(long nanos) {
        return nanos == Long.MAX_VALUE ? nanos : since - Math.floorDiv((monotonic - nanos) * 100, percent);
    }

    Clock withRate(long now, int newPercent) {
        return new Clock(now, monotonicAt(now), wallAt(now), newPercent, suspended);
    }

    Clock withSuspension(long now, boolean suspendedNow) {
        return new Clock(now, monotonicAt(now), wallAt(now), percent, suspendedNow);
    }

    private long monotonicAt(long now) {
        return suspended ? monotonic : monotonic + elapsed(now);
    }

    private long wallAt(long now) {
        return wall + elapsed(now);
    }

    private long elapsed(long now) {
        return (now - since) * percent / 100;
    }
}
