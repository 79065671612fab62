package io.omnipaxos.internal.operations.actuate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads and operates the keys of a job through a real server. */
@Tag("long")
class KeyedJobEndpointTests {

    private static final String RARELY = "0 0 0 29 2 *";
    private static final List<String> KEYS = List.of("a", " a ", "../a/b.json", "%2F,+&=;#?", "ключ😀", "<b>\"\n");

    private final HttpClient client = HttpClient.newHttpClient();
    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private volatile boolean supplierFails;
    private ConfigurableApplicationContext context;

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    void anyKeyIsReadAndOperated(WebApplicationType type) throws Exception {
        try (ConfigurableApplicationContext started = start(type)) {
            context = started;
            KeyedJob job = context.getBean(KeyedJobs.class).declare("export", this::listKeys, run -> {
                if (failing.contains(run.key())) {
                    throw new IllegalStateException("export failed", new ArithmeticException(run.key()));
                }
            });
            job.refresh().join();

            failsAndReruns();
            rerunsAllKeysOfACause();
            pausesOneKey();
            refusesMistakes();
            reportsTheSupplier();
            forgetsRunOnceWork();
            worksOverJmx();
        }
    }

    private List<JobKey> listKeys() {
        if (supplierFails) {
            throw new IllegalStateException("no tenants");
        }
        return Stream.concat(
                        KEYS.stream().map(key -> JobKey.cron(key, RARELY, "UTC")),
                        Stream.of(JobKey.cron("bad", "daily", "UTC")))
                .toList();
    }

    private void failsAndReruns() throws Exception {
        failing.addAll(KEYS);
        for (String key : KEYS) {
            act(200, "action", "run-job", "job", "export", "key", key);
        }
        eventually().until(() -> get("jobs").at("/items/0/keys/failed").asInt() == KEYS.size());
        assertThat(gauge("keys", "state", "failed")).isEqualTo(KEYS.size());
        assertThat(gauge("failures")).isOne();
        assertThat(get("jobs")
                        .at("/items/0/runs")
                        .valueStream()
                        .map(run -> run.get("key").asString()))
                .containsExactlyInAnyOrderElementsOf(KEYS);

        failing.clear();
        for (String key : KEYS) {
            JsonNode run = key(key).get("lastRun");
            assertThat(run.get("rootCause").asString()).isEqualTo("java.lang.ArithmeticException: " + key);
            assertThat(run.at("/node/name").asString()).isEqualTo("app-1");
            assertThat(run.get("canRerun").asBoolean()).isTrue();
            act(
                    200,
                    "action",
                    "rerun-job",
                    "job",
                    "export",
                    "key",
                    key,
                    "time",
                    run.get("scheduledTime").asString());
        }
        eventually().until(() -> get("keys?job=export&state=OK").get("total").asInt() == KEYS.size());
        assertThat(gauge("failures")).isZero();
        assertThat(key("a").at("/holder/name").asString()).isEqualTo("app-1");
    }

    private void rerunsAllKeysOfACause() throws Exception {
        failing.addAll(KEYS);
        for (String key : KEYS) {
            act(200, "action", "run-job", "job", "export", "key", key);
        }
        eventually().until(() -> get("causes?job=export").at("/items/0/count").asInt() == KEYS.size());
        JsonNode cause = get("causes?job=export").at("/items/0");
        assertThat(cause.at("/frames/0").asString()).contains("(KeyedJobEndpointTests.java:");
        assertThat(cause.get("rootCause").asString()).isEqualTo("java.lang.ArithmeticException:  a ");
        failing.clear();

        act(404, "action", "rerun-keys", "job", "export", "id", "");
        act(404, "action", "rerun-keys", "job", "import");
        act(400, "action", "rerun-keys", "job", "export", "key", "a");
        act(200, "action", "rerun-keys", "job", "export", "id", cause.get("id").asString());

        eventually().until(() -> get("keys?job=export&state=OK").get("total").asInt() == KEYS.size());
    }

    private void pausesOneKey() throws Exception {
        act(200, "action", "pause-job", "job", "export", "key", " a ");

        assertThat(key(" a ").get("state").asString()).isEqualTo("PAUSED");
        assertThat(key("a").get("state").asString()).isEqualTo("OK");
    }

