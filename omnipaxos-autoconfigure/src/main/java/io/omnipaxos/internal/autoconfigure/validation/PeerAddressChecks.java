package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.internal.http.protocol.BaseUrl;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.StartupFault;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether peers at their addresses can be told from strangers, wherever the addresses come from. */
public final class PeerAddressChecks {

    private PeerAddressChecks() {}

    /** Whether there is anybody to talk to: peers, or a member of the cluster that this node is to join. */
    public static boolean hasPeers(OmniPaxosConnectionDetails connectionDetails) {
        return !connectionDetails.peers().isEmpty() || connectionDetails.join() != null;
    }

    /** An address on another host, if there is one. */
    public static Optional<URI> elsewhere(OmniPaxosConnectionDetails connectionDetails) {
        return addresses(connectionDetails)
                .filter(url -> !BaseUrl.isLoopback(url.toString()))
                .findFirst();
    }

    /** Whether there are peers, and all of them are on the loopback interface, as in a trial. */
    public static boolean isTrial(OmniPaxosConnectionDetails connectionDetails) {
        return addresses(connectionDetails).findAny().isPresent()
                && elsewhere(connectionDetails).isEmpty();
    }

    /** The first address at which anybody could pass for a peer, or that the certificates do not protect. */
    public static Optional<StartupFault> fault(PeerSecurity security, OmniPaxosConnectionDetails connectionDetails) {
        if (security.isOpen()) {
            return elsewhere(connectionDetails).map(PeerAddressChecks::unprotected);
        }
        return addresses(connectionDetails)
                .filter(url -> security.tls() != null && isPlain(url))
                .findFirst()
                .map(PeerAddressChecks::plain);
    }

    private static Stream<URI> addresses(OmniPaxosConnectionDetails connectionDetails) {
        return Stream.concat(
                        connectionDetails.peers().stream().map(connectionDetails::url),
                        Stream.ofNullable(connectionDetails.join()))
                .filter(Objects::nonNull);
    }

    private static boolean isPlain(URI url) {
        return !"https".equalsIgnoreCase(url.getScheme());
    }

    private static StartupFault unprotected(URI url) {
        return new StartupFault(
                "No peer authentication is configured, but the peer at " + url
                        + " is not on the loopback interface of this host",
                "Set omnipaxos.transport.shared-secret to a long random string, the same on every node, or"
                        + " omnipaxos.transport.ssl-bundle to an SSL bundle for mutual TLS.");
    }

    private static StartupFault plain(URI url) {
        return new StartupFault(
                "omnipaxos.transport.ssl-bundle is set, but the peer at " + url + " is not reached by https",
                "Write https:// in the URLs of peers. " + TlsAdvice.WITHOUT_ENCRYPTION
                        + ". A bundle that only serves forwarded requests belongs in omnipaxos.routing.ssl-bundle.");
    }
}
