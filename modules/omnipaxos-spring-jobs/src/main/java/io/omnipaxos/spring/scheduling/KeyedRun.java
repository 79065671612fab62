package io.omnipaxos.spring.scheduling;

import java.time.Instant;

/**
 * A run of one key of a {@linkplain KeyedJobs keyed job}.
 *
 * @param job the name of the keyed job
 * @param scheduledTime when the run was due, which for a single instant is the listed one; with the job and the key, an idempotency key
 * @param fencingToken rises whenever the key moves to another node
 */
public record KeyedRun(String job, String key, Instant scheduledTime, long fencingToken) {}
