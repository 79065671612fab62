package io.omnipaxos.internal.runtime;

import io.omnipaxos.node.Host;
import java.time.Duration;

/**
 * The settings of a node that only the starter provides.
 *
 * @param extendedLease what a leader asks for while long work depends on its token; zero if it never extends its lease
 */
public record NodeOptions(Duration extendedLease) {

    public static final NodeOptions NONE = new NodeOptions(Duration.ZERO);

    /** A host that carries the options of its node. */
    public interface Provider {

        NodeOptions options();
    }

    public static NodeOptions of(Host host) {
        return host instanceof Provider provider ? provider.options() : NONE;
    }
}
