package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.Retries;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the application has chosen for a job. All keys of a keyed job share one.
 *
 * @param named whether it runs on the holder of a name, and not on the cluster's leader
 * @param timeout of each run, or zero for none
 * @param lockedElsewhere whether the method has another library's lock, under which nodes without the job run it too
 * @param externalLock null unless the method has only such a lock
 * @param listMillis for a key, the age up to which a list of keys counts as fresh; otherwise zero
 */
public record JobPolicy(
        boolean named,
        boolean catchUp,
        boolean rerunInterrupted,
        Retries retries,
        Duration timeout,
        boolean waitForUnfinished,
        boolean lockedElsewhere,
        @Nullable ExternalLock externalLock,
        long gracePeriod,
        long listMillis,
        Times.Parser parser) {

    public boolean isKey() {
        return listMillis > 0;
    }
}
