package io.omnipaxos.internal.autoconfigure.tls;

import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.internal.autoconfigure.validation.PeerAddressChecks;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.web.server.AbstractConfigurableWebServerFactory;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Looks at the TLS of the web server that serves peers as well, after everybody has set it: where only certificates prove
 * who a peer is, it has to ask for them. Changes nothing.
 */
public final class SharedPortCertificates
        implements WebServerFactoryCustomizer<AbstractConfigurableWebServerFactory>, Ordered {

    private static final Logger LOG = LoggerFactory.getLogger(SharedPortCertificates.class);

    private final PeerSecurity security;
    private final OmniPaxosConnectionDetails connectionDetails;
    private final Environment environment;

    public SharedPortCertificates(
            PeerSecurity security, OmniPaxosConnectionDetails connectionDetails, Environment environment) {
        this.security = security;
        this.connectionDetails = connectionDetails;
        this.environment = environment;
    }

    @Override
    public void customize(AbstractConfigurableWebServerFactory factory) {
        if (security.tls() == null || !PeerAddressChecks.hasPeers(connectionDetails)) {
            return;
        }
        if (asksForCertificates(factory.getSsl())) {
            if (security.restsOnCertificates() && mayTakePeersForProxies(factory)) {
                LOG.warn("Peers are authenticated only by the certificates of omnipaxos.transport.ssl-bundle, and"
                        + " these are ignored when Tomcat treats a peer as a proxy:"
                        + " server.forward-headers-strategy is native, Spring Boot's default on Kubernetes."
                        + " Set it to framework, or to none where there is no proxy; or set"
                        + " omnipaxos.transport.port to a dedicated peer port, or omnipaxos.transport.shared-secret");
            }
            return;
        }
        if (security.restsOnCertificates()) {
            throw new OmniPaxosStartupException(List.of(fault(Ssl.isEnabled(factory.getSsl()))));
        }
        LOG.info("The application port does not request client certificates: peers are authenticated there by"
                + " omnipaxos.transport.shared-secret alone, and omnipaxos.transport.ssl-bundle applies only"
                + " to outgoing requests");
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }

    private static boolean asksForCertificates(@Nullable Ssl ssl) {
        return ssl != null
                && Ssl.isEnabled(ssl)
                && (ssl.getClientAuth() == Ssl.ClientAuth.NEED || ssl.getClientAuth() == Ssl.ClientAuth.WANT);
    }

    /** Tomcat then treats everybody at what it has for an internal address as a proxy, with forwarding headers or without. */
    private boolean mayTakePeersForProxies(AbstractConfigurableWebServerFactory factory) {
        String strategy =
                environment.getProperty("server.forward-headers-strategy", "").strip();
        CloudPlatform platform = CloudPlatform.getActive(environment);
        boolean isNative = strategy.isEmpty()
                ? platform != null && platform.isUsingForwardHeaders()
                : strategy.equalsIgnoreCase("native");
        return isNative && factory.getClass().getSimpleName().contains("Tomcat");
    }

    private static StartupFault fault(boolean encrypted) {
        return new StartupFault(
                "Peers are authenticated only by the certificates of omnipaxos.transport.ssl-bundle, but the web"
                        + " server that handles peer requests "
                        + (encrypted ? "does not request client certificates" : "does not use TLS"),
                (encrypted ? "Set" : "Set server.ssl.bundle, and")
                        + " server.ssl.client-auth=want (or need, if every client has a certificate); or set"
                        + " omnipaxos.transport.port to a dedicated peer port; or set"
                        + " omnipaxos.transport.shared-secret on all nodes.");
    }
}
