package io.omnipaxos.spring.scheduling;

import java.time.Duration;
import java.time.Instant;

/**
 * A run has exceeded its timeout.
 *
 * @param duration the time until it ended or was abandoned
 */
public record JobTimedOutEvent(String job, Instant scheduledTime, Duration duration) implements JobEvent {}
