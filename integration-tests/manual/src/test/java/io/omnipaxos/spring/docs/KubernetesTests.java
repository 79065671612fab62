package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.spring.autoconfigure.NodeOnHost;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.web.context.support.StandardServletEnvironment;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The objects for Kubernetes fit each other, with the production overlay. The module kubernetes-tests runs them. */
class KubernetesTests {

    private static final Path OPERATIONS = Repository.file("docs/operations");

    private static final List<JsonNode> OBJECTS = new ArrayList<>();
    private static JsonNode set;
    private static JsonNode pod;
    private static JsonNode container;
    private static Map<String, String> variables;

    @BeforeAll
    static void read() throws IOException {
        for (String file : List.of("kubernetes.yml", "kubernetes-policies.yml", "kubernetes-production.yml")) {
            new Yaml()
                    .loadAll(Files.readString(OPERATIONS.resolve(file)))
                    .forEach(object -> OBJECTS.add(JsonMapper.shared().valueToTree(object)));
        }
        Manifest production = Manifest.of("kubernetes-production.yml");
        set = object("StatefulSet", "app");
        pod = production.spec();
        container = production.application();
        variables = production.variables();
    }

    @Test
    void everyReplicaIsAMember() {
        assertThat(variables)
                .containsEntry("OMNIPAXOS_CLUSTERSIZE", set.at("/spec/replicas").asString());
    }

    @Test
    void noVariableIsMisspelt() throws IOException {
        assertThat(Variables.unknown(variables.keySet())).isEmpty();
        assertThat(Variables.unknown(Set.of("OMNIPAXOS_PID", "OMNIPAXOS_PIDD"))).containsExactly("OMNIPAXOS_PIDD");
    }

    @Test
    void theObjectsMeanTheSamePods() {
        JsonNode labels = set.at("/spec/template/metadata/labels");
        JsonNode service = object("Service", "app-peers");

        assertThat(set.at("/spec/serviceName").asString())
                .isEqualTo(service.at("/metadata/name").asString());
        assertThat(List.of(
                        set.at("/spec/selector/matchLabels"),
                        service.at("/spec/selector"),
                        object("Service", "app").at("/spec/selector"),
                        object("PodDisruptionBudget", "app").at("/spec/selector/matchLabels"),
                        object("NetworkPolicy", "app").at("/spec/podSelector/matchLabels"),
                        object("NetworkPolicy", "app").at("/spec/ingress/1/from/0/podSelector/matchLabels"),
                        pod.at("/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0"
                                + "/labelSelector/matchLabels"),
                        pod.at("/topologySpreadConstraints/0/labelSelector/matchLabels")))
                .containsOnly(labels);
        assertThat(pod.path("serviceAccountName").asString())
                .isEqualTo(object("ServiceAccount", "app").at("/metadata/name").asString());
    }

    @Test
    void nodesFindEachOtherBeforeAnybodyIsReady() {
        JsonNode service = object("Service", "app-peers").path("spec");

        assertThat(service.path("clusterIP").asString()).isEqualTo("None");
        assertThat(service.path("publishNotReadyAddresses").asBoolean()).isTrue();
    }

    /** CoreDNS caches for 30 s as kubeadm sets it up, and the JVM may ask just before the end of these. */
    @Test
    void anUpdateGoesOnOnlyWhenFailedLookupsAreForgotten() throws IOException {
        // The JDK's own java.security sets this property, and so hides the system property
        // sun.net.inetaddr.negative.ttl.
        Matcher option = Pattern.compile("-Djava\\.security\\.properties=(/\\S+)/(\\S+)")
                .matcher(variables.get("JAVA_TOOL_OPTIONS"));
        assertThat(option.find()).isTrue();
        JsonNode mount = container.at("/volumeMounts/2");
        JsonNode volume = pod.at("/volumes/1");
        assertThat(mount.path("mountPath").asString()).isEqualTo(option.group(1));
        assertThat(mount.path("name")).isEqualTo(volume.path("name"));
        Properties security = new Properties();
        security.load(new StringReader(
                object("ConfigMap", volume.at("/configMap/name").asString())
                        .path("data")
                        .path(option.group(2))
                        .asString()));

        assertThat(set.at("/spec/minReadySeconds").asInt())
                .isGreaterThan(30 + Integer.parseInt(security.getProperty("networkaddress.cache.negative.ttl")));
    }

