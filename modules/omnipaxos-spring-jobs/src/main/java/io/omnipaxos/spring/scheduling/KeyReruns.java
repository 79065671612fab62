package io.omnipaxos.spring.scheduling;

/**
 * The result of {@link ScheduledJobs#rerunKeys(String)}.
 *
 * @param requested the number of keys whose rerun is committed
 * @param leftOut the number of failed or missed keys that are paused, have a run that is in progress, requested or due, or have succeeded
 *     for a later time
 */
public record KeyReruns(int requested, int leftOut) {}
