package io.omnipaxos.internal.autoconfigure.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.http.Certificates;
import io.omnipaxos.spring.OmniPaxosStartupException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;

/** A key store with several keys, one of which the SSL bundle names. */
@Timeout(60)
class KeyAliasTests {

    private static KeyStore store;

    @BeforeAll
    static void createStore(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory);
        char[] password = Certificates.PASSWORD.toCharArray();
        store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (String name : List.of("web", "peers")) {
            KeyStore single = KeyStore.getInstance(certificates.key(name).toFile(), password);
            store.setKeyEntry(name, single.getKey("node", password), password, single.getCertificateChain("node"));
        }
        store.setCertificateEntry("trusted", certificates.certificate("web"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "peers", "PEERS"})
    void clientAndServerPresentTheNamedKey(String alias) throws Exception {
        SSLContext context = context(alias);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (SSLServerSocket server =
                        (SSLServerSocket) context.getServerSocketFactory().createServerSocket(0, 1, loopback);
                SSLSocket client =
                        (SSLSocket) context.getSocketFactory().createSocket(loopback, server.getLocalPort());
                SSLSocket accepted = (SSLSocket) server.accept()) {
            accepted.setNeedClientAuth(true);
            var ofClient = CompletableFuture.supplyAsync(client::getSession, task -> new Thread(task).start());

            assertThat(accepted.getSession().getPeerCertificates()).containsExactly(store.getCertificate(alias));
            assertThat(ofClient.get().getPeerCertificates()).containsExactly(store.getCertificate(alias));
        }
    }

    @Test
    void rejectsAnAliasWithoutAPrivateKey() {
        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> context("trusted"))
                .withMessageContaining("key.alias 'trusted' does not name a private key");
    }

    private static SSLContext context(String alias) {
        SslBundle bundle = SslBundle.of(
                SslStoreBundle.of(store, Certificates.PASSWORD, store), SslBundleKey.of(Certificates.PASSWORD, alias));
        return BundledTls.of("peers", new DefaultSslBundleRegistry("peers", bundle))
                .present()
                .context();
    }
}
