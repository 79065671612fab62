package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.sample.demo.ClusterView.NodeView;
import io.omnipaxos.sample.demo.NodeProcess.State;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What the demo draws for given states of a cluster, in a real browser. */
@SpringBootTest(
        classes = PageStatesTests.Pages.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "omnipaxos.enabled=false",
            "spring.web.resources.static-locations=classpath:/demo/,classpath:/META-INF/omnipaxos/"
        })
@Tag("long")
class PageStatesTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final JsonMapper JSON = JsonMapper.shared();

    /** The left edge of the timeline, in epoch milliseconds. */
    private static final long START = 1_800_000_000_000L;

    private static volatile Object state = Map.of();

    private static final Queue<String> actions = new ConcurrentLinkedQueue<>();

    @AutoClose
    private static Browser browser;

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Pages {

        @Bean
        RouterFunction<ServerResponse> states() {
            return RouterFunctions.route(
                    request -> request.path().equals("/demo/cluster"),
                    request -> ServerResponse.ok()
                            .contentType(MediaType.TEXT_EVENT_STREAM)
                            .body("retry: 100\ndata: " + JSON.writeValueAsString(state) + "\n\n"));
        }

        @Bean
        RouterFunction<ServerResponse> actions() {
            return RouterFunctions.route()
                    .POST("/demo/nodes/{pid}/{action}", request -> {
                        actions.add(request.pathVariable("pid") + "/" + request.pathVariable("action"));
                        return ServerResponse.accepted().build();
                    })
                    .PUT(
                            "/outage",
                            request -> ServerResponse.status(HttpStatus.BAD_GATEWAY)
                                    .body(Map.of("detail", "no node responds")))
                    .build();
        }
    }

    @LocalServerPort
    private int port;

    private final List<JsonNode> runs = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    private @Nullable JsonNode outage;
    private long startedAt = START;
    private long now = START + 60_000;

    @BeforeAll
    static void open() throws Exception {
        browser = Browser.open();
    }

    @BeforeEach
    void useALaptopScreen() throws Exception {
        browser.resize(1366, 768);
    }

    @AfterEach
    void leave() throws Exception {
        browser.command("Page.navigate", Map.of("url", "about:blank"));
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void theFirstScreenShowsProductCodeJobsTimelineAndKillButtons() throws Exception {
        ran("invoices", 1, 7, 0, 60_000);

        showDemo(running(1, 5, "invoices"), running(2, 0, "reports"), running(3, 0, "reminders"));

        assertThat(texts("h1")).isEqualTo("OmniPaxos for Spring Boot");
        assertThat(texts("#nodes-1 li")).isEqualTo("invoices|relay|settlements");
        assertThat(texts("#nodes-3 li")).isEqualTo("reminders");
        for (String part : List.of(
                "h1",
                "pre",
                ".held li",
                ".lane",
                "#scale",
                "[data-action=kill]",
                "summary",
                "#outage",
                "#live-view[href]")) {
            assertThat(browser.isOnFirstScreen(part)).as(part).isTrue();
        }
        assertThat(browser.evaluate(
                        "[...document.querySelectorAll('pre')].some(code => code.scrollWidth > code.clientWidth)"))
                .isEqualTo("false");
        assertThat(browser.evaluate("document.body.innerText")).doesNotContain("Promised ballot");
        browser.evaluate("document.querySelector('summary').click()");
        assertThat(browser.evaluate("document.body.innerText")).contains("Promised ballot", "22 (node 1)", "12 / 11");
    }

    @Test
    void aPhoneShowsTheDemoWithoutScrollingSideways() throws Exception {
        browser.resize(390, 844);
        ran("invoices", 1, 7, 0, 60_000);

        showDemo(running(1, 5, "invoices"), running(2, 0), running(3, 0));

        assertThat(browser.evaluate("document.documentElement.scrollWidth <= document.documentElement.clientWidth"))
                .isEqualTo("true");
    }

    @Test
    void theBarOfAPausedLeaderEndsWithItsLastRunAndTheGapIncludesDetection() throws Exception {
        ran("relay", 1, 5, 0, 12_000);
        ran("relay", 2, 9, 15_000, 60_000);
        NodeView resumed = running(1, 0);
        changes(
                resumed,
                change(0, 1, "this node leads"),
                change(30_000, 0, "lease ended"),
                change(30_167, 2, "node 2 leads"));

        showDemo(resumed, running(2, 9), running(3, 0));

        assertThat(extents("[data-job=relay] .bar")).isEqualTo("0-12000 15000-60000");
        assertThat(extents("[data-job=relay] .outage")).isEqualTo("12000-15000");
        assertThat(texts("#moves span")).isEqualTo("relay: node 1 → 2, token 5 → 9");
    }

    @Test
    void aFailoverLastsFromTheFaultToTheNextElection() throws Exception {
        ran("relay", 1, 5, 0, 12_000);
        ran("invoices", 1, 7, 10_000, 10_000);
        faults.add(new Fault(1, "kill", START + 12_400));
        ran("elected", 2, 9, 12_920, 12_920);
        ran("relay", 2, 9, 13_000, 60_000);
        ran("elected invoices", 3, 11, 17_400, 17_400);
        ran("invoices", 3, 11, 20_000, 20_000);

        showDemo(down(1, State.ENDED), running(2, 9), running(3, 0, "invoices"));

        assertThat(texts("#summary")).startsWith("Node 2 is the cluster leader, elected 520 ms after the kill.");
        assertThat(texts("#moves span"))
                .isEqualTo("invoices: node 1 → 3, token 7 → 11, elected 5.0 s after the kill"
                        + "|relay: node 1 → 2, token 5 → 9, elected 520 ms after the kill");
    }

    @Test
    void aLaterMoveIsNotAttributedToAnEarlierFault() throws Exception {
        faults.add(new Fault(1, "pause", START));
        ran("relay", 1, 5, 1000, 30_000);
        ran("elected", 2, 9, 30_500, 30_500);
        ran("relay", 2, 9, 31_000, 60_000);

        showDemo(running(1, 0), running(2, 9), running(3, 0));

        assertThat(texts("#summary")).startsWith("Node 2 is the cluster leader.");
    }

    @Test
    void aJobThatStallsOrHasStoppedLeavesAGap() throws Exception {
        ran("reports", 1, 7, 0, 12_000);
        ran("reports", 1, 7, 21_000, 48_000);

        showDemo(running(1, 0), down(2, State.ENDED), down(3, State.ENDED));

        assertThat(extents("[data-job=reports] .bar")).isEqualTo("0-12000 21000-48000");
        assertThat(extents("[data-job=reports] .outage")).isEqualTo("12000-21000 48000-60000");
        assertThat(texts("#moves li")).isEmpty();
    }

    @Test
    void theTimeBetweenTwoScheduledRunsIsNoOutage() throws Exception {
        ran("settlements", 1, 5, 42_000, 42_000);
        ran("settlements", 1, 5, 52_000, 52_000);

        showDemo(running(1, 5), running(2, 0), running(3, 0));

        assertThat(extents("[data-job=settlements] .bar")).isEqualTo("42000-52000");
        assertThat(extents(".outage")).isEmpty();
    }

    @Test
    void callbacksAreListedInTheOrderOfTheirCalls() throws Exception {
        ran("elected", 1, 5, 0, 0);
        ran("elected", 2, 9, 2000, 2000);
        ran("revoked", 1, 5, 1000, 1000);

        showDemo(running(1, 0), running(2, 9), running(3, 0));

        assertThat(texts("#callbacks b")).isEqualTo("Node 1 elected|Node 1 revoked|Node 2 elected");
        assertThat(texts("#moves li")).isEmpty();
    }

    @Test
    void anOverlapThatHappenedIsNotHidden() throws Exception {
        ran("reports", 1, 7, 0, 12_000);
        ran("reports", 2, 8, 10_500, 59_500);

        showDemo(running(1, 5), running(2, 0), running(3, 0));

        assertThat(texts("[data-job=reports] .token")).startsWith("token 7|token 8|token 7|token 8");
    }

    @Test
    void responsesFromBeforeAndAfterAHandoverShowOneHolder() throws Exception {
        showDemo(running(1, 9), running(2, 5), running(3, 0));

        assertThat(texts(".badge")).isEqualTo("cluster leader|follower|follower");
        assertThat(texts(".held li")).isEqualTo("relay|settlements");
    }

    @Test
    void theBannerWarnsBeforeTheQuorumIsLost() throws Exception {
        showDemo(running(1, 5), running(2, 0), running(3, 0));
        assertThat(texts("#summary.led")).contains("All 3 nodes are available");

        showDemo(running(1, 5), running(2, 0), down(3, State.PAUSED));
        assertThat(texts("#summary.warning")).contains("one more failure loses the quorum");

        showDemo(running(1, 0), down(2, State.ENDED), down(3, State.PAUSED));
        assertThat(texts("#summary.lost")).startsWith("No quorum: 1 of 3 nodes available, 2 required.");
    }

    @Test
    void withoutAQuorumTheExportsAreNotReportedAsOk() throws Exception {
        outage = exports(0, 0);
        showDemo(running(1, 5), running(2, 0), running(3, 0));
        assertThat(texts("#exports")).endsWith("All exports are OK.");

        state = viewOf(running(1, 0), down(2, State.ENDED), down(3, State.ENDED));
        awaitTexts("#summary", "No quorum");
        assertThat(texts("#exports.problem")).isEqualTo("No export runs without a quorum.");

        outage = null;
        state = viewOf(running(1, 0), running(2, 0), down(3, State.ENDED));
        awaitTexts("#summary", "electing");
        assertThat(texts("#exports")).startsWith("Waiting");
    }

    @Test
    void pausedAndOverdueExportsAreNotReportedAsOk() throws Exception {
        outage = exports(2, 1);

        showDemo(running(1, 5), running(2, 0), running(3, 0));

        assertThat(texts("#exports")).endsWith("2 exports paused, 1 export overdue.");
    }

    @Test
    void aRestartedDemoHasANewHistory() throws Exception {
        ran("relay", 1, 50, 0, 20_000);
        showDemo(running(1, 50), running(2, 0), running(3, 0));

        runs.clear();
        startedAt += 30_000;
        ran("relay", 2, 3, 40_000, 60_000);
        state = viewOf(running(1, 0), running(2, 3), running(3, 0));

        awaitTexts("#summary", "Node 2 is the cluster leader");
        assertThat(texts("[data-job=relay] .token")).isEqualTo("token 3");
        assertThat(texts("#moves li")).isEmpty();
    }

    @Test
    void aPausedJobIsNoOutageEvenAfterItIsResumed() throws Exception {
        ran("reports", 1, 7, 0, 20_000);
        ran("invoices", 1, 7, 0, 20_000);
        ran("settlements", 1, 5, 0, 20_000);
        NodeView node = running(1, 5);
        node.status()
                .withArray("/jobs")
                .addObject()
                .put("name", "namedJobs.buildReports")
                .put("leadership", "reports")
                .put("paused", true);
        node.status().withArray("/jobs").addObject().put("name", "export").put("paused", true);
        now = START + 40_000;
        showDemo(node, running(2, 0), running(3, 0));
        assertThat(texts("[data-job=reports] .gap")).isEqualTo("paused");

        now = START + 60_000;
        ran("reports", 1, 7, 50_000, 60_000);
        state = viewOf(running(1, 5), running(2, 0), running(3, 0));

        awaitTexts("[data-job=reports] .token", "token 7|token 7");
        assertThat(extents("[data-job=reports] .paused")).isEqualTo("20000-50000");
        assertThat(extents("[data-job=reports] .outage")).isEmpty();
        assertThat(extents(".outage")).isEqualTo("20000-60000 20000-60000");
    }

    @Test
    void aButtonKeepsTheFocusWhenItsActionIsNoLongerPossible() throws Exception {
        showDemo(running(1, 5), running(2, 0), running(3, 0));
        actions.clear();

        UserInput.press(browser, "#nodes-3 [data-action=pause]", "Enter");
        await().atMost(TIMEOUT).until(() -> !actions.isEmpty());
        state = viewOf(running(1, 5), running(2, 0), down(3, State.PAUSED));
        awaitTexts("#nodes-3 .badge", "paused");
        // The browser takes the focus from a disabled button when it next renders.
        browser.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");

        assertThat(browser.evaluate("document.activeElement.dataset.action")).isEqualTo("pause");
        UserInput.press(browser, "#nodes-3 [data-action=pause]", "Enter");
        UserInput.press(browser, "#nodes-3 [data-action=resume]", "Enter");
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(actions).containsExactly("3/pause", "3/resume"));
    }

    @Test
    void aNarrowPhoneShowsTheNotesEntirely() throws Exception {
        browser.resize(360, 640);

        showDemo(running(1, 5), running(2, 0), running(3, 0));

        assertThat(
                        browser.evaluate(
                                "[...document.querySelectorAll('pre[data-note]')].map(code => code.scrollWidth > code.clientWidth).join()"))
                .isEqualTo("false,false");
    }

    @Test
    void anErrorIsVisibleWhereverThePageIsScrolledTo() throws Exception {
        try (Browser phone = Browser.open()) {
            phone.resize(360, 640);
            outage = exports(0, 0);
            state = viewOf(running(1, 5), running(2, 0), running(3, 0));
            phone.command("Page.navigate", Map.of("url", "http://127.0.0.1:" + port + "/index.html"));
            await().atMost(TIMEOUT)
                    .until(() -> phone.evaluate("document.getElementById('outage')?.disabled")
                            .equals("false"));

            UserInput.click(phone, "#outage");

            await().atMost(TIMEOUT)
                    .until(() -> phone.evaluate("document.getElementById('problem').textContent")
                            .equals("no node responds"));
            assertThat(phone.evaluate(
                            "scrollY > 0 && document.getElementById('problem').getBoundingClientRect().top >= 0"))
                    .isEqualTo("true");
            assertThat(phone.isOnFirstScreen("#problem")).isTrue();
        }
    }

    /** Adds a run for each second of a period, in milliseconds from the left edge of the timeline. */
    private void ran(String job, long pid, long token, long from, long until) {
        for (long at = from; at <= until; at += 1000) {
            runs.add(JSON.valueToTree(Map.of("job", job, "pid", pid, "token", token, "at", START + at)));
        }
    }

    /** A node that responds. It leads the cluster unless the token is 0. */
    private static NodeView running(long pid, long token, String... heldNames) {
        ObjectNode status = (ObjectNode) JSON.readTree("""
                {"pid": %d, "isLeader": %b, "fencingToken": %d, "leader": {"pid": 1}, "promise": {"n": 22, "pid": 1},
                 "configuration": {"id": 1, "nodes": [1, 2, 3], "readQuorumSize": 2, "writeQuorumSize": 2},
                 "log": {"acceptedIndex": 12, "decidedIndex": 11}, "peers": [], "changes": [], "jobs": [],
                 "coordination": {"names": [], "locks": {}, "session": {}}}
                """.formatted(pid, token > 0, token));
        LongStream.of(1, 2, 3)
                .filter(peer -> peer != pid)
                .forEach(peer ->
                        status.withArray("/peers").addObject().put("pid", peer).put("reachable", true));
        for (String name : heldNames) {
            status.withArray("/coordination/names")
                    .addObject()
                    .put("name", name)
                    .put("isLeader", true)
                    .put("fencingToken", 7);
        }
        return new NodeView(pid, URI.create("http://127.0.0.1:1"), State.RUNNING, 100 + pid, null, "node.log", status);
    }

    private static NodeView down(long pid, State process) {
        return new NodeView(pid, URI.create("http://127.0.0.1:1"), process, null, 137, "node.log", null);
    }

    private static void changes(NodeView node, JsonNode... changes) {
        node.status().withArray("/changes").addAll(List.of(changes));
    }

    private static JsonNode change(long at, long leader, String reason) {
        return JSON.createObjectNode()
                .put("at", Instant.ofEpochMilli(START + at).toString())
                .put("leader", leader == 0 ? null : Long.valueOf(leader))
                .put("reason", reason);
    }

    private void showDemo(NodeView... nodes) throws Exception {
        visit("/index.html", viewOf(nodes));
    }

    private ClusterView viewOf(NodeView... nodes) {
        return new ClusterView(
                true, List.of(nodes), null, outage, List.copyOf(runs), List.copyOf(faults), startedAt, now);
    }

    private static JsonNode exports(int paused, int overdue) {
        return JSON.valueToTree(Map.of("active", false, "failed", 0, "paused", paused, "overdue", overdue));
    }

    private static void awaitTexts(String selector, String part) {
        await().atMost(TIMEOUT)
                .ignoreException(IllegalStateException.class)
                .untilAsserted(() -> assertThat(texts(selector)).contains(part));
    }

    private void visit(String path, Object served) throws Exception {
        browser.command("Page.navigate", Map.of("url", "about:blank"));
        state = served;
        browser.command("Page.navigate", Map.of("url", "http://127.0.0.1:" + port + path));
        await().atMost(TIMEOUT).until(() -> !texts("#cluster .mark").isEmpty());
    }

    private static String texts(String selector) throws Exception {
        return browser.evaluate(
                "[...document.querySelectorAll('" + selector + "')].map(each => each.textContent).join('|')");
    }

    /** The periods that elements cover on the timeline, in milliseconds from its left edge. */
    private static String extents(String selector) throws Exception {
        return browser.evaluate("""
                [...document.querySelectorAll('%s')]
                    .map(({ style }) => [parseFloat(style.left), parseFloat(style.left) + parseFloat(style.width)])
                    .map(ends => ends.map(percent => Math.round(600 * percent)).join('-')).join(' ')
                """.formatted(selector));
    }
}
