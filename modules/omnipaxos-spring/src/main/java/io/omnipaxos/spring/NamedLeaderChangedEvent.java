package io.omnipaxos.spring;

import io.omnipaxos.leadership.LeaderChange;

/**
 * A name that this node has declared has another holder, or none. Published after the {@link OnLeaderChanged} methods for the name have returned.
 *
 * @param name the name of the leadership
 * @param change what changed
 */
public record NamedLeaderChangedEvent(String name, LeaderChange change) {}
