package io.omnipaxos.node;

import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.protocol.directory.LibraryVersion;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The feature level of a cluster and the releases of its members, as one node knows them.
 *
 * @param level the committed feature level, as far as this node has applied the log
 * @param own the release of this node
 * @param peers by pid; a node is missing if it is unreachable
 * @param message why the ticket table is not in use yet, or null
 */
public record FeatureStatus(
        int level,
        Release own,
        Map<Long, Release> peers,
        @Nullable String message) {

    /**
     * What a node runs.
     *
     * @param version the version of this library
     * @param supportedLevel the highest feature level that the node can apply
     */
    public record Release(String version, int supportedLevel) {}

    public FeatureStatus {
        peers = Map.copyOf(peers);
    }

    /** The status of a node that has applied nothing. */
    static FeatureStatus initial(int supportedLevel) {
        return new FeatureStatus(
                Services.FIRST_LEVEL, new Release(LibraryVersion.VALUE, supportedLevel), Map.of(), null);
    }
}
