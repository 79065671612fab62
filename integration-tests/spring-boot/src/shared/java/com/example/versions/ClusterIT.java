package com.example.versions;

import static org.assertj.core.api.Assertions.assertThat;

import com.jayway.jsonpath.DocumentContext;
import com.jayway.jsonpath.JsonPath;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode;
import io.omnipaxos.fixtures.ProcessNode.Listener;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.util.FileSystemUtils;

/**
 * Three processes on the Spring Boot version of the module. Their logs are in {@code target/clusters}. Requests are retried,
 * because a loaded machine can cause an election at any time.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterIT {

    private static final String ENDPOINT = "/actuator/omnipaxos";
    private static final List<String> PROPERTIES = List.of(
            "omnipaxos.election-tick-timeout=30",
            "omnipaxos.dashboard.enabled=true",
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.omnipaxos.access=unrestricted",
            "management.endpoint.health.show-details=always",
            "management.health.omnipaxos-sync.enabled=true",
            "spring.jackson.property-naming-strategy=SNAKE_CASE",
            "spring.jackson.default-property-inclusion=non_null");

    private final List<Node> nodes = new ArrayList<>();

    private ProcessCluster<ProcessNode> cluster;
    private OtlpReceiver otlp;

    @BeforeAll
    void start() throws Exception {
        otlp = new OtlpReceiver();
        Path directory = Path.of("target", "clusters", getClass().getSimpleName());
        FileSystemUtils.deleteRecursively(directory);
        String classPath =
                "target/test-classes" + File.pathSeparator + Files.readString(Path.of("target/classpath.txt"));
        cluster = ProcessCluster.of(
                3,
                directory,
                JavaCommand.of(LedgerApplication.class.getName(), classPath).options("-Xmx256m"));
        cluster.connect(Listener.WEB_SERVER);
        cluster.set(PROPERTIES);
        cluster.set(AlertRules.settingsOfTheManual());
        cluster.set(otlp.properties());
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        for (int pid = 1; pid <= 3; pid++) {
            cluster.node(pid).set("HOSTNAME", "node-" + pid);
            nodes.add(new Node(pid, cluster.node(pid), client));
        }
        cluster.start();
        eventually().atMost(Duration.ofMinutes(4)).untilAsserted(() -> {
            for (Node node : nodes) {
                node.get("/actuator/health/readiness");
            }
            leader();
        });
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
        otlp.close();
    }

    @Test
    void runsOnTheExpectedVersion() throws Exception {
        for (Node node : nodes) {
            assertThat(node.get("/version")).isEqualTo(System.getProperty("expected.version"));
        }
    }

    @Test
    void everyNodeReadsAndComparesTheValuesOfEveryOther() {
        eventually().untilAsserted(() -> {
            for (Node writer : nodes) {
                for (Node reader : nodes) {
                    writer.post("/payments/one", "");
                    assertHasPayment(reader, "one");
                    assertThat(reader.post("/payments/one/cancel", "")).isEqualTo("true");
                }
            }
        });
    }

    @Test
    void theEndpointIgnoresTheJsonSettingsOfTheApplication() throws Exception {
        for (Node node : nodes) {
            assertThat(node.json(ENDPOINT).<Map<String, Object>>read("$"))
                    .containsKeys("isLeader", "withoutVote", "fencingToken");
        }
    }

    @Test
    void actionsTransferLeadershipAndTakeSnapshots() {
        for (Node next : nodes) {
            eventually().untilAsserted(() -> {
                if (!leader().equals(next)) {
                    leader().post(ENDPOINT, "{\"action\":\"transfer\",\"to\":" + next.pid() + "}");
                }
                assertThat(leader()).isEqualTo(next);
                assertThat(next.post(ENDPOINT, "{\"action\":\"snapshot\"}")).contains("DONE", "snapshotIndex");
            });
        }
    }

    @Test
    void theEndpointStreamsABackup() {
        eventually().untilAsserted(() -> {
            for (Node node : nodes) {
                node.post("/payments/backed-up", "");
                HttpResponse<String> backup =
                        node.send(node.request(ENDPOINT + "/backup").POST(HttpRequest.BodyPublishers.noBody()));

                assertThat(backup.statusCode()).isEqualTo(200);
                assertThat(backup.body()).contains("backed-up");
            }
        });
    }

    @Test
    void actionsRejectUnknownFields() throws Exception {
        for (Node node : nodes) {
            HttpResponse<String> response =
                    node.send(node.request(ENDPOINT, "{\"action\":\"reconfigure\",\"nodes\":[1,2,3],\"misspelt\":1}"));

            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("REFUSED", "misspelt");
        }
    }

    @Test
    void healthAndMetricsShowTheLeader() {
        eventually().untilAsserted(() -> {
            Node leader = leader();
            for (Node node : nodes) {
                DocumentContext health = node.json("/actuator/health");
                assertThat(health.<String>read("components.omnipaxos.status")).isEqualTo("UP");
                assertThat(health.<String>read("components.omnipaxosSync.status"))
                        .isEqualTo("UP");
                assertThat(health.<Integer>read("components.omnipaxos.details.leader"))
                        .isEqualTo(leader.pid());
                assertThat(node.json("/actuator/metrics/omnipaxos.leader").<Double>read("measurements[0].value"))
                        .isEqualTo(node.equals(leader) ? 1.0 : 0.0);
            }
            assertThat(leader.json("/actuator/metrics/omnipaxos.append").<Double>read("measurements[0].value"))
                    .isPositive();
        });
    }

    @Test
    void theAlertRulesFindTheirSeriesOverPrometheusAndOtlp() throws IOException {
        // A handover is measured from its first occurrence.
        eventually()
                .until(() -> leader().post(ENDPOINT, "{\"action\":\"resign\"}").contains("DONE"));
        List<String> needed = AlertRules.series(true);
        assertThat(needed).contains("omnipaxos_leaderless_seconds", "process_start_time_seconds");

        eventually().untilAsserted(() -> {
            Set<String> scraped = new TreeSet<>();
            for (Node node : nodes) {
                node.get("/actuator/prometheus").lines().forEach(line -> scraped.add(line.split("[{ ]", 2)[0]));
            }
            assertThat(scraped).as("Prometheus").containsAll(needed);
            assertThat(otlp.series).as("OTLP").containsAll(AlertRules.series(false));
            assertThat(otlp.instances).containsOnly("node-1", "node-2", "node-3");
        });
    }

    @Test
    void followersRejectOrForwardLeaderOnlyRequests() {
        eventually().untilAsserted(() -> {
            Node leader = leader();
            for (Node follower :
                    nodes.stream().filter(node -> !node.equals(leader)).toList()) {
                HttpResponse<String> rejected = follower.send(follower.request("/token"));
                assertThat(rejected.statusCode()).isEqualTo(503);
                assertThat(rejected.headers().firstValue("Retry-After")).isPresent();
                assertThat(JsonPath.<String>read(rejected.body(), "instance")).isEqualTo("/token");
                assertThat(follower.get("/forwarded")).isEqualTo(leader.get("/token"));
                assertThat(follower.get("/omnipaxos-dashboard/state")).contains("\"isLeader\":false");
            }
        });
    }

    @Test
    void aNameHasOneHolderAndTheEndpointTransfersIt() {
        for (Node next : nodes) {
            eventually().untilAsserted(() -> {
                int holder = next.json(ENDPOINT).<Integer>read("coordination.names[0].holder");
                if (holder != next.pid()) {
                    nodes.get(holder - 1)
                            .post(
                                    ENDPOINT,
                                    "{\"action\":\"transfer\",\"name\":\"invoices\",\"to\":" + next.pid() + "}");
                }
                for (Node node : nodes) {
                    assertThat(node.send(node.request("/billing/token")).statusCode())
                            .isEqualTo(node.equals(next) ? 200 : 503);
                }
                assertThat(next.json(ENDPOINT).<Number>read("coordination.names[0].fencingToken"))
                        .hasToString(next.get("/billing/token"));
                assertThat(next.json("/actuator/metrics/omnipaxos.name.leader").<Double>read("measurements[0].value"))
                        .isOne();
            });
        }
    }

    @Test
    void aLockExcludesTheOtherNodes() {
        eventually().untilAsserted(() -> {
            String path = "/locks/" + UUID.randomUUID();
            assertThat(nodes.get(0).post(path, "")).isNotEqualTo("0");
            assertThat(nodes.get(1).post(path, "")).isEqualTo("0");
        });
    }

    @Test
    void anExclusiveMethodRespondsWithAConflictWhileAnotherNodeHasItsLock() {
        eventually().untilAsserted(() -> {
            String order = UUID.randomUUID().toString();
            String path = "/orders/" + order + "/ship";
            Node other = nodes.get(1);
            assertThat(Long.parseLong(other.post(path, ""))).isPositive();
            assertThat(nodes.get(0).post("/locks/order-" + order, "")).isNotEqualTo("0");

            assertThat(other.send(other.request(path, "")).statusCode()).isEqualTo(409);
        });
    }

    @Test
    void aFollowerRequestsARunOfAJobAndShowsItsRecord() {
        String job = "ledger.closeBooks";
        eventually().untilAsserted(() -> {
            Node follower = nodes.get(leader().pid() % nodes.size());
            assertThat(follower.post(ENDPOINT, "{\"action\":\"run-job\",\"job\":\"" + job + "\"}"))
                    .contains("DONE");
        });

        eventually().untilAsserted(() -> {
            for (Node node : nodes) {
                DocumentContext record = node.json(ENDPOINT + "/jobs/" + job);
                assertThat(record.<List<String>>read("schedules")).containsExactly("cron 0 0 2 29 2 * (UTC)");
                assertThat(record.<Map<String, Object>>read("history[0]"))
                        .containsEntry("trigger", "MANUAL")
                        .containsEntry("outcome", "SUCCEEDED")
                        .containsEntry("scheduledTime", node.get("/closed"));
                assertThat(node.json(ENDPOINT).<List<String>>read("jobs[*].lastRun.trigger"))
                        .contains("MANUAL");
                assertThat(jobMeter(node, "failures?tag=name:" + job)).isZero();
                Node runner = nodes.get(record.<Integer>read("lastRun.node") - 1);
                assertThat(jobMeter(runner, "runs?tag=outcome:succeeded&tag=name:" + job))
                        .isPositive();
            }
        });
    }

    private static double jobMeter(Node node, String query) throws Exception {
        return node.json("/actuator/metrics/omnipaxos.job." + query).<Double>read("measurements[0].value");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anotherNodeContinuesAfterTheLeaderIsKilled() {
        eventually().untilAsserted(() -> leader().post("/payments/before", ""));
        long token = eventually().until(() -> Long.parseLong(leader().get("/token")), value -> value > 0);
        Node killed = eventually().until(this::leader, nodes::contains);

        long lockToken =
                eventually().until(() -> Long.parseLong(killed.post("/locks/of-killed", "")), value -> value > 0);
        nodes.remove(killed);
        killed.process().kill();

        eventually().untilAsserted(() -> {
            assertThat(Long.parseLong(leader().get("/job"))).isGreaterThan(token);
            assertHasPayment(leader(), "before");
        });
        eventually().until(() -> Long.parseLong(nodes.get(0).post("/locks/of-killed", "")) > lockToken);
    }

    /** The response also shows that the JSON settings of the application still apply. */
    private static void assertHasPayment(Node node, String id) throws Exception {
        assertThat(node.json("/payments/" + id).<Map<String, String>>read("$"))
                .isEqualTo(Map.of("payment_id", id, "due_at", "2026-01-02T03:04:05.678Z", "grace_period", "PT2H"));
    }

    Node leader() throws Exception {
        List<Node> leaders = new ArrayList<>();
        for (Node node : nodes) {
            if (node.json(ENDPOINT).<Boolean>read("isLeader")) {
                leaders.add(node);
            }
        }
        assertThat(leaders).hasSize(1);
        return leaders.get(0);
    }

    ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .failFast(() -> nodes.forEach(node -> node.process().requireAlive()));
    }
}
