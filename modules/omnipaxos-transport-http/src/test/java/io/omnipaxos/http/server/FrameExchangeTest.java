package io.omnipaxos.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.http.Nodes;
import io.omnipaxos.http.authentication.MessageSigner;
import io.omnipaxos.http.protocol.Batch;
import io.omnipaxos.http.protocol.Frame;
import io.omnipaxos.http.protocol.Lane;
import io.omnipaxos.http.protocol.MessageCodec;
import io.omnipaxos.http.protocol.PeerHeaders;
import io.omnipaxos.http.protocol.PeerService;
import io.omnipaxos.http.protocol.RequestIdentity;
import io.omnipaxos.message.Envelope;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 2 talks to node 1 on an upgraded connection. */
class FrameExchangeTest {

    private static final String URL = "https://node-1.example";

    private final MessageCodec codec = new MessageCodec(Nodes.MAX_BYTES);
    private final MessageSigner signer = new MessageSigner("a secret that both have");
    private final Node node = new Node();
    private final PeerEndpoint endpoint = new PeerEndpoint(
            Nodes.settings(1, "a secret that both have"), codec, signer, "boot1", URL, node, System::nanoTime);

    private String session = "";
    private FrameExchange exchange;

    @BeforeEach
    void upgrade() {
        session = Objects.requireNonNull(upgrade(identity(1), Map.of("Upgrade", Frame.PROTOCOL), true, false)
                .headers()
                .get(PeerHeaders.SESSION));
        PeerAnswer answer = upgrade(identity(2), Map.of("Upgrade", Frame.PROTOCOL), true, false);
        assertThat(answer.status()).isEqualTo(101);
        assertThat(answer.headers()).containsEntry("Upgrade", Frame.PROTOCOL).containsEntry("Connection", "Upgrade");
        exchange = Objects.requireNonNull(answer.upgrade());
        byte[] hello = codec.encode(new Batch("omnipaxos", 2, 1, "boot", List.of()));
        assertThat(answerOf(exchange, new Frame(3, signer.signRequest(identity(3), hello), hello)))
                .isNotNull();
    }

    @Test
    void whoIsOfAnotherClusterIsNotHeard() {
        FrameExchange other =
                Objects.requireNonNull(upgrade(identity(4), Map.of("Upgrade", Frame.PROTOCOL), true, false)
                        .upgrade());
        byte[] hello = codec.encode(new Batch("elsewhere", 2, 1, "boot", List.of()));

        assertThat(answerOf(other, new Frame(5, signer.signRequest(identity(5), hello), hello)))
                .isNull();
        assertThat(answerOf(other, request(6))).isNull();
        assertThat(node.received).isEmpty();
    }

    @Test
    void requestsAreHandedOverAndAnsweredWithWhatWaits() throws Exception {
        for (int counter = 4; counter < 10; counter++) {
            Frame answer = Objects.requireNonNull(answerOf(exchange, request(counter)));

            assertThat(node.received).last().isEqualTo(Nodes.heartbeat(2, 1, counter));
            assertThat(answer.counter()).isEqualTo(counter);
            Batch frame = new Batch("omnipaxos", 1, 2, "boot1", List.of());
            assertThat(codec.decodeMessages(answer.body(), frame).envelopes())
                    .containsExactly(Nodes.heartbeat(1, 2, 9));
            assertThat(signer.isAnswerSigned(identity(counter), 200, "", URL, answer.body(), answer.signature()))
                    .isTrue();
            assertThat(signer.isAnswerSigned(identity(counter + 1), 200, "", URL, answer.body(), answer.signature()))
                    .isFalse();
        }
    }

    @Test
    void aRepeatedOrAlteredRequestEndsTheConnection() {
        Frame good = request(10);
        assertThat(answerOf(exchange, good)).isNotNull();

        assertThat(answerOf(exchange, good)).isNull();
        assertThat(answerOf(exchange, new Frame(4, good.signature(), good.body())))
                .isNull();
        assertThat(answerOf(exchange, new Frame(5, "", request(5).body()))).isNull();
        byte[] garbage = {1, 2, 3};
        assertThat(answerOf(exchange, new Frame(6, signer.signRequest(identity(6), garbage), garbage)))
                .isNull();
        assertThat(node.received).hasSize(1);
    }

