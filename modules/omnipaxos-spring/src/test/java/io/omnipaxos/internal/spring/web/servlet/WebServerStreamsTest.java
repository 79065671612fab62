package io.omnipaxos.internal.spring.web.servlet;

import static io.omnipaxos.http.StreamingPair.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.http.Certificates;
import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.StreamingPair;
import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.http.authentication.PeerTls;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.message.Envelope;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two nodes, each on the port of its own web server. */
@Timeout(90)
@Tag("component")
@ParameterizedClass
@EnumSource(WebServer.class)
class WebServerStreamsTest {

    /** More than the buffers of a connection through a relay hold. */
    private static final int LARGE = 12 << 20;

    @TempDir
    private static Path directory;

    private static Certificates certificates;

    private final WebServer kind;
    private final StreamingPair pair = new StreamingPair();
    private final List<WebServer.Running> servers = new ArrayList<>();
    private final List<Relay> relays = new ArrayList<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final AtomicInteger held = new AtomicInteger();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    enum Proof {
        NONE,
        SECRET,
        TLS
    }

    WebServerStreamsTest(WebServer kind) {
        this.kind = kind;
    }

    @BeforeAll
    static void createCertificates() {
        certificates = new Certificates(directory);
    }

    @AfterEach
    void stop() throws Exception {
        release.complete(null);
        pair.close();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private void start(Proof proof, Duration timeout) throws Exception {
        for (long pid = 1; pid <= 2; pid++) {
            PeerSecurity security = switch (proof) {
                case NONE -> PeerSecurity.NONE;
                case SECRET -> PeerSecurity.sharedSecret("a secret of both".repeat(2));
                case TLS -> PeerSecurity.mutualTls(new PeerTls(certificates.material(WebServer.NAME, WebServer.NAME)));
            };
            HttpTransport transport = pair.start(new HttpTransportSettings(
                    "omnipaxos", pid, "/omnipaxos", timeout, timeout, timeout, 2 * LARGE, security, true));
            WebServer.Running server = kind.start(
                    new Application(transport),
                    proof == Proof.TLS ? certificates : null,
                    Files.createTempDirectory(directory, "server"));
            Relay relay = new Relay(server.port());
            servers.add(server);
            relays.add(relay);
            opened.push(server.stop());
            opened.push(relay);
            pair.addresses.put(
                    pid, URI.create((proof == Proof.TLS ? "https" : "http") + "://127.0.0.1:" + relay.port()));
        }
    }

    private void holdAllRequestThreads(Proof proof) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        for (WebServer.Running server : servers) {
            for (int i = 0; i < WebServer.THREADS; i++) {
                sockets.add(
                        proof == Proof.TLS
                                ? certificates
                                        .context(WebServer.NAME, WebServer.NAME)
                                        .getSocketFactory()
                                        .createSocket("127.0.0.1", server.port())
                                : new Socket(InetAddress.getLoopbackAddress(), server.port()));
            }
        }
        for (Socket socket : sockets) {
            opened.push(socket);
            socket.getOutputStream().write("GET /slow HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        await().atMost(PATIENCE).until(() -> held.get() == sockets.size());
    }

    private static boolean isAWriteBlocked() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().endsWith("StreamHandler$Output")
                        && frame.getMethodName().equals("write"));
    }

    @ParameterizedTest
    @EnumSource(Proof.class)
    void messagesNeedNoRequestThreadEvenAfterTheSocketWasFull(Proof proof) throws Exception {
        start(proof, PATIENCE);
        pair.awaitStreams();
        holdAllRequestThreads(proof);

        pair.assertBothLanesWork();
        relays.get(0).cut(Relay.Fault.HANG);
        List<Envelope> large = pair.sendEntries(1, 1, LARGE);
        await().atMost(PATIENCE).until(WebServerStreamsTest::isAWriteBlocked);
        relays.get(0).mend();

        pair.assertArrive(large);
        pair.assertBothLanesWork();
        assertThat(pair.changes(1)).containsExactly("active");
    }

    @Test
    void streamsThatWereOverdueResumeWithoutARequestThread() throws Exception {
        start(Proof.SECRET, Duration.ofSeconds(2));
        pair.awaitStreams();
        holdAllRequestThreads(Proof.SECRET);

        relays.forEach(relay -> relay.cut(Relay.Fault.HANG));
        pair.sendHeartbeats();
        await().atMost(PATIENCE).until(() -> !pair.reaches(1) && !pair.reaches(2));
        relays.forEach(Relay::mend);

        await().atMost(PATIENCE).until(() -> pair.reaches(1) && pair.reaches(2));
        pair.assertBothLanesWork();
    }

    /** Shows that the other tests really hold all threads. */
    @Test
    void withoutStreamsHeldThreadsCutThePeersOff() throws Exception {
        start(Proof.SECRET, Duration.ofSeconds(1));
        pair.node(1).disableReversedStreams();
        await().atMost(PATIENCE).until(() -> {
            pair.sendHeartbeats();
            return pair.reaches(1) && pair.reaches(2);
        });

        holdAllRequestThreads(Proof.SECRET);

        await().atMost(PATIENCE).until(() -> {
            pair.sendHeartbeats();
            return String.valueOf(pair.node(1).connections().get(2L).error()).startsWith("timed out");
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"SECRET", "TLS"})
    void aShutdownWaitsForNoStreamEvenIfItsReceiverHasStoppedReading(Proof proof) throws Exception {
        start(proof, PATIENCE);
        pair.awaitStreams();
        relays.get(0).cut(Relay.Fault.HANG);
        pair.sendEntries(1, 1, LARGE);
        await().atMost(PATIENCE).until(WebServerStreamsTest::isAWriteBlocked);

        pair.node(1).ask();

        // Less than the half minute after which Jetty ends an idle connection itself.
        await().atMost(Duration.ofSeconds(15))
                .until(() -> servers.get(0).awaitedRequests().getAsInt() == 0);
        opened.remove(servers.get(0).stop());
        servers.get(0).stop().close();
        await().atMost(PATIENCE).until(() -> !isAWriteBlocked());
    }

    @Test
    void lostConnectionsAreReplacedWithoutLosingAMessage() throws Exception {
        start(Proof.SECRET, Duration.ofSeconds(8));
        for (Relay relay : relays) {
            pair.awaitStreams();
            int changes = pair.changes(1).size();

            relay.resetConnections();

            pair.assertBothLanesWork();
            await().atMost(PATIENCE).until(() -> pair.changes(1).size() > changes);
        }
        pair.awaitStreams();
        pair.assertBothLanesWork();
    }

    private final class Application extends HttpServlet {

        private static final long serialVersionUID = 1L;

        private final transient PeerFilter peers;

        private Application(HttpTransport transport) {
            peers = new PeerFilter("/omnipaxos", () -> transport.endpoint());
        }

        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response)
                throws IOException, ServletException {
            peers.doFilter(request, response, (slow, unused) -> {
                held.incrementAndGet();
                release.join();
            });
        }
    }
}
