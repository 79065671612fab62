package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.engine.JobPolicy;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.runtime.JobWork;
import io.omnipaxos.internal.jobs.runtime.Launcher;
import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import io.omnipaxos.leadership.Leadership;
import java.time.Clock;
import java.time.Duration;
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
public record KeyedDeclaration(
        String name,
        KeyedOptions options,
        Duration timeout,
        KeyLimit limit,
        Duration removalDelay,
        boolean recordsTimes,
        Supplier<List<ListedKey>> keys,
        Work work,
        KeyedLog log,
        Clock clock,
        Executor background) {

    /** What a key's job runs, and what it leaves behind. */
    public interface Work {

        JobWork of(String key, Schedule schedule, Leadership leadership);

        Launcher launcher();

        /** Deletes what the runs of a removed key have stored outside the log. May block, and returns false if it fails. */
        boolean forget(String key);
    }

    JobPolicy policy(Duration gracePeriod) {
        return new JobPolicy(
                true,
                options.catchUp(),
                options.rerunInterrupted(),
                options.retries(),
                timeout,
                options.waitForUnfinished(),
                false,
                null,
                gracePeriod.toMillis(),
                freshMillis(),
                SpringTimes.PARSER);
    }

    /** For how long no node must have wanted a key before its record is removed. */
    long removalMillis() {
        return Math.max(removalDelay.toMillis(), 4 * options.refreshInterval().toMillis());
    }

    /** Up to this age, a list cannot have a key whose record was removed after the list began. */
    long freshMillis() {
        return removalMillis() / 2;
    }

    boolean isFresh(KeyList list, long now) {
        return Math.abs(now - list.began()) < freshMillis();
    }
}
