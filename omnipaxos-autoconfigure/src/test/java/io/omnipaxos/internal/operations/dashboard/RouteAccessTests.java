package io.omnipaxos.internal.operations.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.http.protocol.PeerService;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.util.AntPathMatcher;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.json.JsonMapper;

/** Calls every route of the starter as an anonymous client, a user and an operator. Lists of statuses have that order. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class RouteAccessTests {

    private static final String OPT_IN = "omnipaxos.dashboard.direct-actions=true";
    private static final String UNPROTECTED = "Every client that reaches the live view";
    private static final String PAGE = "/omnipaxos-dashboard";
    private static final String ENDPOINT = "/actuator/omnipaxos";

    private static final List<String> PAGE_READS = routes(
            "GET " + PAGE, "", "/", "/main.js", "/state", "/state?brief", "/csrf", "/action-route", "/data/overview");
    private static final List<String> PAGE_ACTIONS = routes(
            "POST " + PAGE,
            "/jobs/run?job=billing",
            "/jobs/resume?job=billing",
            "/jobs/pause?job=billing",
            "/actions/run-job?job=billing",
            "/actions/rerun-job?job=billing",
            "/actions/rerun-keys?job=billing",
            "/actions/cancel-job?job=billing",
            "/actions/resume-job?job=billing",
            "/actions/pause-job?job=billing",
            "/actions/release-lock?key=order",
            "/actions/forget-run-once?id=import",
            "/actions/transfer?to=1",
            "/actions/resign",
            "/transfer/1",
            "/resign");
    private static final List<String> ENDPOINT_ROUTES = List.of(
            "GET " + ENDPOINT,
            "GET " + ENDPOINT + "/overview",
            "GET " + ENDPOINT + "/jobs/billing",
            "POST " + ENDPOINT + "/backup",
            "POST " + ENDPOINT);

    private static final RestClient CLIENT = RestClient.builder()
            .requestFactory(new SimpleClientHttpRequestFactory())
            .build();

    @AutoClose
    private ConfigurableApplicationContext context;

    static Stream<Arguments> servers() {
        return Stream.of("servlet", "reactive")
                .flatMap(kind -> Stream.of(Arguments.of(kind, 1), Arguments.of(kind, 2)));
    }

    @ParameterizedTest
    @MethodSource("servers")
    void aRuleForTheEndpointAloneProtectsEveryAction(String kind, int ports, CapturedOutput output) {
        start(kind, ports, "operators=/actuator/**");

        assertThat(PAGE_READS)
                .allSatisfy(route -> assertThat(access("server", route)).containsExactly(401, 200, 200));
        assertThat(PAGE_ACTIONS)
                .allSatisfy(route -> assertThat(access("server", route)).containsExactly(401, 403, 403));
        assertThat(isPaused()).isFalse();
        assertThat(output.getOut().contains("The live view is read-only")).isEqualTo(ports == 2);
        assertThat(endpointOfPage(PAGE)).isEqualTo(ports == 1 ? ".." + ENDPOINT : "");
        assertThat(ENDPOINT_ROUTES)
                .allSatisfy(route -> assertThat(access("management", route)).containsExactly(401, 403, 200));
        await().until(this::isPaused);
    }

    /** On one port, a proxy in front of the application may be what restricts the endpoint. */
    @ParameterizedTest
    @MethodSource("servers")
    void withoutALoginThePageRefusesEveryActionAndNamesTheOptIn(String kind, int ports) {
        start(kind, ports, "public=/**");

        assertPageRefusesActions();
        if (ports == 2) {
            assertThat(ENDPOINT_ROUTES)
                    .allSatisfy(route -> assertThat(access("server", route)).containsOnly(404));
            assertThat(PAGE_ACTIONS)
                    .allSatisfy(route -> assertThat(access("management", route)).containsOnly(404));
        }
        // Only a servlet server shares its port with the peers, and no login replaces their signature.
        for (PeerService service : PeerService.values()) {
            String route = "POST " + service.under("/omnipaxos");
            assertThat(access("server", route)).as(route).containsOnly(kind.equals("servlet") ? 401 : 404);
        }
        assertThat(isPaused()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("servers")
    void withTheOptInTheRuleOfThePageDecides(String kind, int ports, CapturedOutput output) {
        start(kind, ports, OPT_IN, "operators=/actuator/**," + PAGE + "/**");

        assertThat(PAGE_READS)
                .allSatisfy(route -> assertThat(access("server", route)).containsExactly(401, 403, 200));
        for (String route : PAGE_ACTIONS) {
            assertThat(send("server", route, null).statusCode()).as(route).isEqualTo(401);
            assertThat(send("server", route, "user").statusCode()).as(route).isEqualTo(403);
        }
        assertThat(isPaused()).isFalse();
        assertThat(PAGE_ACTIONS)
                .allSatisfy(
                        route -> assertThat(send("server", route, "operator").body())
                                .contains("\"outcome\"")
                                .doesNotContain(OPT_IN));
        await().until(this::isPaused);
        assertThat(output).doesNotContain("The live view is read-only", UNPROTECTED);
    }

    @ParameterizedTest
    @CsvSource({"management.endpoints.web.exposure.exclude=omnipaxos", "management.server.port=-1"})
    void writeAccessOverJmxGivesThePageNoActions(String withoutHttp) {
        start(
                "servlet",
                1,
                "public=/**",
                withoutHttp,
                "spring.jmx.enabled=true",
                "management.endpoints.jmx.exposure.include=omnipaxos");

        assertPageRefusesActions();
        assertThat(endpointOfPage(PAGE)).isEmpty();
        assertThat(send("server", "GET " + PAGE + "/state", null).body()).contains("\"writable\":false");
    }

    @Test
    void theOptInDoesNotOverrideReadOnlyAccess() {
        start("servlet", 1, "public=/**", OPT_IN, "management.endpoints.access.max-permitted=read-only");

        assertThat(PAGE_ACTIONS)
                .allSatisfy(route -> assertThat(access("server", route)).containsOnly(405));
    }

    @Test
    void theApplicationsOwnCallsNeedNoOptIn(CapturedOutput output) {
        start("servlet", 2, "omnipaxos.dashboard.direct-actions=false");

        context.getBean(DashboardController.class).operateJob("pause", "billing");

        await().until(this::isPaused);
        assertThat(output).doesNotContain("The live view is read-only");
    }

    @ParameterizedTest
    @CsvSource({
        "servlet, server.servlet.context-path, /",
        "servlet, spring.mvc.servlet.path, /manage/all/",
        "reactive, spring.webflux.base-path, /manage"
    })
    void thePageFindsAnEndpointThatHasBeenMoved(String kind, String prefix, String basePath) {
        start(
                kind,
                1,
                prefix + "=/app",
                "management.endpoints.web.base-path=" + basePath,
                "management.endpoints.web.path-mapping.omnipaxos=cluster");

        URI endpoint = URI.create("/app" + PAGE + "/").resolve(endpointOfPage("/app" + PAGE));

        assertThat(send("server", "POST " + endpoint, "operator").statusCode()).isEqualTo(200);
        await().until(this::isPaused);
    }

    @Test
    void theseTestsListEveryRoute() {
        start("servlet", 1);
        List<String> served = new ArrayList<>();
        context.getBean("requestMappingHandlerMapping", RequestMappingHandlerMapping.class)
                .getHandlerMethods()
                .forEach((mapping, handler) -> {
                    if (handler.getBeanType().getName().startsWith("io.omnipaxos")) {
                        mapping.getPatternValues()
                                .forEach(path -> served.add(mapping.getMethodsCondition()
                                                .getMethods()
                                                .iterator()
                                                .next() + " " + path));
                    }
                });
        context.getBean(WebEndpointsSupplier.class).getEndpoints().stream()
                .flatMap(endpoint -> endpoint.getOperations().stream())
                .map(operation -> operation.getRequestPredicate())
                .forEach(request -> served.add(request.getHttpMethod() + " /actuator/" + request.getPath()));

        List<String> listed = Stream.of(PAGE_READS, PAGE_ACTIONS, ENDPOINT_ROUTES)
                .flatMap(List::stream)
                .map(route -> route.replaceFirst("\\?.*", ""))
                .toList();
        assertThat(served)
                .contains("POST " + ENDPOINT, "POST " + PAGE + "/resign")
                .allMatch(pattern -> listed.stream().anyMatch(route -> new AntPathMatcher().match(pattern, route)));
    }

    private void assertPageRefusesActions() {
        for (String route : PAGE_ACTIONS) {
            Response response = send("server", route, null);
            assertThat(response.statusCode()).as(route).isEqualTo(403);
            assertThat(response.body()).as(route).contains(OPT_IN);
        }
    }

    private void start(String kind, int ports, String... properties) {
        List<String> all = new ArrayList<>(List.of(properties));
        all.addAll(List.of(
                "spring.autoconfigure.exclude=org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration,"
                        + "org.springframework.boot.tomcat.autoconfigure.actuate.web.server.TomcatReactiveManagementContextAutoConfiguration",
                "spring.main.banner-mode=off",
                "spring.main.web-application-type=" + kind,
                "server.address=127.0.0.1",
                "server.port=0",
                "server.shutdown=immediate",
                "spring.reactor.netty.shutdown-quiet-period=0s",
                "omnipaxos.pid=1",
                "omnipaxos.storage.type=memory",
                "omnipaxos.transport.shared-secret=a secret that only this test knows",
                "omnipaxos.dashboard.enabled=true",
                "management.metrics.use-global-registry=false",
                "management.endpoints.web.exposure.include=omnipaxos",
                "management.endpoint.omnipaxos.access=unrestricted"));
        if (ports == 2) {
            all.addAll(List.of("management.server.address=127.0.0.1", "management.server.port=0"));
        }
        context = new SpringApplicationBuilder(SecuredApplication.class)
                .run(all.stream().map(property -> "--" + property).toArray(String[]::new));
        await().until(context.getBean(Leadership.class)::isLeader);
        await().until(() -> context.getBean(ScheduledJobs.class).find("billing").isPresent());
    }

    private boolean isPaused() {
        return context.getBean(ScheduledJobs.class)
                .find("billing")
                .orElseThrow()
                .paused();
    }

    private String endpointOfPage(String page) {
        String route =
                send("server", "GET " + page + "/action-route", "operator").body();
        return JsonMapper.shared().readTree(route).path("endpoint").asString("");
    }

    /** Returns the status for each of the three clients, with 200 for every success and redirect. */
    private List<Integer> access(String server, String route) {
        return Stream.of(null, "user", "operator")
                .map(user -> send(server, route, user).statusCode())
                .map(status -> status < 400 ? 200 : status)
                .toList();
    }

    /** Uses a new connection, because Netty may read nothing more from one on which it has refused a request. */
    private Response send(String server, String route, String user) {
        String[] parts = route.split(" ");
        String port = context.getEnvironment().getRequiredProperty("local." + server + ".port");
        RestClient.RequestBodySpec request = CLIENT.method(HttpMethod.valueOf(parts[0]))
                .uri(URI.create("http://127.0.0.1:" + port + parts[1]))
                .accept(MediaType.ALL)
                .header("Connection", "close")
                .header("X-Requested-With", "XMLHttpRequest");
        if (parts[0].equals("POST") && !route.contains(PAGE)) {
            request.contentType(MediaType.APPLICATION_JSON)
                    .body(route.endsWith("/backup") ? "{}" : "{\"action\":\"pause-job\",\"job\":\"billing\"}");
        }
        if (user != null) {
            request.headers(headers -> headers.setBasicAuth(user, "pass"));
        }
        return request.exchange(
                (sent, response) -> new Response(response.getStatusCode().value(), bodyOf(response)));
    }

    private static String bodyOf(ClientHttpResponse response) throws IOException {
        // The connection has no stream for these responses.
        boolean isEmpty =
                response.getStatusCode().value() == 401 || response.getHeaders().getContentLength() == 0;
        return isEmpty ? "" : new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
    }

    private record Response(int statusCode, String body) {}

    private static List<String> routes(String prefix, String... paths) {
        return Stream.of(paths).map(prefix::concat).toList();
    }
}
