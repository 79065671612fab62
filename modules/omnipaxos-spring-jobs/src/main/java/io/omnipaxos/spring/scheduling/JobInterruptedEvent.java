package io.omnipaxos.spring.scheduling;

import java.time.Instant;

/**
 * The node of a run has crashed or lost the leadership, so the run may have done all, some or none of its work.
 *
 * @param node the pid of that node
 * @param willRerun whether the time starts again; false without {@code rerunInterrupted} or {@code maxRetries}, and after the last attempt
 */
public record JobInterruptedEvent(String job, Instant scheduledTime, long node, boolean willRerun)
        implements JobEvent {}
