package io.omnipaxos.http.settings;

import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.internal.http.protocol.PeerService;
import io.omnipaxos.internal.protocol.wire.MessageLimits;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.NodeSettings;
import java.net.URI;
import java.time.Duration;

/**
 * What the transport has to know.
 *
 * @param clusterId the cluster; messages of another one are refused
 * @param pid this node
 * @param path where peers are served, below the context path: begins with a slash, does not end with one
 * @param connectTimeout how long a connection may take to be made
 * @param requestTimeout how long a request of the log lane may take altogether, and a sender to send its body
 * @param electionTimeout the heartbeat lane gives up a request after half of it
 * @param maxMessageBytes the largest body sent or accepted, in bytes
 * @param security how peers prove themselves
 * @param hearsUnproven whether peers on the loopback interface are heard where nothing proves who they are; else nobody
 * @param election how the nodes of the cluster elect their leader; messages of nodes with another one are refused
 */
public record HttpTransportSettings(
        String clusterId,
        long pid,
        String path,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration electionTimeout,
        int maxMessageBytes,
        PeerSecurity security,
        boolean hearsUnproven,
        ElectionAlgorithm election) {

    public HttpTransportSettings {
        if (!path.startsWith("/") || path.endsWith("/")) {
            throw new IllegalArgumentException("the path must begin with a slash and not end with one: " + path);
        }
        if (maxMessageBytes < MessageLimits.MIN_MESSAGE_BYTES) {
            throw new IllegalArgumentException("the maximum message size must be at least "
                    + MessageLimits.MIN_MESSAGE_BYTES + " bytes, not " + maxMessageBytes);
        }
        requirePositive(connectTimeout, "connect timeout");
        requirePositive(requestTimeout, "request timeout");
        requirePositive(electionTimeout, "election timeout");
    }

    /** Of a node with Ballot Leader Election. */
    public HttpTransportSettings(
            String clusterId,
            long pid,
            String path,
            Duration connectTimeout,
            Duration requestTimeout,
            Duration electionTimeout,
            int maxMessageBytes,
            PeerSecurity security,
            boolean hearsUnproven) {
        this(
                clusterId,
                pid,
                path,
                connectTimeout,
                requestTimeout,
                electionTimeout,
                maxMessageBytes,
                security,
                hearsUnproven,
                ElectionAlgorithm.BALLOT);
    }

    /** Creates settings that match a node's, with the starter's defaults for the path, the timeouts and the election. */
    public static HttpTransportSettings of(NodeSettings node, PeerSecurity security) {
        return new HttpTransportSettings(
                node.clusterId(),
                node.pid(),
                "/omnipaxos",
                Duration.ofSeconds(1),
                Duration.ofSeconds(5),
                node.electionTimeout(),
                node.maxMessageBytes(),
                security,
                !node.configuration().peersOf(node.pid()).isEmpty());
    }

    /**
     * Where a node serves something.
     *
     * @param base of the node, with its context path
     * @throws IllegalArgumentException if that gives no URL, or one at which nobody would prove to be a node
     * @hidden
     */
    public URI address(URI base, PeerService service) {
        if (security.restsOnCertificates() && !"https".equalsIgnoreCase(base.getScheme())) {
            throw new IllegalArgumentException(
                    base + " is not https, but peers are authenticated only by certificates (transport.ssl-bundle)");
        }
        String text = base.toString();
        String slashless = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
        return URI.create(slashless + service.under(path));
    }

    private static void requirePositive(Duration duration, String name) {
        if (duration.isZero() || duration.isNegative()) {
            throw new IllegalArgumentException("the " + name + " must be positive, not " + duration);
        }
    }
}
