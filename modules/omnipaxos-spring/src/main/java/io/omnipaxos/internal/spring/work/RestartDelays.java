package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.support.concurrent.Backoff;
import java.time.Duration;

/** The delays before continuous work restarts. */
final class RestartDelays {

    static final Backoff OF_TASKS = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));
    static final Backoff OF_BEANS = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));

    /** Work that has run for this long has recovered, and its next failure counts as the first. */
    static final Duration STABLE = Duration.ofMinutes(1);

    private RestartDelays() {}
}
