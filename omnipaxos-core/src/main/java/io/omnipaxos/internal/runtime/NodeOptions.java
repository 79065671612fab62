package io.omnipaxos.internal.runtime;

import io.omnipaxos.node.Host;
import java.time.Duration;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node that only the starter provides.
 *
 * @param extendedLease what a leader asks for while long work depends on its token; zero if it never extends its lease
 * @param peers null if the node's properties name no members, as when it joins
 */
public record NodeOptions(Duration extendedLease, @Nullable Peers peers) {

    public static final NodeOptions NONE = new NodeOptions(Duration.ZERO);

    /** The URLs of the configured members, and whether that configuration may change the membership. */
    public record Peers(SortedMap<Long, String> urls, boolean reconfigure) {}

    public NodeOptions(Duration extendedLease) {
        this(extendedLease, null);
    }

    /** A host that carries the options of its node. */
    public interface Provider {

        NodeOptions options();
    }

    public static NodeOptions of(Host host) {
        return host instanceof Provider provider ? provider.options() : NONE;
    }
}
