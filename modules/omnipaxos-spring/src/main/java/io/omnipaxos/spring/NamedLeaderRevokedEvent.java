package io.omnipaxos.spring;

import io.omnipaxos.leadership.Tenure;

/**
 * This node no longer holds a named leadership. Published after the {@link OnLeaderRevoked} methods for the name have returned.
 *
 * @param name the name of the leadership
 * @param tenure the leadership that ended
 * @param reason why it ended
 */
public record NamedLeaderRevokedEvent(String name, Tenure tenure, String reason) {}
