package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.sample.cluster.SampleCluster;
import io.omnipaxos.sample.cluster.SampleProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The demo's page in a real browser, with the processes that it shows and kills. */
@Tag("long")
class DemoPageIT {

    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final String LEADER = "document.querySelector('.node.leader [data-name]')?.textContent ?? ''";
    private static final String NAMES_PER_NODE = """
            [...document.querySelectorAll('.held')]
                .map(list => [...list.children].filter(job => !['relay', 'settlements'].includes(job.textContent)).length).join()
            """;
    private static final String SHOWN_JOBS = """
            [...document.querySelectorAll('[data-job]:not([data-job=relay])')].map(row => `${/void (\\w+)/.exec(row.textContent)[1]} ${row.dataset.job}`).join()
            """;
    /** Counts the jobs whose latest run on the timeline has the colour of the node that holds them. */
    private static final String JOBS_ON_HOLDERS = """
            [...document.querySelectorAll('.held li')].filter(job => job.closest('.node').classList
                .contains(document.querySelector(`[data-job=${job.textContent}] i:last-child`)?.className)).length
            """;

    private static final String COLOURS = """
            [...document.querySelectorAll('%s')].map(node => node.textContent + getComputedStyle(node).getPropertyValue('--colour')).join()
            """;

    @RegisterExtension
    final SampleCluster cluster = new SampleCluster(0);

    @Test
    void theShownJobsSpreadOverTheNodesAndFailOverWhenAClickKillsTheLeader() throws Exception {
        try (Browser browser = Browser.open()) {
            SampleProcess demo = cluster.process(
                    "demo", "--demo.directory=" + cluster.directory().resolve("demo"));
            demo.start();
            await("the page").atMost(PATIENCE).until(() -> demo.get("/").isOk());
            browser.command("Page.navigate", Map.of("url", demo.http().url() + "/"));
            await("one named job on each node")
                    .atMost(PATIENCE)
                    .until(() -> browser.evaluate(NAMES_PER_NODE).equals("1,1,1"));
            await("the shown methods on a node")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(runningJobs(demo))
                            .containsExactlyInAnyOrder(
                                    browser.evaluate(SHOWN_JOBS).split(",", -1)));
            await("runs of all jobs on their holders")
                    .atMost(PATIENCE)
                    .until(() -> browser.evaluate(JOBS_ON_HOLDERS).equals("5"));
            String killed = awaitLeader(browser, "");

            await("a recorded settlement")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(lastSettlers(demo)).containsExactly(killed, killed, killed));

            browser.evaluate(
                    "document.querySelector('.node[aria-label=\"" + killed + "\"] [data-action=kill]').click()");

            await("the warning")
                    .atMost(PATIENCE)
                    .until(() -> browser.evaluate("document.getElementById('summary').textContent")
                            .contains("one more failure"));
            await("runs of all jobs on the survivors")
                    .atMost(PATIENCE)
                    .until(() -> browser.evaluate(JOBS_ON_HOLDERS).equals("5"));
            String successor = awaitLeader(browser, killed);
            await("the callback")
                    .atMost(PATIENCE)
                    .until(() -> browser.evaluate("document.getElementById('callbacks').textContent")
                            .contains(successor + " elected"));
            assertThat(browser.evaluate("document.getElementById('summary').textContent"))
                    .containsPattern("elected [\\d.]+ m?s after the kill");
            assertThat(browser.evaluate("document.querySelector('.node.ended [data-name]').textContent"))
                    .isEqualTo(killed);
            assertThat(browser.evaluate("document.getElementById('last').textContent"))
                    .endsWith(", none missing");
            assertThat(browser.errors()).isEmpty();

            String colours = browser.evaluate(COLOURS.formatted(".node [data-name]"));
            LiveView view = LiveView.open(browser, browser.evaluate("document.getElementById('live-view').href"));
            view.eventually(
                    () -> assertThat(view.attribute(LiveView.row("settlementJob.settle") + " .lane", "aria-label"))
                            .contains(killed + ", token", successor + ", token"));
            view.eventually(
                    () -> assertThat(view.count("#jobs .lane:has(.bar)")).isEqualTo(4));
            view.awaitText("#tasks", "relay", "Running");
            view.click("#masthead", "Nodes");
            view.eventually(() -> assertThat(browser.evaluate(COLOURS.formatted("#nodes .node")))
                    .isEqualTo(colours));

