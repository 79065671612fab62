package io.omnipaxos.sample.demo;

/**
 * An action that took a node out of service. The page measures a failover from it.
 *
 * @param action {@code kill}, {@code pause} or {@code stop}
 * @param at epoch milliseconds before the signal was sent
 */
record Fault(long pid, String action, long at) {}
