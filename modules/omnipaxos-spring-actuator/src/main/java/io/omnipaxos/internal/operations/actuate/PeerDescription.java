package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.node.FeatureStatus;
import io.omnipaxos.node.NodeStatus.PeerStatus;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * A peer as the endpoint shows it.
 *
 * @param url where this node reaches it, null while it is not known
 * @param lastContact time since it was last heard, in ISO 8601; null if never
 * @param roundTrip of the last answered request, in ISO 8601; null if none
 * @param leader the ballot that it last said to follow
 * @param version its version of this library, null if it announces none
 * @param streaming whether messages travel on reversed streams
 */
@Description
public record PeerDescription(
        long pid,
        @Nullable String url,
        boolean reachable,
        @Nullable String lastContact,
        @Nullable String roundTrip,
        @Nullable Boolean happy,
        @Nullable BallotDescription leader,
        @Nullable String error,
        @Nullable String version,
        @Nullable Integer supportedFeatureLevel,
        boolean streaming) {

    static PeerDescription of(PeerStatus peer, @Nullable URI url, FeatureStatus.@Nullable Release release) {
        return new PeerDescription(
                peer.pid(),
                url == null ? null : url.toString(),
                peer.reachable(),
                NodeDescription.text(peer.lastContact()),
                NodeDescription.text(peer.roundTrip()),
                peer.happy(),
                BallotDescription.of(peer.leader()),
                peer.error(),
                release == null ? null : release.version(),
                release == null ? null : release.supportedLevel(),
                peer.streaming());
    }
}
