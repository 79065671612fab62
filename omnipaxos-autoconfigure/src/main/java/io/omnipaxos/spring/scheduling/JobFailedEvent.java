package io.omnipaxos.spring.scheduling;

import java.time.Instant;

/**
 * A run has thrown an exception.
 *
 * @param error the exception and its root cause, as the history shows them
 */
public record JobFailedEvent(String job, Instant scheduledTime, String error) implements JobEvent {}
