package io.omnipaxos.internal.autoconfigure.members;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The properties from which {@link PeerPattern} derives others. Declared for their metadata; this is not a bean.
 *
 * @param clusterSize Number of members, from 1 to 64, from which the pid and the peers are derived. Cannot be combined with join. Defaults
 *     to listing them in peers.
 * @param peerUrlPattern Base URL of each member, with {pid} for a number from 1 or {ordinal} for a number from 0. Defaults to the pods of
 *     this pod's StatefulSet, on port 7400. Requires cluster-size.
 */
@ConfigurationProperties("omnipaxos")
public record PeerPatternProperties(
        @Nullable Integer clusterSize, @Nullable String peerUrlPattern) {

    public static final String CLUSTER_SIZE = "omnipaxos.cluster-size";
    public static final String URL_PATTERN = "omnipaxos.peer-url-pattern";
}
