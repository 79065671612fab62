package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.node.Host;

/**
 * What a node runs on, and what only the starter tells it.
 *
 * @param directory has the name that the node announces, and records those of the other nodes
 */
public record NodeEnvironment(Host host, NodeDirectory directory, NodeOptions options) {

    /** Returns the environment of a node without a name and with the default options. */
    public static NodeEnvironment of(Host host) {
        return new NodeEnvironment(host, NodeDirectory.NONE, NodeOptions.NONE);
    }
}
