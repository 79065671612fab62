package io.omnipaxos.sample.demo;

import static io.omnipaxos.sample.demo.LiveView.row;
import static io.omnipaxos.sample.demo.LiveViewFixture.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The buttons for unfinished times and standby in a real browser, through the endpoint and through the page's own routes. */
@Tag("long")
class LiveViewOperationsPageTests {

    private static final String FIRST_TIME = "#unfinished tbody tr:first-child";

    @RegisterExtension
    final LiveViewFixture fixture = new LiveViewFixture();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unfinishedTimesAreRerunAndDismissedSinglyOrAll(boolean direct) throws Exception {
        TestCluster cluster = fixture.start(
                cluster(1).application(FailingInvoices.class).property("omnipaxos.dashboard.direct-actions", direct));
        FailingInvoices invoices = cluster.bean(1, FailingInvoices.class);
        FailingInvoices.succeedLater(cluster.context(1));
        LiveView view = fixture.open(cluster.context(1), "");
        view.awaitText("#banner", "Unfinished", "4 earlier times are unfinished");
        view.awaitText(row("invoices"), "4 unfinished times");

        view.click("#banner", "invoices");
        view.awaitText(FIRST_TIME, LiveView.MARKUP, "Failed");
        fixture.browser().screenshot(Path.of("target", "unfinished-times.png"));
        view.click(FIRST_TIME, "Rerun");
        view.click("dialog", "Rerun");
        view.eventually(() -> assertThat(view.text("#unfinished .subject a")).isEqualTo("b|c|d"));
        view.click(FIRST_TIME, "Dismiss");
        view.click("dialog", "Dismiss");
        view.eventually(() -> assertThat(view.text("#unfinished .subject a")).isEqualTo("c|d"));
        String all = direct ? "Rerun unfinished" : "Dismiss all";
        view.click("#view", all);
        view.click("dialog", all);

        view.awaitText("#banner", "is running");
        assertThat(view.count("#unfinished")).isZero();
        assertThat(invoices.done)
                .containsExactlyInAnyOrder(
                        direct ? new String[] {LiveView.MARKUP, "c", "d"} : new String[] {LiveView.MARKUP});
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeaderIsPutOnStandbyAndResumedThroughAnotherNode(boolean direct) throws Exception {
        TestCluster cluster = fixture.start(cluster(2).property("omnipaxos.dashboard.direct-actions", direct));
        long leader = cluster.awaitLeader();
        long other = 3 - leader;
        fixture.expectFailedRequests();
        LiveView view = fixture.open(cluster.context(other), "#nodes");
        view.awaitText("#banner", "is running");

        view.click(row("app-" + leader), "Standby");
        view.click("dialog", "Standby");
        view.awaitText(row("app-" + leader), "Its work has left", "Resume");
        view.awaitText("#banner", "1 standby node");
        assertThat(cluster.awaitLeader()).isEqualTo(other);
        view.click(row("app-" + other), "Standby");
        view.click("dialog", "Standby");
        view.awaitText("#outcome .bad", "is the last candidate");
        fixture.browser().screenshot(Path.of("target", "standby.png"));

        view.click(row("app-" + other), "Resign");
        view.click("dialog", "Resign");
        view.awaitText(
                "#outcome .bad", "no other node could take over from app-" + other, "app-" + leader + " is on standby");

        view.click(row("app-" + leader), "Resume");
        view.awaitText(row("app-" + leader), "Reachable");
        assertThat(cluster.bean(other, Standby.class).nodes()).isEmpty();
    }
}
