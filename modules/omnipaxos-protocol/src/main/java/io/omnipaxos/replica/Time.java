package io.omnipaxos.replica;

import io.omnipaxos.effect.ClockReading;

/** The time of the present input, and the ticks so far. */
final class Time {

    private final long longestGapNanos;
    private ClockReading now;
    private long ticks;
    private long tickedAtNanos;
    private long wentOnAtNanos;

    /** @param longestGapNanos between two ticks, unless the process stood still */
    Time(ClockReading startedAt, long longestGapNanos) {
        this.longestGapNanos = longestGapNanos;
        this.now = startedAt;
        this.tickedAtNanos = startedAt.nanos();
        this.wentOnAtNanos = startedAt.nanos() - longestGapNanos;
    }

    ClockReading now() {
        return now;
    }

    long ticks() {
        return ticks;
    }

    /** Inputs may come out of order; one that is older by the monotonic clock may still show a suspension. */
    void advanceTo(ClockReading at) {
        if (at.nanos() > now.nanos()) {
            now = at;
        } else if (at.wallMillis() > now.wallMillis()) {
            now = new ClockReading(now.nanos(), at.wallMillis());
        }
    }

    void countTick() {
        ticks++;
        if (now.nanos() - tickedAtNanos > longestGapNanos) {
            wentOnAtNanos = now.nanos();
        }
        tickedAtNanos = now.nanos();
    }

    /** Whether the process stood still just before, so that what it is told now may be long over. */
    boolean hasJustGoneOn() {
        return now.nanos() - tickedAtNanos > longestGapNanos || now.nanos() - wentOnAtNanos < longestGapNanos;
    }
}
