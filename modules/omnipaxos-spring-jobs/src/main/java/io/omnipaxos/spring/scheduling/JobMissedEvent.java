package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.PassedTimes;
import java.time.Instant;

/**
 * Consecutive cron times were missed. The next leader that has the job publishes this event.
 *
 * @param scheduledTime the first of them
 * @param lastScheduledTime the last of them
 */
public record JobMissedEvent(
        String job, Instant scheduledTime, Instant lastScheduledTime, long count, PassedTimes.Reason reason)
        implements JobEvent {}
