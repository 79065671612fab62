package io.omnipaxos.internal.lifecycle;

import java.time.Duration;

/** The delay before continuous work restarts, which doubles with each consecutive failure. */
record Backoff(Duration first, Duration longest) {

    static final Backoff OF_TASKS = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));
    static final Backoff OF_BEANS = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));

    /** Work that has run for this long has recovered, and its next failure counts as the first. */
    static final Duration STABLE = Duration.ofMinutes(1);

    Duration after(int failures) {
        Duration doubled = first.multipliedBy(1L << Math.min(failures - 1, 8));
        return doubled.compareTo(longest) < 0 ? doubled : longest;
    }
}
