package io.omnipaxos.internal.node.apply;

/**
 * An open session, whose lease covers all names and locks of one process.
 *
 * @param id the index of the entry that opened it, and therefore never reused
 * @param owner identifies the process to the log
 * @param attempt distinguishes the sessions of one owner
 * @param durationNanos how long a confirmed renewal protects it from expiry
 */
public record Session(long id, long owner, long attempt, long pid, long durationNanos) {}
