package io.omnipaxos.internal.spring.node;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.timeout;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.http.server.PeerServer;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.client.MembersClient;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.spring.node.TransportFactory;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.storage.memory.MemoryStorage;
import io.omnipaxos.transport.PeerConnection;
import io.omnipaxos.transport.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Node 4 joins nodes 1, 2 and 3, which are in configuration 6. */
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
@Tag("component")
class JoiningTests {

    private static final String SECRET = "a secret that has more than 32 characters";
    private static final ClusterConfiguration ALONE = ClusterConfiguration.majority(1, List.of(4L));

    private final MemoryStorage storage = new MemoryStorage();
    private final List<ClusterConfiguration> toldToTheTransport = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private volatile @Nullable URI member;
    private volatile @Nullable Error fault;
    private final List<OmniPaxosNode> made = new CopyOnWriteArrayList<>();
    private final NodeLifeCycle lifeCycle = node(NoMessages::new);
    private final RestartableNode node = LifeCycles.facadeOf(lifeCycle);

    private NodeLifeCycle node(TransportFactory transports) {
        NodeFactory factory = new NodeFactory(
                NodeSettings.defaults("omnipaxos", 4, ALONE),
                () -> storage,
                transports,
                this::make,
                this::memberToAsk,
                () -> new MembersClient(http(4, SECRET)));
        return LifeCycles.of(NodeSource.embedded(factory, false, List.of()));
    }

    private @Nullable URI memberToAsk() {
        Error present = fault;
        if (present != null) {
            throw present;
        }
        return member;
    }

    private OmniPaxosNode make(NodeSettings settings, Storage open, Transport transport) {
        assertThat(open).isSameAs(storage);
        OmniPaxosNode next = mock(OmniPaxosNode.class);
        NodeStatus status = mock(NodeStatus.class);
        given(status.configuration()).willReturn(settings.configuration());
        given(next.settings()).willReturn(settings);
        given(next.status()).willReturn(status);
        made.add(next);
        return next;
    }

