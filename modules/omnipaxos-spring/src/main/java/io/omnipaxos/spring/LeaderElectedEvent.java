package io.omnipaxos.spring;

import io.omnipaxos.leadership.Tenure;

/**
 * Published when this node has become the leader, after the {@link OnLeaderElected} methods have returned.
 *
 * @param tenure the leadership that began
 */
public record LeaderElectedEvent(Tenure tenure) {}
