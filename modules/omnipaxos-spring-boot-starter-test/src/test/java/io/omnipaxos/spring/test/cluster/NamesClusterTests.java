package io.omnipaxos.spring.test.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.routing.LeaderHttpRequestInterceptor;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Node 1 is the preferred cluster leader and never holds the name, so that requests must follow the name. */
@Tag("long")
class NamesClusterTests {

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(3)
                .application(Application.class)
                .webServer()
                .property("server.address", "127.0.0.1")
                .property("omnipaxos.election-tick-timeout", 100)
                .property("omnipaxos.names.rebalance-interval", "0s")
                .property(1, "omnipaxos.leader-priority", 10)
                .property(1, "omnipaxos.names.excluded", "invoices")
                .property("management.endpoints.web.exposure.include", "omnipaxos")
                .property("management.endpoint.omnipaxos.access", "unrestricted")
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void requestsReachTheHolderOfTheName() throws Exception {
        long holder = cluster.awaitLeader("invoices");

        for (long pid : List.of(1L, 5 - holder)) {
            assertThat(send(request(pid, "/forwarded")).body()).isEqualTo(String.valueOf(holder));
            assertThat(send(request(pid, "/redirected")).headers().firstValue("Location"))
                    .contains(url(holder) + "/redirected");
            HttpResponse<String> rejected = send(request(pid, "/rejected"));
            assertThat(rejected.statusCode()).isEqualTo(503);
            assertThat(json(rejected).at("/leader/url").asString()).isEqualTo(url(holder));
        }
    }

    @Test
    void aClientCallsTheHolderOfTheName() {
        long holder = cluster.awaitLeader("invoices");
        RestClient client = RestClient.builder()
                .requestInterceptor(cluster.bean(1, LeaderHttpRequestInterceptor.class)
                        .forName(cluster.bean(1, Leaderships.class), "invoices"))
                .build();

        assertThat(client.get().uri("http://leader/rejected").retrieve().body(String.class))
                .isEqualTo(String.valueOf(holder));
    }

    @Test
    void theEndpointShowsAndMovesTheName() throws Exception {
        long holder = cluster.awaitLeader("invoices");
        long other = 5 - holder;
        await().until(() -> name(holder).path("candidates").size() == 2);
        long token = name(1).path("fencingToken").asLong();

        assertThat(act(1, "resign", "invoices", null).body()).contains("REFUSED", "ask node " + holder);
        assertThat(act(holder, "transfer", "invoices", 1L).body())
                .contains("REFUSED", "candidates are [" + other + "]");
        assertThat(act(holder, "resign", "Invoices", null).statusCode()).isEqualTo(400);
        assertThat(act(holder, "resign", "", null).statusCode()).isEqualTo(400);
        assertThat(act(holder, "snapshot", "invoices", null).statusCode()).isEqualTo(400);

        assertThat(act(holder, "transfer", "invoices", other).statusCode()).isEqualTo(200);
        assertThat(cluster.awaitLeader("invoices")).isEqualTo(other);
        assertThat(name(1).path("holder").asLong()).isEqualTo(other);
        assertThat(name(1).path("fencingToken").asLong()).isGreaterThan(token);

        assertThat(act(other, "resign", "invoices", null).statusCode()).isEqualTo(200);
        assertThat(cluster.awaitLeader("invoices")).isEqualTo(holder);
    }

    @Test
    void theEndpointMovesTheNameOnlyFromTheExpectedHolder() throws Exception {
        long holder = cluster.awaitLeader("invoices");
        long other = 5 - holder;
        await().until(() -> name(holder).path("candidates").size() == 2);
        String resign = "{\"action\":\"resign\",\"name\":\"invoices\",\"from\":%d}";

        assertThat(post(holder, resign.formatted(other)).body())
                .contains("REFUSED", "node " + holder + " holds 'invoices' now, not node " + other);
        assertThat(cluster.leader("invoices")).hasValue(holder);

        assertThat(post(holder, resign.formatted(holder)).statusCode()).isEqualTo(200);
        assertThat(cluster.awaitLeader("invoices")).isEqualTo(other);
    }

    @Test
    void aGracefulShutdownMovesTheName() throws Exception {
        long holder = cluster.awaitLeader("invoices");

        cluster.stop(holder);

        assertThat(cluster.awaitLeader("invoices")).isEqualTo(5 - holder);
        assertThat(cluster.leader("invoices")).hasValue(5 - holder);
        cluster.restart(holder);
    }

    @Test
    void aLockExcludesOtherNodesAndTheEndpointCountsIt() throws Exception {
        cluster.awaitLeader();
        try (FencedLock lock =
                cluster.bean(1, FencedLocks.class).tryLock("customer-7").orElseThrow()) {
            assertThat(cluster.bean(2, FencedLocks.class).tryLock(lock.key())).isEmpty();

            HttpResponse<String> status = send(request(1, "/actuator/omnipaxos"));
            assertThat(json(status).at("/coordination/locks/held").asInt()).isOne();
            assertThat(status.body()).doesNotContain(lock.key());
        }
    }

    private static JsonNode name(long pid) throws Exception {
        return json(send(request(pid, "/actuator/omnipaxos"))).at("/coordination/names/0");
    }

    private static HttpResponse<String> act(long pid, String action, String name, Long to) throws Exception {
        String body =
                "{\"action\":\"%s\",\"name\":\"%s\"%s}".formatted(action, name, to == null ? "" : ",\"to\":" + to);
        return post(pid, body);
    }

    private static HttpResponse<String> post(long pid, String body) throws Exception {
        return send(request(pid, "/actuator/omnipaxos")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private static String url(long pid) {
        return "http://127.0.0.1:" + cluster.context(pid).getEnvironment().getProperty("local.server.port");
    }

    private static HttpRequest.Builder request(long pid, String path) {
        return HttpRequest.newBuilder(URI.create(url(pid) + path));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode json(HttpResponse<String> response) {
        return JsonMapper.shared().readTree(response.body());
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Invoices.class)
    static class Application {}

    @RestController
    static class Invoices {

        private final String pid;

        Invoices(ApplicationContext context) {
            this.pid = context.getEnvironment().getProperty("omnipaxos.pid");
        }

        @LeaderOnly(name = "invoices", otherwise = LeaderOnly.Otherwise.FORWARD)
        @GetMapping("/forwarded")
        String forwarded() {
            return pid;
        }

        @LeaderOnly(name = "${invoices.name:invoices}", otherwise = LeaderOnly.Otherwise.REDIRECT)
        @GetMapping("/redirected")
        String redirected() {
            return pid;
        }

        @LeaderOnly(name = "invoices")
        @GetMapping("/rejected")
        String rejected() {
            return pid;
        }
    }
}