    private void refusesMistakes() throws Exception {
        act(400, "action", "pause-job", "job", "export", "key", "");
        act(400, "action", "pause-job", "job", "export/a ");
        act(400, "action", "cancel-job", "job", "export");
        act(400, "action", "release-lock", "key", "a", "job", "export");
        act(404, "action", "pause-job", "job", "export", "key", "A");
        act(409, "action", "cancel-job", "job", "export", "key", "a");
        act(409, "action", "run-job", "job", "export", "key", "bad");
    }

    private void reportsTheSupplier() throws Exception {
        supplierFails = true;
        act(200, "action", "run-job", "job", "export");
        eventually().until(() -> gauge("problem", "reason", "keys_not_listed") > 0);

        JsonNode overview = get("overview");
        assertThat(overview.get("problems")
                        .valueStream()
                        .map(problem -> problem.get("kind").asString()))
                .containsExactly("SUPPLIER_FAILING", "KEY_INVALID", "JOB_PAUSED");
        assertThat(overview.get("writable").asBoolean()).isTrue();
        assertThat(overview.at("/members/0/name").asString()).isEqualTo("app-1");
        assertThat(overview.get("counts").toString()).contains("\"jobs\":1,\"keys\":7,\"names\":0");
        assertThat(context.getBean(OmniPaxosHealthIndicator.class)
                        .health()
                        .getDetails()
                        .get("jobProblems")
                        .toString())
                .contains("export: KEYS_NOT_LISTED", "no tenants", "export/bad: INVALID_KEY");
    }

    private void forgetsRunOnceWork() throws Exception {
        context.getBean(RunOnceRecords.class).markCompleted("seed/1 ü");
        assertThat(get("run-once").at("/items/0/id").asString()).isEqualTo("seed/1 ü");

        act(200, "action", "forget-run-once", "id", "seed/1 ü");

        act(404, "action", "forget-run-once", "id", "seed/1 ü");
        act(400, "action", "resign", "id", "seed/1 ü");
        assertThat(get("run-once").get("total").asInt()).isZero();
    }

    private void worksOverJmx() throws Exception {
        jmx("act", "resume-job", null, null, null, null, null, null, "export", null, " a ", null, null, null, null);

        assertThat(jmx("describeSection", "job", "export", " a ", null, null, null, null, null, null, null)
                        .toString())
                .contains("key= a ,", "state=OK");
    }

    private static Object jmx(String operation, String... arguments) throws Exception {
        return ManagementFactory.getPlatformMBeanServer()
                .invoke(new ObjectName("keyed:type=Endpoint,name=Omnipaxos"), operation, arguments, new String[0]);
    }

    private double gauge(String name, String... tags) {
        return context.getBean(MeterRegistry.class)
                .get("omnipaxos.job." + name)
                .tags(tags)
                .gauge()
                .value();
    }

    private JsonNode key(String key) throws Exception {
        return get("job?job=export&key=" + URLEncoder.encode(key, UTF_8)).get("summary");
    }

    private JsonNode get(String path) throws Exception {
        return send(200, HttpRequest.newBuilder(url("/" + path)));
    }

    private void act(int status, String... fields) throws Exception {
        Map<String, String> body = new HashMap<>();
        for (int index = 0; index < fields.length; index += 2) {
            body.put(fields[index], fields[index + 1]);
        }
        send(
                status,
                HttpRequest.newBuilder(url(""))
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body))));
    }

    private JsonNode send(int status, HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return JsonMapper.shared().readTree(response.body());
    }

    private URI url(String path) {
        return URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port")
                + "/actuator/omnipaxos" + path);
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
    }

    private static ConfigurableApplicationContext start(WebApplicationType type) {
        return new SpringApplicationBuilder(Application.class)
                .web(type)
                .run(
                        "--spring.main.banner-mode=off",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--server.shutdown=immediate",
                        "--omnipaxos.storage.type=memory",
                        "--omnipaxos.node-name=app-1",
                        "--spring.jmx.enabled=true",
                        "--spring.jackson.property-naming-strategy=SNAKE_CASE",
                        "--spring.jackson.datatype.enum.write-enums-using-index=true",
                        "--management.endpoints.jmx.domain=keyed",
                        "--management.endpoints.jmx.exposure.include=omnipaxos",
                        "--management.endpoints.web.exposure.include=omnipaxos",
                        "--management.endpoint.omnipaxos.access=unrestricted");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
