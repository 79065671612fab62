package io.omnipaxos.spring.scheduling;

import io.omnipaxos.leadership.Leadership;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A keyed job with its settings resolved, and with the threads that it uses.
 *
 * @param timeout of each run, or zero for none
 * @param removalDelay as configured; see {@link #removalMillis}
 * @param recordsTimes false under the test kit, where only requested runs start
 * @param background starts a thread for a task that may block
 */
record KeyedDeclaration(
        String name,
        KeyedJobOptions options,
        Duration timeout,
        int maxKeys,
        Duration removalDelay,
        boolean recordsTimes,
        Supplier<? extends Collection<JobKey>> keys,
        Work work,
        KeyedLog log,
        Clock clock,
        Executor background) {

    /** What a key's job runs, and what it leaves behind. */
    interface Work {

        JobTask task(String key, Schedule schedule, Leadership leadership);

        /** How many keys run at the same time, which can be fewer than the options say. */
        int concurrency();

        /** Deletes what the runs of a removed key have stored outside the log. May block, and returns false if it fails. */
        boolean forget(String key);
    }

    List<JobKey> supply() {
        Collection<JobKey> listed = keys.get();
        if (listed == null) {
            throw new IllegalStateException("The key supplier returned null. Return an empty list for no keys");
        }
        return new ArrayList<>(listed);
    }

    KeyLimit limit() {
        return new KeyLimit(maxKeys, Runtime.getRuntime().maxMemory());
    }

    /** For how long no node must have wanted a key before its record is removed. */
    long removalMillis() {
        return Math.max(
                removalDelay.toMillis(), 4 * options.getRefreshInterval().toMillis());
    }

    /** Up to this age, a list cannot have a key whose record was removed after the list began. */
    long freshMillis() {
        return removalMillis() / 2;
    }

    boolean isFresh(KeyList list, long now) {
        return Math.abs(now - list.began()) < freshMillis();
    }
}