    @Test
    void theConnectionEndsWithTheMembershipAndWithTheNode() {
        node.members = List.of(1L);
        assertThat(answerOf(exchange, request(11))).isNull();
        node.members = List.of(1L, 2L);
        assertThat(answerOf(exchange, request(4))).isNotNull();
        node.running = false;
        assertThat(answerOf(exchange, request(5))).isNull();
    }

    /** Both ends could write long messages, and nobody read. */
    @Test
    void theLogStaysWithHttpWhileItLeavesWithAnswers() {
        Map<String, String> offer = Map.of("Upgrade", Frame.PROTOCOL);
        RequestIdentity ofLog = new RequestIdentity(2, 1, "boot", 4, session, Lane.LOG, "");
        FrameExchange log =
                Objects.requireNonNull(upgrade(ofLog, offer, true, false).upgrade());
        node.answersWithLog = true;

        assertThat(answerOf(log, request(5))).isNull();
        assertThat(upgrade(ofLog.withCounter(6), offer, true, false).status()).isEqualTo(426);
        assertThat(answerOf(exchange, request(7))).isNotNull();
    }

    @Test
    void whoIsNoMemberOrBehindAProxyStaysWithHttp() {
        Map<String, String> offer = Map.of("Upgrade", Frame.PROTOCOL);

        assertThat(upgrade(identity(13), Map.of(), true, false).status()).isEqualTo(426);
        assertThat(upgrade(identity(4), Map.of("Upgrade", "websocket"), true, false)
                        .status())
                .isEqualTo(426);
        assertThat(upgrade(identity(5), offer, false, false).status()).isEqualTo(426);
        assertThat(upgrade(identity(6), offer, false, true).status()).isEqualTo(426);
        assertThat(upgrade(identity(8), offer, true, true).status())
                .as("the web server only suspects a proxy")
                .isEqualTo(101);
        node.members = List.of(1L);
        assertThat(upgrade(identity(7), offer, true, false).status()).isEqualTo(426);
        assertThat(node.received).isEmpty();
    }

    /** Null if the connection is to be closed instead. */
    private static @Nullable Frame answerOf(FrameExchange exchange, Frame request) {
        AtomicReference<@Nullable Frame> answer = new AtomicReference<>();
        return exchange.answer(request, answer::set) ? answer.get() : null;
    }

    private Frame request(long counter) {
        byte[] body = codec.encodeMessages(List.of(Nodes.heartbeat(2, 1, counter)));
        return new Frame(counter, signer.signRequest(identity(counter), body), body);
    }

    private RequestIdentity identity(long counter) {
        return new RequestIdentity(2, 1, "boot", counter, session, Lane.HEARTBEAT, "");
    }

    private PeerAnswer upgrade(
            RequestIdentity identity, Map<String, String> offer, boolean upgradable, boolean forwarded) {
        byte[] body = {};
        Map<String, String> headers = new HashMap<>(offer);
        headers.put("Content-Type", MessageCodec.CONTENT_TYPE);
        headers.put(PeerHeaders.SENDER, "2");
        headers.put(PeerHeaders.RECEIVER, "1");
        headers.put(PeerHeaders.BOOT, "boot");
        headers.put(PeerHeaders.LANE, identity.lane().wireName());
        headers.put(PeerHeaders.COUNTER, Long.toString(identity.counter()));
        headers.put(PeerHeaders.SIGNATURE, signer.signRequest(identity, body));
        if (!identity.session().isEmpty()) {
            headers.put(PeerHeaders.SESSION, identity.session());
        }
        return endpoint.handle(new PeerRequest(
                PeerService.FRAMES,
                "POST",
                headers::get,
                body.length,
                InetAddress.getLoopbackAddress(),
                forwarded,
                false,
                upgradable,
                new ByteArrayInputStream(body)));
    }

    private static final class Node implements PeerEndpoint.Inbound {

        private final List<Envelope> received = new ArrayList<>();
        private List<Long> members = List.of(1L, 2L);
        private boolean running = true;
        private boolean answersWithLog;

        @Override
        public boolean answersWithLog(long pid, Lane lane) {
            return answersWithLog && lane == Lane.LOG;
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public List<Envelope> exchange(Batch batch, Lane lane, String advertisedUrl) {
            received.addAll(batch.envelopes());
            return List.of(Nodes.heartbeat(1, 2, 9));
        }

        @Override
        public boolean isMember(long pid) {
            return members.contains(pid);
        }

        @Override
        public @Nullable ClusterConfiguration members() {
            return null;
        }
    }
}