    @AfterEach
    void closeAll() throws Exception {
        lifeCycle.end();
        for (AutoCloseable each : open) {
            each.close();
        }
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("omnipaxos-4-join")));
    }

    @Test
    void startsInTheConfigurationThatAMemberTells() throws Exception {
        member(0, SECRET);

        lifeCycle.start();

        await().until(() -> node.status().isPresent());
        ClusterConfiguration told = configuration(Map.of(1L, String.valueOf(member), 2L, "http://two:8080"));
        assertThat(status().configuration()).isEqualTo(told);
        then(made.get(0)).should().start();
        then(made.get(0)).should(never()).stand();
        assertThat(toldToTheTransport).startsWith(told);
        assertThat(node.joining()).contains("learns what the members have decided");
    }

    /** Its log may lack the end of what was decided before that configuration, in which it may be named by now. */
    @Test
    void goesOnFromThereWhateverAMemberWouldTellItLater() throws Exception {
        member(0, SECRET);
        lifeCycle.start();
        await().until(() -> node.status().isPresent());
        ClusterConfiguration told = status().configuration();

        assertThat(storage.state().membership()).isEqualTo(Membership.in(told));
    }

    @Test
    void learnsUpToTheConfigurationThatNamesItsStorageBeforeItIsAMember() throws Exception {
        HttpTransport transport = memberTransport(0, SECRET);
        transport.members(ClusterConfiguration.majority(6, List.of(1L, 2L, 3L, 4L))
                .with(new TreeMap<>(Map.of(4L, storage.identity()))));

        lifeCycle.start();

        await().until(() -> node.status().isPresent());
        ClusterConfiguration learner = storage.state().membership().configuration();
        assertThat(learner.id()).isEqualTo(5);
        assertThat(learner.nodes()).containsExactly(1L, 2L, 3L);
        assertThat(node.joining()).isPresent();
    }

    @Test
    void asksAgainAfterAnError() throws Exception {
        member = URI.create("http://127.0.0.1:" + FreePorts.one());
        lifeCycle.start();

        fault = new NoClassDefFoundError("missing/Codec");

        await().until(() -> node.joining().orElse("").contains("missing/Codec"));
        fault = null;
        member(0, SECRET);
        await().until(() -> node.status().isPresent());
    }

    @Test
    void waitsForAMemberThatIsStartedLaterAndSaysWhy(CapturedOutput output) throws Exception {
        int port = FreePorts.one();
        member = URI.create("http://127.0.0.1:" + port);

        lifeCycle.start();
        lifeCycle.stand();

        String refused = "asks for the members of the cluster until a member responds: connection refused: " + member
                + "/omnipaxos/members";
        await().until(() -> node.joining().orElse("").equals(refused));
        assertThat(node.status()).isEmpty();
        assertThat(node.leadership().isLeader()).isFalse();
        member(port, SECRET);
        await().until(() -> node.status().isPresent());
        then(made.get(0)).should(timeout(10_000)).stand();
        assertThat(output).containsOnlyOnce("Node 4 joins: " + refused).doesNotContain("\tat ");
    }

    @Test
    void waitsForAUrlThatIsNotKnownYet() throws Exception {
        member = URI.create("http://127.0.0.1:" + FreePorts.one());
        lifeCycle.start();
        member = null;
        await().until(() -> node.joining().orElse("").endsWith("the URL of a member is not known yet"));

        member(0, SECRET);

        await().until(() -> node.status().isPresent());
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 409, 503})
    void tellsWhyItIsRefusedAndAsksAgain(int status) throws Exception {
        WireMockServer refusing = server(aResponse()
                .withStatus(status)
                .withHeader("Content-Type", "application/problem+json")
                .withBody("{\"status\":" + status + ",\"detail\":\"these words\"}"));
        member = URI.create(refusing.baseUrl());

        lifeCycle.start();

        await().until(() -> node.joining().orElse("").endsWith(": " + status + ": these words"));
        assertAsksAgain(refusing);
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"CONNECTION_RESET_BY_PEER", "EMPTY_RESPONSE", "RANDOM_DATA_THEN_CLOSE", "MALFORMED_RESPONSE_CHUNK"
            })
    void asksAgainAfterABrokenAnswer(Fault fault) throws Exception {
        WireMockServer broken = server(aResponse().withFault(fault));
        member = URI.create(broken.baseUrl());

        lifeCycle.start();

        await().until(() -> node.joining().orElse("").endsWith("/omnipaxos/members"));
        assertAsksAgain(broken);
    }

    @Test
    void asksAgainAfterAnAnswerOfSomethingElse() throws Exception {
        WireMockServer page = server(aResponse().withBody("<html>").withHeader("Content-Type", "text/html"));
        member = URI.create(page.baseUrl());

        lifeCycle.start();

        await().until(() -> node.joining().orElse("").contains("the response did not come from a cluster node"));
        assertAsksAgain(page);
    }

    @Test
    void asksAgainAfterGarbage() throws Exception {
        WireMockServer garbage =
                server(aResponse().withBody(new byte[500]).withHeader("Content-Type", "application/cbor"));
        member = URI.create(garbage.baseUrl());

        lifeCycle.start();

        // Before it is read, as it is not signed.
        await().until(() -> node.joining().orElse("").contains("the signature of the response does not match"));
        assertAsksAgain(garbage);
    }

    @Test
    void isRefusedWithAnotherSecret() throws Exception {
        member(0, "another secret that has 32 characters");

        lifeCycle.start();

        await().until(() -> node.joining().orElse("").contains("do both nodes have the same shared-secret?"));
        assertThat(node.status()).isEmpty();
    }

    @Test
    void asksNobodyWhereItsStorageKnowsTheConfiguration(CapturedOutput output) {
        ClusterConfiguration stored = configuration(Map.of(1L, "http://one:8080", 2L, "http://two:8080"));
        storage.write(WriteBatch.membership(Membership.in(stored)));
        member = URI.create("http://127.0.0.1:1");

        lifeCycle.start();

        assertThat(status().configuration()).isEqualTo(stored);
        assertThat(output)
                .contains("Node 4 continues with the stored configuration 6 of the nodes [1, 2, 3] and does"
                        + " not request one from other nodes");
        assertThat(node.joining()).isPresent();
    }

    /** As after a start with the peers of a cluster whose membership has never changed. */
    @Test
    void asksForTheAddressesWhereItsStorageHasNoneAndKeepsTheStoredConfiguration() throws Exception {
        ClusterConfiguration stored = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L));
        storage.write(WriteBatch.membership(Membership.in(stored)));
        member(0, SECRET);

        lifeCycle.start();

        await().until(() -> node.status().isPresent());
        assertThat(toldToTheTransport)
                .startsWith(
                        stored.withAddresses(new TreeMap<>(Map.of(1L, String.valueOf(member), 2L, "http://two:8080"))));
        assertThat(status().configuration()).isEqualTo(stored);
        assertThat(storage.state().membership()).isEqualTo(Membership.in(stored));
    }

    @Test
    void aMemberDoesNotWaitForAddresses() {
        ClusterConfiguration stored = ClusterConfiguration.majority(1, List.of(1L, 2L, 4L));
        storage.write(WriteBatch.membership(Membership.in(stored)));
        member = URI.create("http://127.0.0.1:1");

        lifeCycle.start();

        assertThat(status().configuration()).isEqualTo(stored);
    }

    @Test
    void goesOnInTheConfigurationOfItsStorageWhateverThePropertiesSay(CapturedOutput output) {
        ClusterConfiguration stored = ClusterConfiguration.majority(7, List.of(2L, 4L));
        storage.write(WriteBatch.membership(Membership.in(stored)));

        lifeCycle.start();

        // The node reads the stored membership itself, and compares it with the configured one.
        assertThat(status().configuration()).isEqualTo(ALONE);
        assertThat(toldToTheTransport).startsWith(stored);
        assertThat(node.joining()).isEmpty();
        assertThat(output)
                .contains(
                        "Node 4 is using the stored membership: configuration 7, nodes [2, 4], read quorum 2, write quorum 2."
                                + " The properties name configuration 1 and nodes [4], and by default supply addresses only");
    }

    @Test
    void saysNothingWhereStorageAndPropertiesAgree(CapturedOutput output) {
        storage.write(WriteBatch.membership(Membership.in(ALONE)));

        lifeCycle.start();

        assertThat(output).doesNotContain("does not request one from other nodes");
    }

    @Test
    void beginsWithThePropertiesWhereItIsNotToJoin() {
        lifeCycle.start();

        assertThat(status().configuration()).isEqualTo(ALONE);
        assertThat(node.joining()).isEmpty();
    }

    @Test
    void asksNoMoreOnceItIsClosedAndClosesItsStorage() throws Exception {
        member = URI.create("http://127.0.0.1:" + FreePorts.one());
        lifeCycle.start();

        lifeCycle.end();

        assertThat(node.joining()).isEmpty();
        assertThatExceptionOfType(StorageException.class).isThrownBy(storage::state);
        lifeCycle.end();
    }

    /** The context is there already, so that nothing is left but to say it. */
    @Test
    void saysWhyItCouldNotBeStartedInTheEnd() throws Exception {
        NodeLifeCycle broken = node(() -> {
            throw new IllegalStateException("no port");
        });
        member(0, SECRET);

        broken.start();

        await().until(() -> broken.failure().orElse("").equals("could not be started: no port"));
        assertThatExceptionOfType(StorageException.class).isThrownBy(storage::state);
        broken.end();
    }

    @Test
    void saysWhichClassIsMissingWhereItCouldNotBeStartedInTheEnd() throws Exception {
        NodeLifeCycle broken = node(() -> {
            throw new NoClassDefFoundError("a/web/Server");
        });
        member(0, SECRET);

        broken.start();

        await().until(() -> broken.failure()
                .orElse("")
                .equals("could not be started: java.lang.NoClassDefFoundError: a/web/Server"));
        assertThat(broken.joining()).isEmpty();
        assertThatExceptionOfType(StorageException.class).isThrownBy(storage::state);
        broken.end();
    }

    @Test
    void closesWhatIsOpenWhereTheNodeCannotBeMade() {
        Transport transport = mock(Transport.class);
        NodeFactory factory = new NodeFactory(
                NodeSettings.defaults("omnipaxos", 4, ALONE),
                () -> storage,
                () -> transport,
                (settings, open, carrying) -> {
                    throw new NoClassDefFoundError("a/state/Machine");
                },
                () -> null,
                () -> new MembersClient(http(4, SECRET)));

        assertThatExceptionOfType(NoClassDefFoundError.class)
                .isThrownBy(LifeCycles.of(NodeSource.embedded(factory, false, List.of()))::start);

        then(transport).should().close();
        assertThatExceptionOfType(StorageException.class).isThrownBy(storage::state);
    }

    private void assertAsksAgain(WireMockServer server) throws Exception {
        int asked = server.getAllServeEvents().size();
        await().until(() -> server.getAllServeEvents().size() > asked);
        assertThat(node.status()).isEmpty();

        member(0, SECRET);

        await().until(() -> node.status().isPresent());
    }

    /** Its storage is new, but its pid is not. */
    @Test
    void beginsAsAMemberWhereItIsOneAlready() throws Exception {
        HttpTransport transport = memberTransport(0, SECRET);
        transport.members(ClusterConfiguration.majority(6, List.of(1L, 4L)));

        lifeCycle.start();

        await().until(() -> node.status().isPresent());
        assertThat(node.joining()).isEmpty();
    }

    private NodeStatus status() {
        return node.status().orElseThrow();
    }

    private static ClusterConfiguration configuration(Map<Long, String> addresses) {
        return new ClusterConfiguration(6, List.of(1L, 2L, 3L), Quorums.majority(3), new TreeMap<>(addresses));
    }

    /** Starts node 1, which knows where node 2 is. */
    private URI member(int port, String secret) {
        memberTransport(port, secret);
        return Objects.requireNonNull(member);
    }

    private HttpTransport memberTransport(int port, String secret) {
        HttpTransport transport = new HttpTransport(http(1, secret), pid -> null);
        PeerServer server = new PeerServer(transport, port);
        server.open();
        transport.members(configuration(Map.of(2L, "http://two:8080")));
        transport.start(new NobodyReceives());
        open.add(transport);
        open.add(server);
        member = URI.create("http://127.0.0.1:" + server.port());
        return transport;
    }

    private WireMockServer server(ResponseDefinitionBuilder answer) {
        WireMockServer server = new WireMockServer(options().dynamicPort());
        server.start();
        server.stubFor(any(anyUrl()).willReturn(answer));
        open.add(server::stop);
        return server;
    }

    private static HttpTransportSettings http(long pid, String secret) {
        return new HttpTransportSettings(
                "omnipaxos",
                pid,
                "/omnipaxos",
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                64 * 1024,
                secret == null ? PeerSecurity.NONE : PeerSecurity.sharedSecret(secret),
                true);
    }

    private final class NoMessages implements Transport {

        @Override
        public void start(Receiver receiver) {}

        @Override
        public void send(List<Envelope> envelopes) {}

        @Override
        public void members(ClusterConfiguration configuration) {
            toldToTheTransport.add(configuration);
        }

        @Override
        public Map<Long, PeerConnection> connections() {
            return Map.of();
        }

        @Override
        public void close() {}
    }

    private static final class NobodyReceives implements Transport.Receiver {

        @Override
        public boolean received(Envelope envelope) {
            return false;
        }

        @Override
        public void reconnected(long pid) {}
    }
}
