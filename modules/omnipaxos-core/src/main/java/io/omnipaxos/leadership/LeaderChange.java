package io.omnipaxos.leadership;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A change of leader, as observed by one node.
 *
 * @param at the time on this machine's wall clock; informational only
 * @param leader the new leader, or null if there is none now
 * @param reason a human-readable explanation
 */
public record LeaderChange(Instant at, @Nullable Leader leader, String reason) {}
