package io.omnipaxos.spring;

import io.omnipaxos.leadership.Tenure;

/**
 * This node holds a named leadership. Published after the {@link OnLeaderElected} methods for the name have returned.
 *
 * @param name the name of the leadership
 * @param tenure the leadership that began
 */
public record NamedLeaderElectedEvent(String name, Tenure tenure) {}
