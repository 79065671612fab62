package io.omnipaxos.internal.spring.timers;

import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Instant;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs jobs without a timer or a record, for the test kit. Loaded from {@code spring.factories} with a bean factory. */
public interface JobRunner {

    /** Returns the names of the jobs of all bean definitions, and of the keyed jobs. */
    SortedSet<String> names();

    /**
     * Runs a job on this thread, and waits until its work has ended.
     *
     * @param scope a fenced job commits once for each time within this scope
     * @param result converts the outcome and the failure
     */
    <T> T run(String job, Instant scheduledTime, String scope, BiFunction<Outcome, @Nullable Throwable, T> result)
            throws InterruptedException;

    /** As {@link #run(String, Instant, String, BiFunction)}, for one key of a keyed job. */
    <T> T run(
            String job,
            String key,
            Instant scheduledTime,
            String scope,
            BiFunction<Outcome, @Nullable Throwable, T> result)
            throws InterruptedException;

    /** Calls the supplier of a keyed job on this thread, and returns its valid keys. */
    SortedSet<String> keys(String job);

    /** Calls the supplier of a keyed job on this thread, and returns its invalid keys with their errors. */
    SortedMap<String, String> invalidKeys(String job);
}
