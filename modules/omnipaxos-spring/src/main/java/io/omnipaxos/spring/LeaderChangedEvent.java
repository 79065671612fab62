package io.omnipaxos.spring;

import io.omnipaxos.leadership.LeaderChange;

/**
 * Published when this node observes a different leader, or none, after the {@link OnLeaderChanged} methods have
 * returned.
 *
 * @param change what changed
 */
public record LeaderChangedEvent(LeaderChange change) {}
