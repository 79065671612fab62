package io.omnipaxos.internal.autoconfigure.tls;

import io.omnipaxos.internal.http.connection.ClientTls;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/** TLS with which requests are forwarded to a leader at an https URL. */
public final class LeaderTls {

    private static final String PROPERTY = "omnipaxos.routing.ssl-bundle";

    private LeaderTls() {}

    /**
     * Finds out at the start, long before the first request is forwarded, whether there is the bundle for it.
     *
     * @throws OmniPaxosStartupException if not
     */
    public static void check(@Nullable String own, ObjectProvider<SslBundles> present) {
        if (own == null) {
            return;
        }
        SslBundles bundles = present.getIfAvailable();
        if (bundles == null || !bundles.getBundleNames().contains(own)) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    PROPERTY + " names the bundle '" + own + "', but there is no SSL bundle of that name",
                    "Define it below spring.ssl.bundle.pem." + own + " or spring.ssl.bundle.jks." + own
                            + ", or correct " + PROPERTY + ".")));
        }
    }

    /**
     * With the bundle as it is at each connect, so that certificates may be renewed; without one, with what the JVM
     * trusts.
     */
    public static Supplier<ClientTls> of(
            @Nullable String own, @Nullable String ofPeers, ObjectProvider<SslBundles> bundles) {
        String name = own != null ? own : ofPeers;
        return name == null
                ? ClientTls::ofTheJvm
                : () -> tls(bundles.getObject().getBundle(name));
    }

    private static ClientTls tls(SslBundle bundle) {
        SslOptions options = bundle.getOptions();
        return new ClientTls(
                AliasKeyManager.createSslContext(bundle),
                BundledTls.listOf(options.getEnabledProtocols()),
                BundledTls.listOf(options.getCiphers()));
    }
}
