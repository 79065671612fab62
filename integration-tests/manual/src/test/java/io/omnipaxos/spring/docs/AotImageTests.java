package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.AotApplication;
import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the pods of the manifests as processes after AOT processing: with a class data archive, and in Spring's native mode. */
@Tag("long")
@Timeout(600)
@EnabledOnOs(value = OS.LINUX, disabledReason = "Each pod has its own loopback address")
class AotImageTests {

    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final String HOSTS = """
            127.0.0.1 localhost
            127.0.0.1 app-0.app-peers.shop.svc.cluster.local app-0.app-peers
            127.0.0.2 app-1.app-peers.shop.svc.cluster.local app-1.app-peers
            127.0.0.3 app-2.app-peers.shop.svc.cluster.local app-2.app-peers
            """;

    @TempDir
    private Path directory;

    private final ProcessCluster<ProcessNode> pods = new ProcessCluster<>();
    private final List<Integer> ports = FreePorts.find(3);

    private AotApplication image;

    @AfterEach
    void stop() {
        pods.close();
    }

    @Test
    void theStatefulSetNeedsNoSettingsAtBuildTime() throws Exception {
        buildAndRun("kubernetes.yml", 3, Map.of());

        try (ChildProcess checkpoint = image.start(
                "checkpoint",
                Map.of("HOSTNAME", "builder", "OMNIPAXOS_CLUSTERSIZE", "3"),
                "-Dspring.context.checkpoint=onRefresh")) {
            checkpoint.awaitExit();
            assertThat(image.log("checkpoint"))
                    .as("a checkpoint would keep its members")
                    .contains("is not a pod");
        }

        start("alone", 0, Map.of("MANAGEMENT_ENDPOINT_HEALTH_SHOWCOMPONENTS", "always"), "-Xshare:auto");
        awaitWork();
        assertThat(logs()).contains("election timeout 2000 ms");
        assertThat(status("/actuator/health/omnipaxos")).isNotEqualTo(404);
        assertThat(status("/actuator/health/omnipaxosSync")).isEqualTo(404);
        assertThat(status("/omnipaxos/members")).isNotEqualTo(404);
    }

    @Test
    void theOverlayNeedsItsManagementSettings() throws Exception {
        buildAndRun(
                "kubernetes-production.yml",
                3,
                Map.of(
                        "MANAGEMENT_SERVER_PORT", "8081",
                        "MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE", "health,omnipaxos"));
    }

    @Test
    void theDeploymentNeedsItsMode() throws Exception {
        buildAndRun("deployment.yml", 1, Map.of("OMNIPAXOS_MODE", "database"));
    }

    private void buildAndRun(String file, int replicas, Map<String, String> ofBuild) throws Exception {
        image = new AotApplication(AnnotatedApplication.class, directory, ofBuild);
        Files.writeString(directory.resolve("hosts"), HOSTS);
        train(ofBuild);
        run(Manifest.of(file), replicas, "archive", "-XX:SharedArchiveFile=app.jsa");
        run(Manifest.of(file), replicas, "native", AotApplication.NATIVE_MODE);
    }

    /** The host is no pod, and has no secret. */
    private void train(Map<String, String> ofBuild) {
        Map<String, String> variables = new HashMap<>(ofBuild);
        variables.putAll(Map.of(
                "HOSTNAME",
                "builder",
                "OMNIPAXOS_CLUSTERSIZE",
                "3",
                "OMNIPAXOS_SINGLENODE",
                "false",
                "OMNIPAXOS_STORAGE_DIRECTORY",
                "training"));
        try (ChildProcess training = image.start(
                "training",
                variables,
                "-Dspring.context.exit=onRefresh",
                "-XX:ArchiveClassesAtExit=app.jsa",
                "-Xlog:cds=off")) {
            training.awaitSuccess();
        }
        assertThat(directory.resolve("app.jsa")).exists();
        assertThat(directory.resolve("training")).doesNotExist();
    }

    private void run(Manifest manifest, int replicas, String mode, String option) throws Exception {
        Map<String, String> variables = manifest.variables();
        // These options size the heap for a container.
        variables.remove("JAVA_TOOL_OPTIONS");
        variables.put("SPRING_MAIN_CLOUDPLATFORM", "kubernetes");
        variables.put("OMNIPAXOS_TRANSPORT_PORT", ports.get(1).toString());
        // These pods have no volume, and the one in database mode has a local H2.
        variables.put(
                replicas == 1 ? "OMNIPAXOS_SINGLENODE" : "OMNIPAXOS_STORAGE_TYPE", replicas == 1 ? "true" : "memory");
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            variables.put("OMNIPAXOS_TRANSPORT_ADDRESS", address(ordinal));
            if (variables.replace("MANAGEMENT_SERVER_PORT", ports.get(2).toString()) != null) {
                variables.put("MANAGEMENT_SERVER_ADDRESS", address(ordinal));
            }
            start(mode + ordinal, ordinal, variables, option);
        }
        awaitWork();
        String probe = manifest.application().at("/readinessProbe/httpGet/path").asString();
        await().untilAsserted(() -> assertThat(status(probe)).isEqualTo(200));
        assertThat(status("/omnipaxos/members"))
                .as("peer requests on the application's port")
                .isEqualTo(404);

        ProcessCluster.stop(pods.nodes());
        assertThat(logs())
                .containsSubsequence("<client started>", "<sent>", "<task ended>", "<client stopped>")
                .contains("<revoked>", "<prices stopped>");
        pods.close();
    }

    private void start(String name, int ordinal, Map<String, String> ofManifest, String option) {
        Map<String, String> variables = new HashMap<>(ofManifest);
        variables.putAll(Map.of(
                "HOSTNAME",
                "app-" + ordinal,
                "SERVER_ADDRESS",
                address(ordinal),
                "SERVER_PORT",
                ports.get(0).toString(),
                "OMNIPAXOS_TICKINTERVAL",
                "200ms",
                "OMNIPAXOS_STORAGE_DIRECTORY",
                name));
        JavaCommand command = image.command(variables, "-Djdk.net.hosts.file=hosts", "-Xshare:on", option);
        pods.add(new ProcessNode(name, directory, command)).start();
    }

    private void awaitWork() {
        await().atMost(Duration.ofMinutes(2))
                .failFast(() -> pods.nodes().forEach(ProcessNode::requireAlive))
                .untilAsserted(() -> {
                    assertThat(pods.node(1).output()).contains("Started AnnotatedApplication");
                    assertThat(logs())
                            .contains("<elected>", "<changed>", "<job>", "<scope>", "<once>", "<exclusive>", "<sent>")
                            .contains("<prices started>", "<rates started>", "<news started>");
                });
    }

    private String logs() {
        return pods.nodes().stream().map(ProcessNode::output).collect(Collectors.joining());
    }

    private int status(String path) throws Exception {
        URI url = URI.create("http://" + address(0) + ":" + ports.get(0) + path);
        return CLIENT.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static String address(int ordinal) {
        return "127.0.0." + (ordinal + 1);
    }
}
