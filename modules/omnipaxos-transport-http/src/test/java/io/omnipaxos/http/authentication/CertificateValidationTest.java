package io.omnipaxos.http.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.http.Certificates;
import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.LogCapture;
import io.omnipaxos.http.Nodes;
import io.omnipaxos.http.Nodes.Inbox;
import io.omnipaxos.http.server.PeerServer;
import io.omnipaxos.http.settings.HttpTransportSettings;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates that become invalid while nodes run. A resumed TLS session does not consult the trust manager. */
@Timeout(120)
@Tag("component")
class CertificateValidationTest {

    @RegisterExtension
    private final LogCapture output = new LogCapture();

    @TempDir
    private static Path directory;

    private static Certificates certificates;

    private final Inbox inbox = new Inbox();
    private HttpTransport client;
    private HttpTransport receiver;
    private volatile PeerServer server;
    private volatile boolean expired;

    @BeforeAll
    static void createAuthority() {
        certificates = new Certificates(directory);
        certificates.authority("authority");
    }

    @AfterEach
    void stop() {
        client.close();
        receiver.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.3, true", "TLSv1.3, false", "TLSv1.2, true", "TLSv1.2, false"})
    void aResumedSessionIsValidated(String protocol, boolean byClient) throws Exception {
        PeerTls.Material plain = certificates.material("node", "node");
        X509TrustManager trust = expiring(plain.trusted());
        PeerTls.Material validating =
                new PeerTls.Material(certificates.context("node", trust), trust, List.of(protocol), List.of());
        connect(byClient ? validating : plain, byClient ? plain : validating);

        expired = true;
        int port = server.port();
        server.close();
        listen(port);

        awaitRejection("expired a moment ago");
        assertThat(inbox.received).doesNotContain(Nodes.heartbeat(1, 2, 2));
        assertThat(output.text()).doesNotContain("expires at");
    }

    @Test
    void warnsOnceBeforeACertificateExpires() throws Exception {
        certificates.keySignedBy("authority", "old", "-startdate", "-88d", "-validity", "90");
        connect(certificates.material("old", "node"), certificates.material("node", "authority"));

        client.send(List.of(Nodes.entries(1, 2, 1, 10)));
        inbox.next();

        assertThat(output.text())
                .containsOnlyOnce("CN=old of this node expires at")
                .containsOnlyOnce("CN=old of a peer expires at");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOpenConnectionEndsWhenACertificateExpires(boolean ofClient) throws Exception {
        PeerTls.Material lasting = certificates.material("node", "authority");
        certificates.keySignedBy("authority", "short-" + ofClient, "-startdate", "-24H+20S", "-validity", "1");
        PeerTls.Material expiring = certificates.material("short-" + ofClient, "node");
        connect(ofClient ? expiring : lasting, ofClient ? lasting : expiring);

        awaitRejection("validity check failed");
    }

    private void connect(PeerTls.Material ofClient, PeerTls.Material ofServer) throws InterruptedException {
        receiver = new HttpTransport(settings(2, ofServer), pid -> null);
        receiver.members(Nodes.members(1L, 2L));
        receiver.start(inbox);
        listen(0);
        URI url = URI.create("https://127.0.0.1:" + server.port());
        client = new HttpTransport(settings(1, ofClient), pid -> url);
        client.members(Nodes.members(1L, 2L));
        client.start(new Inbox());
        client.send(List.of(Nodes.heartbeat(1, 2, 1)));
        assertThat(inbox.next()).isEqualTo(Nodes.heartbeat(1, 2, 1));
    }

    private void listen(int port) {
        server = new PeerServer(receiver, port, InetAddress.getLoopbackAddress());
        server.open();
    }

    private void awaitRejection(String reason) {
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            client.send(List.of(Nodes.heartbeat(1, 2, 2)));
            return !client.connections().get(2L).reachable() && (output.text() + client.connections()).contains(reason);
        });
    }

    private static HttpTransportSettings settings(long pid, PeerTls.Material material) {
        return Nodes.patient(Nodes.secured(pid, PeerSecurity.mutualTls(new PeerTls(material))));
    }

    private X509TrustManager expiring(X509TrustManager delegate) {
        return new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
                checkServerTrusted(chain, type);
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
                if (expired) {
                    throw new CertificateExpiredException("expired a moment ago");
                }
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return delegate.getAcceptedIssuers();
            }
        };
    }
}
