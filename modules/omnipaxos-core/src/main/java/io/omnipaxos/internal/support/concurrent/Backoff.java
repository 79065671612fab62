package io.omnipaxos.internal.support.concurrent;

import java.time.Duration;

/** A delay that doubles with each consecutive failure, up to a limit. */
public record Backoff(Duration first, Duration longest) {

    /** Enough for any limit in use, and too few for an overflow. */
    private static final int MAX_DOUBLINGS = 20;

    /** Returns the delay after this many failures, at least one. */
    public Duration after(int failures) {
        Duration doubled = first.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS));
        return doubled.compareTo(longest) < 0 ? doubled : longest;
    }
}
