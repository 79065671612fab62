package io.omnipaxos.internal.timers;

import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Instant;
import java.util.SortedSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs jobs without a timer or a record, for the test kit. Loaded from {@code spring.factories} with a bean factory. */
public interface JobRunner {

    /** Returns the names of the jobs of all bean definitions. */
    SortedSet<String> names();

    /**
     * Runs a job on this thread, and waits until its work has ended.
     *
     * @param scope a fenced job commits once for each time within this scope
     * @param result converts the outcome and the failure
     */
    <T> T run(String job, Instant scheduledTime, String scope, BiFunction<Outcome, @Nullable Throwable, T> result)
            throws InterruptedException;
}
