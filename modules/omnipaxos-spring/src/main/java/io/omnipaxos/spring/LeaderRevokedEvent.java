package io.omnipaxos.spring;

import io.omnipaxos.leadership.Tenure;

/**
 * Published when this node is no longer the leader, after the {@link OnLeaderRevoked} methods have returned.
 *
 * @param tenure the leadership that ended
 * @param reason a human-readable explanation
 */
public record LeaderRevokedEvent(Tenure tenure, String reason) {}
