package io.omnipaxos.spring.scheduling;

import java.time.Instant;

/**
 * An application event that reports a scheduled time without a successful run. Only the node that records the problem publishes
 * it, on a thread of its own and outside leader-only work.
 */
public interface JobEvent {

    /** The name of the job. */
    String job();

    /** The scheduled time, which {@link ScheduledJobs#rerun} accepts. */
    Instant scheduledTime();
}