            failAndRerunExports(browser, demo.http().url() + "/");
            showAnInvalidTenantAndAStandby(browser, demo.http().url() + "/", successor);
            pauseAJobInTheLiveView(browser);
            LiveView.open(browser, demo.http().url() + "/").awaitText(".lane .gap", "paused");
            loseAllNodesAndStartOne(browser, demo.http().url() + "/");
        }
    }

    private static void failAndRerunExports(Browser browser, String demoPage) throws Exception {
        LiveView page = LiveView.open(browser, demoPage);
        page.click("#tenants", "Make some tenants fail");
        page.awaitText("#exports", "is down");
        LiveView view = LiveView.open(browser, browser.evaluate("document.getElementById('rerun').href"));
        view.awaitText("#causes", "3 keys", "the storage in Asia is unavailable");

        page = LiveView.open(browser, demoPage);
        page.click("#tenants", "Repair the storage");
        page.awaitText("#exports", "The storage works, but");
        view = LiveView.open(browser, browser.evaluate("document.getElementById('rerun').href"));
        view.click("#job", "Rerun all");
        view.click("dialog", "Rerun all");
        view.awaitText("#job .badge", "OK");

        page = LiveView.open(browser, demoPage);
        page.awaitText("#tenants", "All exports are OK");
        page.awaitText("#live-view[href]", "Open");
    }

    private static void showAnInvalidTenantAndAStandby(Browser browser, String demoPage, String node) throws Exception {
        LiveView page = LiveView.open(browser, demoPage);
        page.awaitText("#tenants", "All exports are OK");
        browser.evaluate("""
                fetch('tenants/typo', { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: '{"cron":"daily","zone":"UTC"}' })""");
        page.awaitText("#exports", "1 export invalid");
        browser.evaluate("fetch('tenants/typo', { method: 'DELETE' })");
        page.awaitText("#exports", "All exports are OK");

        LiveView view = LiveView.open(browser, demoPage + "omnipaxos-dashboard/#nodes");
        view.click(LiveView.row(node), "Standby");
        view.click("dialog", "Standby");
        view.awaitText(LiveView.row(node), "Resume");
        LiveView.open(browser, demoPage).awaitText(".node [data-badge]", "on standby");
        view = LiveView.open(browser, demoPage + "omnipaxos-dashboard/#nodes");
        view.click(LiveView.row(node), "Resume");
        view.awaitText("#outcome .good", "not on standby");
        LiveView.open(browser, demoPage).awaitText("#live-view[href]", "Open");
    }

    private static void pauseAJobInTheLiveView(Browser browser) throws Exception {
        LiveView view = LiveView.open(browser, browser.evaluate("document.getElementById('live-view').href"));
        view.click(LiveView.row("settlementJob.settle"), "");
        view.click("#job", "Pause");
        view.click("dialog", "Pause");
        view.awaitText("#job", "Paused");
    }

    private static void loseAllNodesAndStartOne(Browser browser, String demoPage) throws Exception {
        LiveView page = LiveView.open(browser, demoPage);
        page.awaitText("#exports", "All exports are OK");
        page.click(".node:not(.ended)", "Kill");
        page.awaitText("#exports", "No export runs without a quorum");
        page.click(".node:not(.ended)", "Kill");
        page.eventually(() -> assertThat(page.count(".node.ended")).isEqualTo(3));

        LiveView.open(browser, demoPage + "omnipaxos-dashboard/#nodes").awaitText("#waiting", "No node is responding");
        browser.evaluate("fetch('/demo/nodes/1/start', { method: 'POST' })");

        // An evaluation fails while the page reloads itself.
        await("the live view")
                .atMost(PATIENCE)
                .ignoreException(IllegalStateException.class)
                .until(() -> browser.evaluate("document.getElementById('masthead') !== null")
                        .equals("true"));
        assertThat(browser.evaluate("location.hash")).isEqualTo("#nodes");
    }

    /** The settlements may be newer than what the page knows of the nodes. */
    private static String awaitLeader(Browser browser, String former) {
        return await("another leader than " + former)
                .atMost(PATIENCE)
                .until(() -> browser.evaluate(LEADER), leader -> leader.startsWith("Node ") && !leader.equals(former));
    }

    /** Returns who ran the last settlement, according to each node. */
    private static List<String> lastSettlers(SampleProcess demo) {
        return demo.get("/demo/cluster")
                .json()
                .path("nodes")
                .valueStream()
                .flatMap(node -> node.at("/status/jobs").valueStream())
                .filter(job -> job.path("name").asString().equals("settlementJob.settle"))
                .map(job -> "Node " + job.at("/lastRun/node").asLong(0))
                .toList();
    }

    /** The scheduled methods that the first node reports, each as its method and the name of its leadership. */
    private static List<String> runningJobs(SampleProcess demo) {
        return demo.get("/demo/cluster")
                .json()
                .at("/nodes/0/status/jobs")
                .valueStream()
                .filter(job -> !job.at("/schedules/0").asString("").equals("keyed"))
                .map(job -> job.path("name").asString().replaceFirst(".*\\.", "") + " "
                        + (job.hasNonNull("leadership") ? job.path("leadership").asString() : "settlements"))
                .toList();
    }
}
