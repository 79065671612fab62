package io.omnipaxos.spring.scheduling;

import java.time.Duration;

/**
 * What {@code @LeaderOnly} says about a job.
 *
 * @param leadership the name of its leadership, or empty for the cluster's leader
 * @param timeout of each run, or zero for none
 */
record JobOptions(String name, String leadership, boolean catchUp, boolean rerunInterrupted, Duration timeout) {

    /** Creates options without a timeout. */
    JobOptions(String name, String leadership, boolean catchUp, boolean rerunInterrupted) {
        this(name, leadership, catchUp, rerunInterrupted, Duration.ZERO);
    }
}
