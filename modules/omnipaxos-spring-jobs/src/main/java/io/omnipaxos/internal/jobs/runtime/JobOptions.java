package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.JobPolicy;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.service.job.Retries;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the annotations say about a scheduled method.
 *
 * @param leadership the name of its leadership, or empty for the cluster's leader
 * @see JobPolicy
 */
public record JobOptions(
        String name,
        String leadership,
        boolean catchUp,
        boolean rerunInterrupted,
        Duration timeout,
        boolean waitForUnfinished,
        boolean lockedElsewhere,
        @Nullable ExternalLock externalLock,
        Retries retries) {

    /** Creates the options of a job without retries. */
    public JobOptions(
            String name,
            String leadership,
            boolean catchUp,
            boolean rerunInterrupted,
            Duration timeout,
            boolean waitForUnfinished,
            boolean lockedElsewhere,
            @Nullable ExternalLock externalLock) {
        this(
                name,
                leadership,
                catchUp,
                rerunInterrupted,
                timeout,
                waitForUnfinished,
                lockedElsewhere,
                externalLock,
                Retries.NONE);
    }

    public JobPolicy policy(Duration gracePeriod) {
        return new JobPolicy(
                !leadership.isEmpty(),
                catchUp,
                rerunInterrupted,
                retries,
                timeout,
                waitForUnfinished,
                lockedElsewhere,
                externalLock,
                Math.min(gracePeriod.toMillis(), externalLock == null ? Schedule.NEVER : externalLock.maxDelayMillis()),
                0,
                SpringTimes.PARSER);
    }
}
