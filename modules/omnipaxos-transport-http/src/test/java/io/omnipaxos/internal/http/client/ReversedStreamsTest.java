package io.omnipaxos.internal.http.client;

import static io.omnipaxos.http.StreamingPair.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.http.Certificates;
import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.LogCapture;
import io.omnipaxos.http.Nodes;
import io.omnipaxos.http.Nodes.Inbox;
import io.omnipaxos.http.StreamingPair;
import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.http.authentication.PeerTls;
import io.omnipaxos.http.server.PeerServer;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Frame;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.message.Envelope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes on dedicated ports, with a faulty network or a third party between them. */
@Timeout(90)
@Tag("component")
class ReversedStreamsTest {

    private static final String SECRET = "a secret of both";

    @RegisterExtension
    private final LogCapture log = new LogCapture();

    private final StreamingPair pair = new StreamingPair();
    private final Map<Long, PeerServer> servers = new HashMap<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        pair.close();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        opened.push(resource);
        return resource;
    }

    private int start(HttpTransportSettings settings) {
        PeerServer server = closedLater(new PeerServer(pair.start(settings), 0, InetAddress.getLoopbackAddress()));
        server.open();
        servers.put(settings.pid(), server);
        pair.addresses.put(settings.pid(), url(settings, server.port()));
        return server.port();
    }

    private static URI url(HttpTransportSettings settings, int port) {
        return URI.create((settings.security().tls() == null ? "http" : "https") + "://127.0.0.1:" + port);
    }

    private static HttpTransportSettings patient(long pid, String secret) {
        return Nodes.patient(Nodes.settings(pid, secret));
    }

    /** Starts both nodes, with a tap on the connections that node 2 opens. */
    private StreamTap startTapped(String secret) throws IOException {
        StreamTap tap = closedLater(new StreamTap(start(patient(1, secret))));
        pair.addresses.put(1L, URI.create("http://127.0.0.1:" + tap.port()));
        start(patient(2, secret));
        return tap;
    }

    /** Starts a node with short timeouts, behind a relay for the connections that the other node opens. */
    private Relay startRelayed(long pid) {
        Relay relay = closedLater(new Relay(start(Nodes.settings(pid, SECRET))));
        pair.addresses.put(pid, URI.create("http://127.0.0.1:" + relay.port()));
        return relay;
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = SECRET)
    void messagesArriveInOrderAndAreCountedOnce(String secret) throws Exception {
        start(patient(1, secret));
        start(patient(2, secret));
        pair.awaitStreams();

        for (int bytes : new int[] {1, 5_000, 60_000, 1}) {
            pair.assertArrive(pair.sendEntries(1, 7, bytes));
        }
        pair.assertBothLanesWork();

        await().atMost(PATIENCE)
                .until(() -> pair.node(1).messages().sent()
                        == pair.node(2).messages().received());
        assertThat(pair.node(1).messages().dropped()).isZero();
        assertThat(pair.changes(1)).containsExactly("active");
        assertThat(pair.inbox(1).reconnected).containsExactly(2L);
    }

    @Test
    @Tag("seeded")
    void streamsReturnAfterTheirConnectionsHaveFailedInAnyOrder() throws Exception {
        StreamTap ofFirst = startTapped(SECRET);
        StreamTap ofSecond = closedLater(new StreamTap(servers.get(2L).port()));
        pair.addresses.put(2L, URI.create("http://127.0.0.1:" + ofSecond.port()));
        pair.awaitStreams();
        List<StreamTap> taps = List.of(ofFirst, ofSecond);
        List<Integer> connections = new ArrayList<>(List.of(0, 1, 2, 3));
        Random random = new Random(Long.getLong("from", 0));

        for (boolean broken : new boolean[] {true, false}) {
            Collections.shuffle(connections, random);
            for (int connection : connections) {
                taps.get(connection / 2).setBroken(Lane.values()[connection % 2], broken);
                pair.assertBothLanesWork();
            }
            if (broken) {
                await().atMost(PATIENCE)
                        .until(() -> !pair.node(1).connections().get(2L).streaming());
            }
        }

        pair.awaitStreams();
        pair.assertBothLanesWork();
        assertThat(pair.node(1).connections().get(2L).streaming()).isTrue();
    }

    @Test
    void oneNodeCanKeepBothOnRequests() throws Exception {
        StreamTap tap = startTapped(SECRET);
        pair.node(1).disableReversedStreams();

        for (int round = 0; round < 20; round++) {
            pair.assertBothLanesWork();
        }

        assertThat(tap.requests).isEmpty();
        assertThat(pair.changes(1)).isEmpty();
        assertThat(pair.changes(2)).isEmpty();
    }

    static Stream<Named<StreamTap.Fault>> faults() {
        return Stream.of(
                Named.of("replayed", (frame, from, to) -> {
                    to.getOutputStream().write(frame);
                    to.getOutputStream().write(frame);
                }),
                Named.of("reordered", (frame, from, to) -> {
                    to.getOutputStream().write(StreamTap.frame(from));
                    to.getOutputStream().write(frame);
                }),
                Named.of("left out", (frame, from, to) -> {}),
                Named.of("cut short", (frame, from, to) -> {
                    to.getOutputStream().write(frame, 0, frame.length - 1);
                    to.shutdownOutput();
                }),
                Named.of("with another acknowledgement", (frame, from, to) -> {
                    frame[11]++;
                    to.getOutputStream().write(frame);
                }),
                Named.of(
                        "too large",
                        (frame, from, to) -> to.getOutputStream()
                                .write(ByteBuffer.allocate(4)
                                        .putInt(2 * Nodes.MAX_BYTES)
                                        .array())));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aWrongFrameEndsTheStreamAndLosesNoMessage(StreamTap.Fault fault) throws Exception {
        StreamTap tap = startTapped(SECRET);
        pair.awaitStreams();

        tap.fault.set(fault);
        List<Envelope> first = pair.sendEntries(1, 1, 100);
        await().until(() -> tap.fault.get() == null);
        List<Envelope> second = pair.sendEntries(1, 3, 100);

        assertThat(tap.closedByReceiver.await(30, TimeUnit.SECONDS)).isTrue();
        pair.assertArrive(Stream.concat(first.stream(), second.stream()).toList());
        pair.awaitStreams();
        pair.assertBothLanesWork();
    }

    @Test
    void aStreamOfAnotherClusterIsClosed() throws Exception {
        StreamTap tap = startTapped(null);
        MessageCodec codec = new MessageCodec(Nodes.MAX_BYTES);
        Envelope foreign = Nodes.entries(1, 2, 4711, 10);
        tap.fault.set((frame, from, to) -> {
            String boot = header(tap.requests.get(0), "Omnipaxos-Boot");
            byte[] first = codec.encode(new Batch("another", 1, 2, boot, List.of()));
            to.getOutputStream().write(new Frame(1, "", first).toBytes());
            to.getOutputStream().write(new Frame(0, "", codec.encodeMessages(List.of(foreign))).toBytes());
        });

        pair.awaitStreams();

        assertThat(tap.closedByReceiver.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(pair.inbox(2).received).doesNotContain(foreign);
    }

    private static String header(String head, String name) {
        return head.replaceAll("(?s).*" + name + ": ([^\r]*).*", "$1");
    }

    private String statusOf(String request) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), servers.get(1L).port())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return StreamTap.head(socket.getInputStream()).split(" ", 3)[1];
        }
    }

    @Test
    void withoutASecretOnlyTheInvitedProcessGetsAStream() throws Exception {
        StreamTap tap = startTapped(null);
        pair.awaitStreams();
        String request = tap.requests.get(0);
        String invitation = header(request, "Omnipaxos-Invitation");

        assertThat(statusOf(request.replace(invitation, "0".repeat(36)))).isEqualTo("426");
        assertThat(statusOf(request.replace("Omnipaxos-Invitation", "Other"))).isEqualTo("426");
        assertThat(statusOf(request.replace(header(request, "Omnipaxos-Boot"), "clone")))
                .isEqualTo("426");
        assertThat(statusOf(request.replace("Sender: 2", "Sender: 3"))).isEqualTo("426");
        assertThat(statusOf(request.replace("Sender: 2", "Sender: 9"))).isEqualTo("426");

        pair.assertBothLanesWork();
        assertThat(pair.changes(1)).containsExactly("active");
        assertThat(statusOf(request)).as("with the invitation").isEqualTo("101");
    }

    @Test
    void aRecordedRequestGetsNoStream() throws Exception {
        StreamTap tap = startTapped(SECRET);
        pair.awaitStreams();

        assertThat(statusOf(tap.requests.get(0))).isEqualTo("401");

        pair.assertBothLanesWork();
        assertThat(pair.changes(1)).containsExactly("active");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = SECRET)
    void aCloneTakesNoStream(String secret) throws Exception {
        StreamTap tap = startTapped(secret);
        pair.awaitStreams();
        // May include a refused request that was sent before node 1 had a response from node 2.
        List<String> requestsOfMember = List.copyOf(tap.requests);
        HttpTransport clone = closedLater(Nodes.transport(patient(2, secret), pair.addresses::get));
        Inbox inboxOfClone = new Inbox();
        clone.start(inboxOfClone);

        for (int round = 1; round <= 20; round++) {
            List<Envelope> own = List.of(Nodes.entries(2, 1, 1000 + round, 10));
            clone.send(own);
            pair.assertArrive(own);
            pair.assertArrive(pair.sendEntries(1, 2, 100));
        }

        assertThat(inboxOfClone.received).isEmpty();
        assertThat(tap.requests).isEqualTo(requestsOfMember);
        assertThat(pair.changes(1)).containsExactly("active");
    }

    @Test
    void silentStreamsAreBypassed() throws Exception {
        List<Relay> relays = List.of(startRelayed(1), startRelayed(2));
        pair.awaitStreams();

        int logged = log.text().length();
        relays.forEach(Relay::abandonConnections);
        List<Envelope> sent = pair.sendEntries(1, 3, 100);
        await().atMost(PATIENCE).until(() -> {
            pair.sendHeartbeats();
            return !pair.isStreaming(1) && !pair.isStreaming(2);
        });

        // The entries were put back, but a request on the abandoned connection may have lost them.
        await().atMost(PATIENCE).until(() -> {
            pair.sendHeartbeats();
            pair.node(1).send(sent);
            return pair.inbox(2).received.containsAll(sent) && pair.reaches(1) && pair.reaches(2);
        });
        assertThat(log.text()).contains("Node 1 cannot reach node 2: timed out");
        assertThat(log.text().substring(logged)).doesNotContain("transport.port");
    }

    @Test
    void afterACutInOneDirectionMessagesTravelWithTheResponses() throws Exception {
        startRelayed(1);
        Relay toTwo = startRelayed(2);
        pair.awaitStreams();

        toTwo.cut(Relay.Fault.DROP);
        await().atMost(PATIENCE).until(() -> {
            pair.sendHeartbeats();
            return !pair.isStreaming(1) && !pair.isStreaming(2) && pair.reaches(2) && !pair.reaches(1);
        });

        List<Envelope> sent = pair.sendEntries(1, 3, 100);
        await().atMost(PATIENCE).until(() -> {
            pair.sendHeartbeats();
            return pair.inbox(2).received.containsAll(sent);
        });
        toTwo.mend();
        pair.awaitStreams();
        pair.assertBothLanesWork();
    }

    /** Further heartbeats would extend the followers' promises to a leader that cannot hear them. */
    @Test
    void noHeartbeatFollowsOneWhoseResponseIsLate() throws Exception {
        HttpTransportSettings settings = patient(1, SECRET);
        StreamTap toOne = closedLater(new StreamTap(start(settings)));
        pair.addresses.put(1L, URI.create("http://127.0.0.1:" + toOne.port()));
        Relay toTwo = closedLater(new Relay(start(patient(2, SECRET))));
        pair.addresses.put(2L, URI.create("http://127.0.0.1:" + toTwo.port()));
        pair.awaitStreams();
        pair.assertBothLanesWork();

        // A node that hears its peer may send. So no request may follow, and no earlier frame may be in flight.
        toOne.forwardOnlyStreams();
        List<Envelope> lastHeard = List.of(Nodes.heartbeat(2, 1, 4710));
        pair.node(2).send(lastHeard);
        pair.assertArrive(lastHeard);
        toTwo.cut(Relay.Fault.HANG);

        List<Envelope> first = List.of(Nodes.heartbeat(1, 2, 4711));
        pair.node(1).send(first);
        pair.assertArrive(first);
        Duration late = settings.electionTimeout().dividedBy(8);
        await().atMost(PATIENCE)
                .until(() -> pair.node(2).connections().get(1L).lastContact().compareTo(late) > 0);
        List<Envelope> second = List.of(Nodes.heartbeat(1, 2, 4712));
        pair.node(1).send(second);

        List<Envelope> entries = pair.sendEntries(1, 1, 100);
        await().atMost(PATIENCE).until(() -> pair.inbox(2).received.containsAll(entries));
        assertThat(pair.inbox(2).received).doesNotContainAnyElementsOf(second);
        toTwo.mend();
        pair.assertArrive(second);
    }

    @Test
    void aReceiverThatStopsReadingCostsABoundedBufferAndKeepsItsStreams() throws Exception {
        start(patient(1, SECRET));
        CountDownLatch resume = new CountDownLatch(1);
        StreamTap tap = closedLater(new StreamTap(servers.get(1L).port()));
        pair.addresses.put(1L, URI.create("http://127.0.0.1:" + tap.port()));
        start(patient(2, SECRET));
        pair.awaitStreams();
        tap.fault.set((frame, from, to) -> {
            await().atMost(PATIENCE).until(() -> resume.getCount() == 0);
            to.getOutputStream().write(frame);
        });

        List<Envelope> sent = pair.sendEntries(1, 1_000, Nodes.MAX_BYTES / 2);

        // A queue of eight batches, and a window of less than two.
        long kept = sent.size() - pair.node(1).messages().dropped();
        assertThat(kept).isBetween(8L, 20L);
        resume.countDown();
        pair.assertArrive(sent.subList(0, 8));
        assertThat(pair.changes(1)).containsExactly("active");
    }

    @Test
    void theEndOfAPeerIsNoticedWithoutAMessageAndItsSuccessorGetsNewStreams() throws Exception {
        start(patient(1, SECRET));
        start(patient(2, SECRET));
        pair.awaitStreams();

        servers.get(2L).close();
        await().atMost(PATIENCE).until(() -> !pair.reaches(1));

        start(patient(2, SECRET));
        pair.awaitStreams();
        pair.assertBothLanesWork();
    }

    /** The receiver owes an acknowledgement then, but has no stream for it. */
    @Test
    void aStreamWithoutItsCounterpartIsNoFailure() throws Exception {
        Relay toOne = startRelayed(1);
        startRelayed(2);
        pair.awaitStreams();
        pair.assertArrive(pair.sendEntries(2, 1, 100));

        toOne.cut(Relay.Fault.REFUSE);
        await().atMost(PATIENCE).until(() -> !pair.isStreaming(1));

        Duration requestTimeout = Nodes.settings(1, SECRET).requestTimeout();
        await().atMost(PATIENCE)
                .until(() -> pair.node(1).connections().get(2L).lastContact().compareTo(requestTimeout) > 0);
        assertThat(log.text()).doesNotContain("ERROR");
    }

    @Test
    void aRemovedMemberLosesItsStreams() throws Exception {
        start(patient(1, SECRET));
        start(patient(2, SECRET));
        pair.awaitStreams();

        pair.node(1).members(Nodes.members(1L, 3L));

        await().atMost(PATIENCE).until(() -> !pair.isStreaming(1) && !pair.isStreaming(2));
        pair.assertBothLanesWork();
        assertThat(pair.changes(1)).containsExactly("active", "inactive");
        pair.node(1).members(Nodes.members(1L, 2L, 3L));
        pair.awaitStreams();
    }

    @Test
    void streamsFollowTheRotationOfASecret() throws Exception {
        start(patient(1, "old"));
        start(patient(2, "old"));
        for (PeerSecurity next : List.of(
                new PeerSecurity("new".repeat(32), "old".repeat(32), null),
                PeerSecurity.sharedSecret("new".repeat(32)))) {
            for (long pid = 1; pid <= 2; pid++) {
                pair.awaitStreams();
                pair.assertBothLanesWork();
                long other = 3 - pid;
                start(Nodes.patient(Nodes.secured(pid, next)));
                await().atMost(PATIENCE).until(() -> !pair.isStreaming(other));
            }
        }
        pair.awaitStreams();
        pair.assertBothLanesWork();
    }

    @Test
    void streamsAreReplacedAfterNewCertificatesAndEndWithTheTrust(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory);
        PeerTls tls = new PeerTls(certificates.material("one", "one", "two"));
        start(Nodes.patient(Nodes.secured(1, PeerSecurity.mutualTls(tls))));
        start(Nodes.patient(
                Nodes.secured(2, PeerSecurity.mutualTls(new PeerTls(certificates.material("two", "one", "two"))))));
        pair.awaitStreams();

        tls.renew(certificates.material("one", "one", "two"));
        pair.assertBothLanesWork();
        assertThat(pair.changes(1)).containsExactly("active");
        await().atMost(PATIENCE).until(() -> log.text().split("stream of node 1 with node 2 ends", -1).length > 2);
        pair.awaitStreams();
        pair.assertBothLanesWork();

        tls.renew(certificates.material("one", "one"));
        await().atMost(PATIENCE).until(() -> {
            pair.sendHeartbeats();
            return !pair.isStreaming(1) && !pair.isStreaming(2) && !pair.reaches(1);
        });
        assertThat(pair.node(1).connections().get(2L).error()).startsWith("TLS failed");
    }
}
