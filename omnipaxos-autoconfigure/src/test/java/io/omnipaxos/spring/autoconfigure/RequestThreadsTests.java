package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.spring.work.WebThreads;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.BusyServer;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import io.omnipaxos.spring.shedlock.OmniPaxosLockProvider;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.apache.coyote.AbstractProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableWebApplicationContext;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.boot.web.server.servlet.context.ServletWebServerApplicationContext;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Callers that wait for the cluster on the threads that also serve the peers. */
@Timeout(120)
@SuppressWarnings("try")
class RequestThreadsTests {

    private static final Duration LONG = Duration.ofHours(1);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final WebApplicationContextRunner contextRunner = new WebApplicationContextRunner(
                    AnnotationConfigServletWebServerApplicationContext::new)
            .withConfiguration(AutoConfigurations.of(
                    OmniPaxosAutoConfiguration.class,
                    OmniPaxosMvcAutoConfiguration.class,
                    TomcatServletWebServerAutoConfiguration.class,
                    DispatcherServletAutoConfiguration.class,
                    WebMvcAutoConfiguration.class))
            .withBean(Shop.class)
            .withPropertyValues(
                    "server.port=0",
                    "server.address=127.0.0.1",
                    "server.tomcat.threads.min-spare=1",
                    "server.tomcat.threads.max=2",
                    "omnipaxos.storage.type=memory");

    @Test
    void aNodeThatIsCutOffRefusesTheExcess() throws Exception {
        try (ServerSocket own = silentServer();
                ServerSocket peer = silentServer()) {
            contextRunner
                    .withPropertyValues(
                            "omnipaxos.pid=1",
                            "omnipaxos.peers.1=http://127.0.0.1:" + own.getLocalPort(),
                            "omnipaxos.peers.2=http://127.0.0.1:" + peer.getLocalPort())
                    .run(context -> assertThat(burst(context)).allSatisfy(response -> {
                        assertThat(response.statusCode()).isEqualTo(503);
                        assertThat(response.headers().firstValue("Retry-After")).hasValue("1");
                    }));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 100, 600, false", "1, 600, 600, true", "2, 100, 600, false", "2, 600, 100, true"})
    void aKnownLeaderWhoseHeartbeatsAreMissingCountsAsLost(
            long leader, long silenceOf2, long silenceOf3, boolean cutOff) {
        NodeStatus status = mock();
        given(status.pid()).willReturn(1L);
        given(status.leader()).willReturn(new Leader(leader, new Ballot(1, 1, 0, leader)));
        given(status.configuration()).willReturn(new ClusterConfiguration(1, List.of(1L, 2L, 3L), Quorums.majority(3)));
        given(status.peers()).willReturn(List.of(silentFor(2, silenceOf2), silentFor(3, silenceOf3)));

        assertThat(RequestThreadsFilter.isCutOff(status, Duration.ofMillis(500)))
                .isEqualTo(cutOff);
    }

    @ParameterizedTest
    @CsvSource({"100, false", "600, true"})
    void aHandoverWhileAMemberIsDownRefusesNothing(long leaderlessMillis, boolean cutOff) {
        NodeStatus status = mock();
        given(status.leaderless()).willReturn(Duration.ofMillis(leaderlessMillis));
        given(status.configuration()).willReturn(new ClusterConfiguration(1, List.of(1L, 2L, 3L), Quorums.majority(3)));
        given(status.peers()).willReturn(List.of(silentFor(2, 100), silentFor(3, 60_000)));

        assertThat(RequestThreadsFilter.isCutOff(status, Duration.ofMillis(500)))
                .isEqualTo(cutOff);
    }

    private static NodeStatus.PeerStatus silentFor(long pid, long millis) {
        return new NodeStatus.PeerStatus(pid, millis < 1000, Duration.ofMillis(millis), null, null, null, null, false);
    }

    @Test
    void aLoneNodeServesTheWholeBurst() {
        contextRunner.run(context ->
                assertThat(burst(context)).extracting(HttpResponse::statusCode).containsOnly(200));
    }

    @Test
    void theLimitFollowsACustomizedPool() {
        contextRunner
                .withBean(
                        TomcatConnectorCustomizer.class,
                        () -> connector -> ((AbstractProtocol<?>) connector.getProtocolHandler()).setMaxThreads(7))
                .withPropertyValues("server.tomcat.threads.max=0")
                .run(context -> assertThat(WebThreads.max(context.getSourceApplicationContext()))
                        .isEqualTo(7));
    }

    @Test
    void aRefusedWaiterLeavesNoLockTaken() {
        contextRunner.run(context -> {
            FencedLocks locks = context.getBean(FencedLocks.class);
            Coordinator coordinator = context.getBean(Coordinator.class);
            BooleanSupplier isQueued =
                    () -> coordinator.listLocks("", "", 1).get(0).waiters() > 0;

            try (FencedLock held = locks.tryLock("a", LONG).orElseThrow()) {
                assertRefused(BusyServer.failureOf(
                        isQueued, () -> locks.tryLock("a", LONG, Instant.now().plus(LONG))));
                await().until(() -> !isQueued.getAsBoolean());
                Thread.currentThread().interrupt();
                assertRefused(BusyServer.failureOf(isQueued, new OmniPaxosLockRegistry(locks, "").obtain("a")::lock));
                assertThat(Thread.interrupted()).isTrue();
            }

            await().until(() -> coordinator.listLocks("", "", 1).isEmpty());
        });
    }

    @Test
    void shedLockDoesNotTakeARefusalForAnotherHolder() {
        LockConfiguration lock = new LockConfiguration(Instant.now(), "a", LONG, Duration.ZERO);
        contextRunner.run(context -> assertRefused(BusyServer.failureOf(
                () -> true, () -> new OmniPaxosLockProvider(context.getBean(FencedLocks.class)).lock(lock))));
    }

    private static void assertRefused(Throwable failure) {
        assertThat(failure).isInstanceOf(LockException.class).hasMessageContaining("omnipaxos.transport.port");
    }

    private static ServerSocket silentServer() throws Exception {
        return new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    }

    private List<HttpResponse<String>> burst(AssertableWebApplicationContext context) {
        int port = context.getSourceApplicationContext(ServletWebServerApplicationContext.class)
                .getWebServer()
                .getPort();
        var responses = Stream.of("/lock", "/lock", "/lock", "/map", "/map", "/once")
                .map(path -> HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(Duration.ofMinutes(1))
                        .build())
                .map(request -> client.sendAsync(request, BodyHandlers.ofString()))
                .toList();
        return responses.stream().map(CompletableFuture::join).toList();
    }

    @RestController
    static class Shop {

        private final ReplicatedMaps maps;

        Shop(ReplicatedMaps maps) {
            this.maps = maps;
        }

        @GetMapping("/lock")
        @Exclusive(key = "'stock'", waitFor = "1h")
        public void lock() {}

        @GetMapping("/map")
        public void map() {
            maps.get("stock").put("a", "1");
        }

        @GetMapping("/once")
        @RunOnce("seed")
        public void once() {}
    }
}
