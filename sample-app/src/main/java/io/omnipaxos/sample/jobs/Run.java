package io.omnipaxos.sample.jobs;

/**
 * One run of a job whose fenced write the cluster accepted, or one call of a callback.
 *
 * @param at epoch milliseconds, read before the write, and so before any later token was granted
 */
record Run(String job, long pid, long token, long at) {}
