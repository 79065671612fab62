package io.omnipaxos.internal.protocol.directory;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What is known about a node.
 *
 * @param name the announced name, else the host and port of its advertised URL, else its pid
 * @param startedAt by the clock of the local node; null for a node that is no longer a member
 */
public record NodeInfo(
        long pid,
        String name,
        @Nullable String applicationVersion,
        @Nullable String libraryVersion,
        @Nullable Instant startedAt) {}
