package io.omnipaxos.replica;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;

/** The values of {@link io.omnipaxos.message.Envelope#origin()}. A positive value is the id of the sender's cluster. */
final class Origins {

    /** The sender or its transport predates cluster identities. */
    static final long UNKNOWN = 0;

    /** The sender has data from an earlier release, and its cluster has not acquired an identity yet. */
    static final long UNIDENTIFIED = Long.MIN_VALUE;

    private Origins() {}

    /** Returns a negative value that is equal for nodes that would create the same cluster. */
    static long beforeBootstrap(ClusterConfiguration initial, long backup) {
        return -ClusterIdentity.hash(initial.id() + "/" + initial.nodes() + "/"
                + initial.quorums().read() + "/" + initial.quorums().write() + "/" + backup);
    }
}
