package io.omnipaxos.internal.operations.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The page over HTTP, in an application that Spring Security protects as Spring Boot sets it up. */
@Tag("long")
class DashboardTests {

    private static final String LOGIN =
            "Basic " + Base64.getEncoder().encodeToString("operator:pass".getBytes(StandardCharsets.UTF_8));

    private final CookieManager cookies = new CookieManager();
    private ConfigurableApplicationContext context;

    @AfterEach
    void stop() {
        context.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void isReadableWithTheLoginOfTheApplicationOnly(String kind) throws Exception {
        start(kind, "read-only");

        for (String path : new String[] {"", "/", "/main.js", "/state", "/csrf", "/data/overview"}) {
            assertThat(send(request(path)).statusCode()).as(path).isEqualTo(401);
        }
        HttpResponse<String> page = send(loggedIn("/"));
        assertThat(page.body()).contains("<title>OmniPaxos");
        assertThat(page.headers().firstValue("Content-Type").orElseThrow()).startsWith("text/html");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("default-src 'self'");
        assertThat(send(loggedIn("")).headers().firstValue("Location")).contains("./omnipaxos-dashboard/");
        assertThat(send(loggedIn("/main.js")).headers().firstValue("Content-Type"))
                .contains("text/javascript");
        assertThat(send(loggedIn("/page.css")).headers().firstValue("Content-Type"))
                .contains("text/css");
        assertThat(send(loggedIn("/other.js")).statusCode()).isEqualTo(404);
        assertThat(send(loggedIn("/state")).headers().firstValue("Content-Type"))
                .contains("text/event-stream");
        JsonNode state = state();
        assertThat(state.path("writable").asBoolean(true)).isFalse();
        assertThat(state.path("node").path("pid").asLong()).isEqualTo(1);
        assertThat(state.at("/node/coordination/names").isArray()).isTrue();
        await().until(() -> state().at("/node/jobs/0/name").asString("").equals("billing"));
        assertThat(send(loggedIn("/state?brief=true")).body()).contains("\"jobs\":[]", "\"pid\":1");
        assertThat(send(change("/resign", csrfToken())).statusCode()).isEqualTo(405);
        assertThat(send(loggedIn("/data/overview")).body()).contains("\"writable\":false");
        assertThat(send(loggedIn("/data/locks?limit=0")).statusCode()).isEqualTo(400);
        assertThat(send(change("/actions/resign", csrfToken())).statusCode()).isEqualTo(405);
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void changesWhatTheEndpointMayChangeWithATokenAgainstForgeryOnly(String kind) throws Exception {
        start(kind, "unrestricted");
        await().until(() -> context.getBean(Leadership.class).isLeader());
        JsonNode token = csrfToken();

        assertThat(state().path("writable").asBoolean()).isTrue();
        assertThat(send(loggedIn("/resign").POST(BodyPublishers.noBody())).statusCode())
                .isIn(401, 403);
        assertThat(send(change("/transfer/1", token)).body())
                .contains("\"action\":\"transfer\"", "node 1 is this node, which leads already");
        assertThat(send(loggedIn("/actions/resign")
                                .header("X-Requested-With", "omnipaxos")
                                .POST(BodyPublishers.noBody()))
                        .statusCode())
                .isIn(401, 403);
        assertThat(send(change("/actions/transfer?to=1", token)).body()).contains("which leads already");
        assertThat(send(change("/actions/snapshot", token)).statusCode()).isIn(404, 405);
        assertThat(send(change("/transfer/abc", token)).statusCode()).isEqualTo(400);
        for (String path : new String[] {"/resign", "/transfer/1", "/jobs/run?job=billing", "/actions/resign"}) {
            HttpResponse<String> foreign = send(change(path, token).header("Sec-Fetch-Site", "cross-site"));
            assertThat(foreign.statusCode()).as(path).isEqualTo(403);
            assertThat(foreign.body()).as(path).contains("another site");
        }
        assertThat(send(change("/resign", token).header("Sec-Fetch-Site", "same-origin"))
                        .body())
                .contains("\"action\":\"resign\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void tellsAnotherSiteFromAProxyOverPlainHttp(String kind) throws Exception {
        start(kind, "unrestricted");
        JsonNode token = csrfToken();
        String own = "http://" + request("").build().uri().getAuthority();
        String path = "/actions/release-lock?key=free";

        assertThat(send(change(path, token).header("Origin", "http://proxy.example"))
                        .statusCode())
                .isEqualTo(404);
        assertThat(send(loggedIn("/csrf")).headers().allValues("Set-Cookie"))
                .contains("omnipaxos-same-site=1; HttpOnly; SameSite=Strict");

        // A browser leaves this cookie out of a cross-site request.
        cookies.getCookieStore().getCookies().stream()
                .filter(cookie -> cookie.getName().startsWith("omnipaxos"))
                .forEach(cookie -> cookie.setMaxAge(0));
        assertThat(send(change(path, token).header("Origin", own)).statusCode()).isEqualTo(404);
        for (String origin : new String[] {"http://other.example", own + "0", "null"}) {
            assertThat(send(change(path, token).header("Origin", origin).header("X-Forwarded-Host", "other.example"))
                            .body())
                    .as(origin)
                    .contains("another site");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    @ExtendWith(OutputCaptureExtension.class)
    void logsEachActionOnceWithItsUser(String kind, CapturedOutput output) throws Exception {
        start(kind, "unrestricted");
        await().until(() -> context.getBean(Leadership.class).isLeader());
        JsonNode token = csrfToken();

        send(change("/actions/release-lock?key=a%22%0Aforged", token));
        send(change("/transfer/1", token));
        send(loggedIn("/data/overview"));
        send(atEndpoint("", "{\"action\":\"snapshot\"}", token));
        send(atEndpoint("", "{\"action\":\"resign\",\"u\\nrl\":\"http://me:secret@host\"}", token));
        send(atEndpoint("/backup", "{}", token));

        assertThat(output.getOut().lines().filter(line -> line.contains("io.omnipaxos.actions")))
                .map(line -> line.substring(line.indexOf(" : ") + 3).replaceFirst("(DONE|REFUSED) .*", "$1"))
                .containsExactly("""
                        User "operator" sent {action="release-lock", key="a\\"\\u000Aforged"} to the live view: status 404 REFUSED""", """
                        User "operator" sent {action="transfer", to="1"} to the live view: status 409 REFUSED""", """
                        User "operator" sent {action="snapshot"} to the endpoint: status 200 DONE""", """
                        User "operator" sent {action="resign", "u\\u000Arl"="http://***@host"} to the endpoint: status 400 REFUSED""", """
                        User "operator" sent {operation="backup"} to the endpoint: status 200""");
        assertThat(output).doesNotContain("\nforged");
    }

    private HttpRequest.Builder atEndpoint(String path, String body, JsonNode token) {
        return change("", token)
                .uri(request("").build().uri().resolve("/actuator/omnipaxos" + path))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body));
    }

    private void start(String kind, String access) {
        context = new SpringApplicationBuilder(Application.class, PlainPasswords.class)
                .run(
                        "--spring.autoconfigure.exclude=",
                        "--spring.main.banner-mode=off",
                        "--spring.main.web-application-type=" + kind,
                        "--spring.security.user.name=operator",
                        "--spring.security.user.password=pass",
                        "--server.port=0",
                        "--omnipaxos.storage.type=memory",
                        "--omnipaxos.dashboard.enabled=true",
                        "--omnipaxos.dashboard.direct-actions=true",
                        "--management.metrics.use-global-registry=false",
                        "--management.endpoints.web.exposure.include=omnipaxos",
                        "--management.endpoint.omnipaxos.access=" + access);
    }

    /** The only event of the answer, which ends: an open page holds no thread and no shutdown up. */
    private JsonNode state() throws Exception {
        String answer =
                send(loggedIn("/state").header("Accept", "text/event-stream")).body();
        assertThat(answer).matches("retry: 500\ndata: .+\n\n");
        return JsonMapper.shared().readTree(answer.substring(answer.indexOf('{')));
    }

    private JsonNode csrfToken() throws Exception {
        return JsonMapper.shared().readTree(send(loggedIn("/csrf")).body());
    }

    private HttpRequest.Builder change(String path, JsonNode token) {
        return loggedIn(path)
                .header("X-Requested-With", "omnipaxos")
                .header(token.path("headerName").asString(), token.path("token").asString())
                .POST(BodyPublishers.noBody());
    }

    private HttpRequest.Builder loggedIn(String path) {
        return request(path).header("Authorization", LOGIN);
    }

    private HttpRequest.Builder request(String path) {
        int port = ((WebServerApplicationContext) context).getWebServer().getPort();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/omnipaxos-dashboard" + path));
    }

    /** Each on a connection of its own, as Netty may read nothing more from one on which it has refused a request. */
    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        HttpClient client = HttpClient.newBuilder().cookieHandler(cookies).build();
        return client.send(request.build(), BodyHandlers.ofString());
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    static class Application {

        @LeaderOnly(job = "billing")
        @Scheduled(cron = "0 0 0 29 2 *")
        void bill() {}
    }
}
