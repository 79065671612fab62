package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.support.concurrent.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Decides when a node next tries to open its incoming stream of one lane. Times are in nanoseconds. Not thread-safe. */
final class StreamRetries {

    /**  The handshakes of new streams must not compete with those of the lanes, which come first. */
    private static final Backoff DELAYS = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(64));

    /** Longer than a stream lasts whose counterparts are missing. */
    private static final long USEFUL_AGE = TimeUnit.MINUTES.toNanos(1);

    private static final long LEAST_INTERVAL = PeerStreams.KEEP_ALIVE.toNanos();

    private int failures;
    private long dueAt;
    private long triedAt;

    /** Creates the retries for a start of the peer. The first attempt is due at once. */
    StreamRetries(long now) {
        this.dueAt = now;
        this.triedAt = now - LEAST_INTERVAL;
    }

    /** Returns whether an attempt is due, and then counts it as made. */
    boolean begin(long now) {
        boolean due = now - dueAt >= 0;
        triedAt = due ? now : triedAt;
        return due;
    }

    /** An attempt has failed, or its stream has ended. */
    void ended(long startedAt, long now) {
        failures = now - startedAt > USEFUL_AGE ? 0 : failures;
        dueAt = now + DELAYS.after(++failures).toNanos();
    }

    /** The peer has opened a stream. That ends soon without the other three, so four that each wait for their own turn may never meet. */
    void hasten() {
        long soon = triedAt + LEAST_INTERVAL;
        dueAt = soon - dueAt < 0 ? soon : dueAt;
    }
}
