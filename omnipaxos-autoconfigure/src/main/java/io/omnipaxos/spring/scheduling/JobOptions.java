package io.omnipaxos.spring.scheduling;

import java.time.Duration;
import org.slf4j.Logger;

/**
 * What {@code @LeaderOnly} or a keyed job says about a job.
 *
 * @param leadership the name of its leadership, or empty for the cluster's leader
 * @param timeout of each run, or zero for none
 */
record JobOptions(
        String name,
        String leadership,
        boolean catchUp,
        boolean rerunInterrupted,
        Duration timeout,
        boolean waitForUnfinished,
        JobScope scope) {

    /** Creates the options of an annotated method that does not wait for a silent node. */
    JobOptions(String name, String leadership, boolean catchUp, boolean rerunInterrupted, Duration timeout) {
        this(name, leadership, catchUp, rerunInterrupted, timeout, false, JobScope.Annotated.INSTANCE);
    }

    Logger log() {
        return scope.log();
    }

    /** Creates options without a timeout. */
    JobOptions(String name, String leadership, boolean catchUp, boolean rerunInterrupted) {
        this(name, leadership, catchUp, rerunInterrupted, Duration.ZERO);
    }
}