    /** A service mesh routes only the ports that a Service declares. */
    @Test
    void theHeadlessServiceDeclaresTheAdvertisedPort() {
        assertThat(OBJECTS.stream()
                        .filter(object ->
                                object.at("/metadata/name").asString("").equals("app-peers"))
                        .flatMap(service -> service.findValuesAsString("port").stream()))
                .contains(String.valueOf(port("http")));
    }

    @Test
    void thePortsAgree() {
        JsonNode peers = object("Service", "app-peers").at("/spec/ports/0");

        assertThat(peers.path("port").asInt()).isEqualTo(port("peers"));

        assertThat(object("Service", "app").at("/spec/ports/0/targetPort").asString())
                .isEqualTo("http");
        assertThat(variables).containsEntry("MANAGEMENT_SERVER_PORT", String.valueOf(port("management")));
        assertThat(object("NetworkPolicy", "app").at("/spec/ingress").findValuesAsString("port"))
                .containsExactly("http", "peers");
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(container.path(probe).at("/httpGet/port").asString())
                    .as(probe)
                    .isEqualTo("http");
        }
    }

    @Test
    void thereIsTimeToHandOverAndToEnd() {
        Duration phase = DurationStyle.detectAndParse(variables.get("SPRING_LIFECYCLE_TIMEOUTPERSHUTDOWNPHASE"));

        assertThat(NodeOnHost.bind(Variables.into(new StandardEnvironment(), variables), "app-0")
                        .handover())
                .isLessThanOrEqualTo(phase);
        assertThat(Duration.ofSeconds(pod.path("terminationGracePeriodSeconds").asLong()))
                .isGreaterThan(phase.multipliedBy(3));
    }

    @Test
    void oneDisruptionAtATimeLeavesAQuorum() {
        int replicas = set.at("/spec/replicas").asInt();
        int away =
                object("PodDisruptionBudget", "app").at("/spec/maxUnavailable").asInt();

        assertThat(replicas - away).isGreaterThan(replicas / 2);
    }

    @Test
    void nothingIsAskedOfTheApiServer() {
        assertThat(OBJECTS).noneMatch(object -> object.path("kind").asString().contains("Role"));
        assertThat(pod.path("automountServiceAccountToken").asBoolean(true)).isFalse();
        assertThat(pod.path("enableServiceLinks").asBoolean(true)).isFalse();
    }

    @Test
    void theProbesAreGoodWithoutALeaderAndTheEndpointTakesActions() throws Exception {
        List<Integer> absent = FreePorts.find(2);
        StandardServletEnvironment environment = Variables.into(new StandardServletEnvironment(), variables);
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .environment(environment)
                .run(
                        "--omnipaxos.cluster-size=",
                        "--omnipaxos.pid=1",
                        "--omnipaxos.peers.2=http://127.0.0.1:" + absent.get(0),
                        "--omnipaxos.peers.3=http://127.0.0.1:" + absent.get(1),
                        "--management.endpoint.health.group.readiness.show-components=always",
                        "--omnipaxos.storage.type=memory",
                        "--omnipaxos.transport.port=0",
                        "--omnipaxos.health.leaderless-after=1ms",
                        "--server.port=0",
                        "--management.server.port=0",
                        "--management.metrics.use-global-registry=false",
                        "--spring.main.banner-mode=off")) {
            String application = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
            String endpoints =
                    "http://127.0.0.1:" + context.getEnvironment().getProperty("local.management.port") + "/actuator/";
            for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
                String path = container.path(probe).at("/httpGet/path").asString();
                await(probe).until(() -> get(application + path).statusCode() == 200);
            }
            assertThat(get(application + "/readyz").body()).contains("omnipaxosSync");

            assertThat(get(endpoints + "health").statusCode()).isEqualTo(503);
            assertThat(get(endpoints + "omnipaxos").body()).contains("\"withoutVote\"");
            HttpResponse<String> refused = send(HttpRequest.newBuilder(URI.create(endpoints + "omnipaxos"))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"action\":\"transfer\",\"to\":1}")));
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.body()).contains("no leader is known");
        }
    }

    private static HttpResponse<String> get(String url) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(url)));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode object(String kind, String name) {
        return OBJECTS.stream()
                .filter(object -> object.path("kind").asString().equals(kind))
                .filter(object -> object.at("/metadata/name").asString().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no " + kind + " " + name));
    }

    private static int port(String name) {
        for (JsonNode port : container.path("ports")) {
            if (port.path("name").asString().equals(name)) {
                return port.path("containerPort").asInt();
            }
        }
        throw new AssertionError("the container has no port " + name);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
