package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.simulation.Scenario;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.bean.override.convention.TestBean;

/** The playground's page in a real browser. */
@SpringBootTest(
        classes = DemoApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        // What the demo sets for itself where it is started without any property of a node.
        properties = {
            "omnipaxos.enabled=false",
            "spring.web.resources.static-locations=classpath:/demo/",
            "server.max-http-request-header-size=64KB"
        })
@Tag("long")
class PlaygroundPageTests {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The playground needs no processes. */
    @TestBean
    private List<NodeProcess> nodes;

    static List<NodeProcess> nodes() {
        return List.of();
    }

    @LocalServerPort
    private int port;

    @AutoClose
    private Browser browser;

    @BeforeEach
    void open() throws Exception {
        browser = Browser.open();
        standStill();
    }

    @Test
    void nodesElectALeaderAndAClickOnItMakesAnotherOneLead() throws Exception {
        visit("#" + plan("ballot", "raft", 2534, "seed 7\nnodes 5\nlatency-nanos 40000000\n"));
        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");

        browser.evaluate("document.querySelector('.node-mark[aria-label^=\"Node 5\"]')"
                + ".dispatchEvent(new KeyboardEvent('keydown', { key: 'c', bubbles: true }))");

        awaitWords(0, "No node is elected. No node may act.");
        assertThat(browser.evaluate("decodeURIComponent(location.hash)")).contains("crash+5");
        browser.evaluate("document.getElementById('speed').value = '4'; document.getElementById('play').click()");
        await().atMost(PATIENCE)
                .until(() -> words(0).matches("Node [1-4] is elected. Node [1-4] holds the lease and may act."));
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void twoNodesMayBelieveThatTheyLeadButOnlyOneMayAct() throws Exception {
        visit("#" + plan("epoch", "", 6000, "seed 7\nnodes 5\nlatency-nanos 40000000\nspread 0.5\n3000 isolate 5\n"));

        await().atMost(PATIENCE)
                .until(() ->
                        words(0).matches("2 nodes are elected: [1-4] and 5. Node [1-4] holds the lease and may act."));

        assertThat(browser.evaluate("document.querySelectorAll('.believes').length"))
                .isEqualTo("2");
        assertThat(browser.evaluate("document.querySelectorAll('.leads').length"))
                .isEqualTo("1");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void ballotLeaderElectionRecoversWhereRaftBesideItDoesNot() throws Exception {
        visit("");
        awaitWords(1, "Node 5 is elected. Node 5 holds the lease and may act.");
        browser.evaluate("document.getElementById('speed').value = '4'; document.getElementById('play').click()");

        await().atMost(PATIENCE).until(() -> seconds() > 12);
        browser.evaluate("document.getElementById('play').click()");

        assertThat(words(0)).isEqualTo("Node 2 is elected. Node 2 holds the lease and may act.");
        assertThat(words(1)).endsWith("No node may act.");
        assertThat(texts("[data-reason]"))
                .startsWith("Node 2 leads because it reaches a quorum")
                .contains("Node 2 cannot win, because its log is behind that of nodes 1, 3 and 4.");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void aLinkIsCutAndTheAddressHoldsItAndAPresetUndoesIt() throws Exception {
        visit("");
        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");
        browser.evaluate("document.getElementById('link-tool').value = 'one'");

        browser.evaluate("document.querySelector('.link[aria-label^=\"Link between 1 and 3\"]')"
                + ".dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }))");
        await().atMost(PATIENCE).until(() -> !links("cut from 1 to 3").equals("0"));

        String address = browser.evaluate("location.href");
        visit("");
        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");
        assertThat(links("cut from 1 to 3")).isEqualTo("0");
        browser.command("Page.navigate", Map.of("url", "about:blank"));
        browser.command("Page.navigate", Map.of("url", address));
        await().atMost(PATIENCE).until(() -> links("cut from 1 to 3").equals("2"));

        browser.evaluate("document.getElementById('preset').value = 'healthy';"
                + " document.getElementById('preset').dispatchEvent(new Event('change'))");
        await().atMost(PATIENCE).until(() -> links("cut from 1 to 3").equals("0"));
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void aPlanThatCannotRunIsRefusedInWordsAndStaysText() throws Exception {
        visit("#" + plan("ballot", "", 0, "nodes 3\n100 crash <img src=x onerror=alert(1)>\n"));

        await().atMost(PATIENCE)
                .until(() -> browser.evaluate("document.getElementById('problem')?.textContent ?? ''")
                        .contains("is no whole number"));
        assertThat(browser.evaluate("document.querySelectorAll('img').length")).isEqualTo("0");
    }

    @Test
    void aPlanOfTheSimulatorIsOpenedFromAFile(@TempDir Path folder) throws Exception {
        Path plan = Files.writeString(
                folder.resolve("seed.plan"), "# a comment\nseed 7\nnodes 4\nspares 1\nelection epoch\n500 crash 4\n");
        visit("");
        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");

        openPlan(plan);

        await().atMost(PATIENCE)
                .until(() -> browser.evaluate("document.querySelector('[data-title]').textContent")
                        .equals("Epoch voting"));
        await().atMost(PATIENCE)
                .until(() -> browser.evaluate("document.querySelectorAll('.node-mark').length")
                        .equals("5"));
        assertThat(browser.evaluate("document.getElementById('plan').textContent"))
                .contains("spares 1", "500 crash 4");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void aPhoneShowsItWithoutScrollingSidewaysAndNothingMovesWhereThatIsUnwanted() throws Exception {
        browser.command(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 390, "height", 844, "deviceScaleFactor", 1, "mobile", true));
        visit("");

        awaitWords(1, "Node 5 is elected. Node 5 holds the lease and may act.");

        assertThat(browser.evaluate("document.documentElement.scrollWidth")).isEqualTo("390");
        assertThat(browser.evaluate("document.getElementById('play').textContent"))
                .isEqualTo("Play");
        assertThat(seconds()).isEqualTo(2.8);
    }

    @Test
    void aLaptopShowsBothClustersEntirelyWithLabelsThatAreNotCounts() throws Exception {
        browser.resize(1366, 768);
        visit("#" + plan("ballot", "raft", 6000, "seed 7\nnodes 5\n3000 isolate 1\n"));

        await().atMost(PATIENCE).until(() -> words(0).endsWith("may act.") && words(1).endsWith("may act."));

        assertThat(browser.isOnFirstScreen(".cluster, .timeline, #play, #watch, .description, .reason"))
                .isTrue();
        assertThat(browser.evaluate("document.querySelector('h1').textContent")).isEqualTo("OmniPaxos for Spring Boot");
        assertThat(browser.evaluate("document.getElementById('stages').textContent"))
                .contains("vote for 1 (term ")
                .doesNotContainPattern("\\d of \\d");
    }

    @Test
    void aLongPlanFitsIntoARequest() throws Exception {
        visit("#" + plan("ballot", "", 0, "nodes 3\n" + "1000 put 1 1\n".repeat(1000)));

        await().atMost(PATIENCE)
                .until(() -> browser.evaluate("document.querySelectorAll('.node-mark').length")
                        .equals("3"));
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void everyPresetSaysWhatToWatch() throws Exception {
        visitFirstPreset();
        List<String> hints = new ArrayList<>();

        for (String preset : options("preset")) {
            choose("preset", preset);
            assertThat(value("preset")).isEqualTo(preset);
            hints.add(texts("#watch"));
        }

        assertThat(hints).hasSizeGreaterThan(1).doesNotHaveDuplicates().doesNotContain("");
    }

    @Test
    void everyAlgorithmHasADescriptionOfTwoLines() throws Exception {
        browser.resize(1366, 768);
        visitFirstPreset();
        List<String> descriptions = new ArrayList<>();

        for (String algorithm : options("left")) {
            choose("left", algorithm);
            descriptions.add(texts(".stage:first-child .description"));
            assertThat(browser.evaluate(
                            "(text => Math.round(text.offsetHeight / parseFloat(getComputedStyle(text).lineHeight)))"
                                    + "(document.querySelector('.description'))"))
                    .as(algorithm)
                    .isEqualTo("2");
        }

        assertThat(descriptions).hasSameSizeAs(ElectionAlgorithm.values()).doesNotHaveDuplicates();
    }

    @Test
    void aClickOnACrashedNodeStartsIt() throws Exception {
        visit("#" + plan("ballot", "", 2000, "nodes 5\n1000 crash 3\n"));
        await().atMost(PATIENCE).until(() -> texts(".down .name").equals("3"));

        UserInput.click(browser, ".down .body");

        assertThat(texts("#plan")).contains("2000 start 3\n");
    }

    @Test
    void aClickDuringLoadingAppliesToTheClusterThatIsShown() throws Exception {
        visitFirstPreset();

        // The second and third click come before the simulator can respond to the first.
        browser.evaluate("""
                ['Link between 1 and 2', 'Link between 2 and 3', 'Node 4'].forEach(label => document
                    .querySelector(`[aria-label^="${label}"]`).dispatchEvent(new MouseEvent('click')))
                """);

        assertThat(browser.errors()).isEmpty();
        assertThat(texts("#plan")).contains("2800 cut-both 1 2", "2800 cut-both 2 3", "2800 crash 4");
    }

    @Test
    void theRunContinuesWhenTheSimulatorRespondsAgain() throws Exception {
        visitFirstPreset();
        setOffline(true);
        UserInput.press(browser, "[aria-label^='Node 5']", "Enter");
        awaitProblem("The simulator is not responding");

        setOffline(false);

        awaitWords(0, "No node is elected. No node may act.");
        await().atMost(PATIENCE).until(() -> texts("#problem").isEmpty());
    }

    @Test
    void resetRemovesTheClickedFaultsAndKeepsTheChosenAlgorithm() throws Exception {
        visitFirstPreset();
        choose("right", "epoch");
        String preset = texts("#plan");
        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");
        UserInput.click(browser, ".leads .body");
        assertThat(value("preset")).isEmpty();

        UserInput.click(browser, "#reset");

        assertThat(texts("#plan")).isEqualTo(preset);
        assertThat(value("preset")).isEqualTo("constrained");
        assertThat(value("right")).isEqualTo("epoch");
    }

    @Test
    void resetKeepsTheFaultsOfASharedPlanAndAChangedSeed() throws Exception {
        visit("#" + plan("ballot", "", 2000, "seed 1\nnodes 5\n1000 crash 3\n"));
        await().atMost(PATIENCE).until(() -> texts(".down .name").equals("3"));
        UserInput.click(browser, ".leads .body");
        choose("seed", "2");

        UserInput.click(browser, "#reset");

        assertThat(texts("#plan")).isEqualTo("seed 2\nnodes 5\n1000 crash 3\nelection ballot\n");
    }

    @Test
    void resetRemovesTheClickedFaultsAfterAReload() throws Exception {
        visitFirstPreset();
        String preset = texts("#plan");
        UserInput.click(browser, ".leads .body");
        visit(browser.evaluate("location.hash"));
        awaitTexts(".down .name", "5|5");

        UserInput.click(browser, "#reset");

        assertThat(texts("#plan")).isEqualTo(preset);
        assertThat(value("preset")).isEqualTo("constrained");
    }

    @Test
    void aSavedPlanKeepsTheAlgorithmsAndTheSettings(@TempDir Path folder) throws Exception {
        visit("#" + plan("epoch", "raft-checked", 0, "nodes 5\n1000 crash 3\n"));
        awaitTexts("[data-quorum]", "A quorum is 3 nodes.|A quorum is 3 nodes.");
        String top = "document.getElementById('save').offsetTop";
        String topBefore = browser.evaluate(top);
        choose("priorities", "0 4");
        choose("quorums", "4 2");
        assertThat(browser.evaluate(top)).as("the place of the button").isEqualTo(topBefore);
        browser.command("Page.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", folder.toString()));
        UserInput.click(browser, "#save");
        Path saved = folder.resolve("scenario.plan");
        await().atMost(PATIENCE).until(() -> Files.exists(saved) && Files.size(saved) > 0);
        visitFirstPreset();

        openPlan(saved);

        awaitTexts("[data-title]", "Epoch voting|Raft with pre-vote and check-quorum");
        assertThat(value("priorities")).isEqualTo("0 4");
        assertThat(value("quorums")).isEqualTo("4 2");
        assertThat(Scenario.parse(Files.readString(saved)).settings().election())
                .isEqualTo(ElectionAlgorithm.EPOCH);
    }

    @Test
    void anErrorNamesTheLineOfTheFileAndTheAlgorithmsStay(@TempDir Path folder) throws Exception {
        Path plan = Files.writeString(
                folder.resolve("wrong.plan"), "# priorities are equal\r\n\r\n500 crash 9 # a typo\r\nnodes 3\r\n");
        visitFirstPreset();

        openPlan(plan);

        awaitProblem("line 3: '500 crash 9'");
        assertThat(texts("[data-title]")).isEqualTo("Ballot Leader Election|Raft");
    }

    @Test
    void nodesAreStartingAndNotDownAtTheBeginning() throws Exception {
        visitFirstPreset();

        choose("preset", "healthy");

        await().atMost(PATIENCE).until(() -> texts("[data-reason]").contains("1, 2, 3, 4 and 5 are starting."));
        assertThat(texts(".down .name")).isEmpty();
    }

    @Test
    void theCaptionDescribesTheAlgorithmsThatAreShown() throws Exception {
        visitFirstPreset();
        assertThat(texts("#watch")).contains("Ballot Leader Election: ", "Raft: ");

        choose("left", "epoch");
        choose("right", "");

        assertThat(texts("#watch")).contains("Epoch voting: Node 2 takes over").doesNotContain("Ballot", "Raft");
    }

    @Test
    void theNodeWithTheHighestPriorityLeadsFirst() throws Exception {
        visitFirstPreset();

        choose("priorities", "1 0 7");
        awaitWords(0, "Node 3 is elected. Node 3 holds the lease and may act.");
        assertThat(value("preset")).isEmpty();

        choose("priorities", "high");
        awaitProblem("The priorities must be at most 5 whole numbers");
    }

    @Test
    void aSmallerQuorumForTheLeaseKeepsALeaderWithOneFollower() throws Exception {
        visit("#" + plan("ballot", "", 6000, "seed 7\nnodes 5\n3000 crash 1\n3000 crash 2\n3000 crash 3\n"));
        awaitTexts("[data-quorum]", "A quorum is 3 nodes.");
        awaitWords(0, "No node is elected. No node may act.");
        assertThat(options("quorums")).containsExactly("3 3", "4 2");

        choose("quorums", "4 2");

        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");
        assertThat(texts("[data-quorum]")).isEqualTo("A quorum is 4 nodes for an election, and 2 for the lease.");
    }

    @Test
    void eachAlgorithmHasOneWordForItsRoundsAndShowsATermBeforeTheVote() throws Exception {
        visit("#"
                + plan(
                        "ballot",
                        "epoch",
                        3900,
                        "seed 7\nnodes 5\nlatency-nanos 40000000\nspread 0.5\n3000 cut-both 1 5\n"));

        await().atMost(PATIENCE)
                .until(() ->
                        !words(0).isEmpty() && texts(".stage:last-child .scene").contains("has been deposed"));

        assertThat(texts(".stage:first-child :is(.scene, table)"))
                .contains("ballot 1 (node 5)")
                .doesNotContainIgnoringCase("term");
        assertThat(texts(".stage:last-child :is(.scene, table)"))
                .contains("term 1 (node 5)", "term 2, no vote")
                .doesNotContainIgnoringCase("ballot");
    }

    @ParameterizedTest
    @ValueSource(strings = {"light", "dark"})
    void linksHaveTheContrastThatWcagRequiresOfGraphics(String scheme) throws Exception {
        visitFirstPreset();
        browser.command(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));

        String contrast = browser.evaluate("""
                (luminances => (Math.max(...luminances) + 0.05) / (Math.min(...luminances) + 0.05))(
                  [['.link .whole', 'stroke'], ['.stage', 'backgroundColor']].map(([selector, property]) =>
                    getComputedStyle(document.querySelector(selector))[property].match(/\\d+/g)
                      .map(channel => ((channel / 255 + 0.055) / 1.055) ** 2.4)
                      .reduce((sum, linear, index) => sum + linear * [0.2126, 0.7152, 0.0722][index], 0)))
                """);

        assertThat(Double.parseDouble(contrast)).isGreaterThanOrEqualTo(3);
    }

    @Test
    void aSlowResponseIsShownUntilItArrives() throws Exception {
        visitFirstPreset();
        browser.command("Fetch.enable", Map.of("patterns", List.of(Map.of("urlPattern", "*/playground/run*"))));

        UserInput.click(browser, ".leads .body");
        await().atMost(PATIENCE).until(() -> visibleLoadingSigns().equals("2"));

        browser.command("Fetch.disable", Map.of());
        awaitTexts(".down .name", "5|5");
        await().atMost(PATIENCE).until(() -> visibleLoadingSigns().equals("0"));
    }

    @Test
    void theTimelineMarksPlannedAndClickedFaults() throws Exception {
        visit("#" + plan("ballot", "", 4000, "seed 7\nnodes 5\n1000 cut 1 2\n1000 cut 1 3\n2000 heal\n"));
        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");

        UserInput.click(browser, ".leads .body");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                browser.evaluate(
                                        "[...document.querySelectorAll('.timeline .mark')].map(each => `${each.className}: ${each.title}`).join('|')"))
                        .isEqualTo("mark fault: 1000 cut 1 2\n1000 cut 1 3|mark: 2000 heal|mark fault: 4000 crash 5"));
        assertThat(browser.evaluate("document.querySelector('.timeline').ariaDescription"))
                .endsWith("faults at 1.0 s, 4.0 s");
    }

    @ParameterizedTest
    @CsvSource({"nodes, 0, from 1 to 15", "nodes, 16, from 1 to 15", "seed, -1, not negative"})
    void aNumberOutOfRangeGetsAMessageUntilItIsCorrected(String field, String number, String message) throws Exception {
        visitFirstPreset();

        choose(field, number);
        awaitProblem(message);

        choose(field, "3");
        await().atMost(PATIENCE).until(() -> texts("#problem").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(longs = {599_900, 700_000})
    void theEndOfARunGetsAMessageAndStopsPlaying(long time) throws Exception {
        visit("#" + plan("ballot", "", time, "nodes 1\n"));
        awaitWords(0, "Node 1 is elected. Node 1 holds the lease and may act.");

        UserInput.click(browser, "#play");

        awaitProblem("A run ends after 600 s");
        await().atMost(PATIENCE).until(() -> texts("#play").equals("Play"));
        assertThat(seconds()).isEqualTo(600);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/playground", "/playground/"})
    void theAddressOfTheFolderLeadsToThePageAndKeepsThePlan(String path) throws Exception {
        browser.command(
                "Page.navigate",
                Map.of("url", "http://127.0.0.1:" + port + path + "#" + plan("ballot", "", 2000, "nodes 1\n")));

        awaitWords(0, "Node 1 is elected. Node 1 holds the lease and may act.");
        assertThat(browser.errors()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {".node-mark", ".link", ".timeline"})
    void spacePlaysInsteadOfScrolling(String focused) throws Exception {
        visitFirstPreset();
        browser.evaluate("addEventListener('keydown', event => window.scrolls = !event.defaultPrevented)");

        UserInput.press(browser, focused, " ");

        assertThat(browser.evaluate("scrolls")).isEqualTo("false");
        assertThat(texts("#play")).isEqualTo("Pause");
    }

    @Test
    void theKeyboardMovesAlongTheTimeline() throws Exception {
        visitFirstPreset();

        UserInput.press(browser, ".timeline", "ArrowRight");
        assertThat(browser.evaluate("document.activeElement.role")).isEqualTo("slider");
        await().atMost(PATIENCE).until(() -> seconds() == 2.9);

        UserInput.press(browser, ".timeline", "Home");
        await().atMost(PATIENCE).until(() -> seconds() == 0);
        awaitWords(0, "No node is elected. No node may act.");
        assertThat(browser.errors()).isEmpty();
    }

    private static String plan(String left, String right, long time, String plan) {
        return "left=" + left + "&right=" + right + "&time=" + time + "&plan="
                + URLEncoder.encode(plan, StandardCharsets.UTF_8);
    }

    /** For a user who wants little motion the page does not play by itself. */
    private void standStill() throws Exception {
        browser.command(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
    }

    private void visit(String hash) throws Exception {
        browser.command("Page.navigate", Map.of("url", "about:blank"));
        browser.command("Page.navigate", Map.of("url", "http://127.0.0.1:" + port + "/playground/index.html" + hash));
    }

    private void visitFirstPreset() throws Exception {
        visit("");
        awaitWords(0, "Node 5 is elected. Node 5 holds the lease and may act.");
    }

    private void openPlan(Path file) throws Exception {
        String input = browser.command("Runtime.evaluate", Map.of("expression", "document.getElementById('open')"))
                .path("result")
                .path("objectId")
                .asString();
        browser.command("DOM.setFileInputFiles", Map.of("objectId", input, "files", List.of(file.toString())));
    }

    private String visibleLoadingSigns() throws Exception {
        return browser.evaluate(
                "[...document.querySelectorAll('.loading')].filter(each => each.checkVisibility({ visibilityProperty: true })).length");
    }

    private void setOffline(boolean isOffline) throws Exception {
        browser.command(
                "Network.emulateNetworkConditions",
                Map.of("offline", isOffline, "latency", 0, "downloadThroughput", -1, "uploadThroughput", -1));
    }

    private void awaitProblem(String part) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(texts("#problem:not([hidden])")).contains(part));
    }

    private void choose(String field, String value) throws Exception {
        browser.evaluate(
                "(field => { field.value = '%s'; field.dispatchEvent(new Event('change')); })(document.getElementById('%s'))"
                        .formatted(value, field));
    }

    private String value(String field) throws Exception {
        return browser.evaluate("document.getElementById('" + field + "').value");
    }

    private List<String> options(String field) throws Exception {
        return List.of(browser.evaluate("[...document.getElementById('" + field
                        + "').options].map(each => each.value).filter(Boolean).join()")
                .split(",", -1));
    }

    private String texts(String selector) throws Exception {
        return browser.evaluate(
                "[...document.querySelectorAll('" + selector + "')].map(each => each.textContent).join('|')");
    }

    private void awaitTexts(String selector, String texts) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(texts(selector)).isEqualTo(texts));
    }

    private void awaitWords(int panel, String words) {
        await().atMost(PATIENCE).until(() -> words(panel).equals(words));
    }

    private String words(int panel) throws Exception {
        return browser.evaluate("document.querySelectorAll('[data-summary]')[" + panel + "]?.textContent ?? ''");
    }

    private double seconds() throws Exception {
        return Double.parseDouble(browser.evaluate("parseFloat(document.getElementById('time')?.textContent ?? '0')"));
    }

    private String links(String state) throws Exception {
        return browser.evaluate("document.querySelectorAll('.link[aria-label$=\"" + state + "\"]').length");
    }
}
