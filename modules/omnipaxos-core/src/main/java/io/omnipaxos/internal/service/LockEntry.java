package io.omnipaxos.internal.service;

/**
 * The state of a taken key. Numbers that are absent or not known are 0.
 *
 * @param session the session of the holder
 * @param token the token of the current or last acquisition
 */
public record LockEntry(
        String key, long session, long token, long sinceMillis, long keepUntilMillis, int waiters, boolean revoked) {}
