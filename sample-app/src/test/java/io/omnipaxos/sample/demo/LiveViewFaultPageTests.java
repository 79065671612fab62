package io.omnipaxos.sample.demo;

import static io.omnipaxos.sample.demo.LiveView.row;
import static io.omnipaxos.sample.demo.LiveViewFixture.cluster;
import static io.omnipaxos.sample.demo.LiveViewFixture.portOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.test.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.annotation.Scheduled;

/** The live view in a real browser, while the state of real nodes changes behind it. */
@Tag("long")
class LiveViewFaultPageTests {

    @RegisterExtension
    final LiveViewFixture fixture = new LiveViewFixture();

    static class FrequentJob {

        @LeaderOnly(job = "poll")
        @Scheduled(cron = "*/10 * * * * *")
        public void poll() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHandoverIsRefusedIfTheLeaderHasChangedSinceTheQuestion(boolean direct) throws Exception {
        TestCluster cluster = fixture.start(cluster(3).property("omnipaxos.dashboard.direct-actions", direct));
        long former = cluster.awaitLeader();
        long next = former % 3 + 1;
        Relay loadBalancer = fixture.closeAfterTest(new Relay(portOf(cluster.context(former))));
        fixture.expectFailedRequests();
        LiveView view = fixture.open(loadBalancer.port(), "#nodes");
        view.click(row("app-" + former), "Resign");

        view.eventually(() -> assertThat(
                        cluster.bean(former, Leadership.class).transferTo(next).get())
                .isTrue());
        assertThat(cluster.awaitLeader()).isEqualTo(next);
        loadBalancer.retarget(portOf(cluster.context(next)));
        loadBalancer.resetConnections();
        view.awaitText(row("app-" + next), "Leader", "Resign");
        view.click("dialog", "Resign");

        view.awaitText("#outcome .bad", "Refused: app-" + next + " leads now, not app-" + former);
        assertThat(cluster.leader()).hasValue(next);
    }

    @Test
    void aTransferNamesTheNewLeader() throws Exception {
        TestCluster cluster = fixture.start(cluster(3));
        long former = cluster.awaitLeader();
        long chosen = former % 3 + 1;
        LiveView view = fixture.open(cluster.context(former), "#nodes");

        view.click(row("app-" + chosen), "Make leader");
        view.click("dialog", "Make leader");

        view.awaitText("#outcome .good", "app-" + chosen + " leads now.");
        assertThat(cluster.awaitLeader()).isEqualTo(chosen);
    }

    @Test
    @SuppressWarnings("try")
    void aTransferToANodeThatHasJustFailedNamesTheActualLeader() throws Exception {
        TestCluster cluster = fixture.start(cluster(3));
        long former = cluster.awaitLeader();
        long chosen = former % 3 + 1;
        Leadership leadership = cluster.bean(former, Leadership.class);
        fixture.expectFailedRequests();
        LiveView view = fixture.open(cluster.context(former), "#nodes");
        view.click(row("app-" + chosen), "Make leader");

        // The work holds the handover back until the chosen node has failed.
        try (Admission work = leadership.admit()) {
            view.click("dialog", "Make leader");
            view.eventually(() -> assertThat(leadership.isLeader()).isFalse());
            cluster.isolate(chosen);
        }

        view.awaitText(
                "#outcome .bad",
                "Failed: app-" + chosen + " did not take over; app-" + cluster.awaitLeader() + " leads now");
    }

    @Test
    void theKeysOfAPausedJobAreNotRerun() throws Exception {
        TestCluster cluster = fixture.start(cluster(1));
        ScheduledJobs jobs = cluster.bean(1, ScheduledJobs.class);
        LiveView view = fixture.open(cluster.context(1), "#job?job=uploads");
        view.awaitText("#keys .status", "OK|OK");
        jobs.keys("uploads").forEach(key -> jobs.requestRun("uploads/" + key));
        view.awaitText("#causes", "2 keys");
        jobs.pause("uploads").get();

        view.awaitText("#job .tools", "Resume");
        assertThat(view.text("#view button")).doesNotContain("Rerun all");
        assertThat(jobs.rerunKeys("uploads").get().requested()).isZero();
        assertThat(jobs.record("uploads/a").requestedReruns()).isEmpty();
        assertThat(jobs.record("uploads/a").totals().started()).isOne();
    }

    @Test
    void aFailureEndsWithItsExceptionAndHasNoAdviceAboutPools() throws Exception {
        TestCluster cluster = fixture.start(cluster(1));
        LiveView view = fixture.open(cluster.context(1), "#job?job=uploads");

        view.click(row("a"), "Run now");
        view.click("dialog", "Run now");

        view.awaitText("#diagnosis", "no bucket for a");
        assertThat(view.text("#diagnosis")).endsWith("no bucket for a").doesNotContain("step-aside");
        assertThat(view.text("#banner")).doesNotContain("step-aside");
    }

    @Test
    void withoutAQuorumNoNameHasAHolderAndNothingSuggestsALossOfData() throws Exception {
        TestCluster cluster = fixture.start(cluster(2));
        cluster.bean(2, Leaderships.class).get("invoices");
        fixture.expectFailedRequests();
        LiveView view = fixture.open(cluster.context(1), "#names");
        view.awaitText(row("invoices"), "app-2");

        cluster.kill(2);

        view.awaitText(row("invoices"), "Unreachable", "Last held by app-2");
        view.click("#masthead", "Jobs");
        view.awaitText("#banner", "Only if nodes are lost for good");
        assertThat(view.text("#banner")).doesNotContain("survivor");
        view.click("#masthead", "Nodes");
        view.click(row("app-1"), "Standby");
        view.click("dialog", "Standby");
        view.awaitText("#outcome .bad", "the log is unavailable");
        assertThat(view.text("#outcome")).doesNotContain("omnipaxos.standby");
    }

    @Test
    void withoutAQuorumNoJobLooksHealthyOrInvalid() throws Exception {
        TestCluster cluster = fixture.start(cluster(2).application(FrequentJob.class));
        ScheduledJobs jobs = cluster.bean(1, ScheduledJobs.class);
        LiveView view = fixture.open(cluster.context(1), "");
        view.awaitText("#jobs .badge", "OK|OK|OK");
        view.eventually(() -> assertThat(view.text(row("poll") + " .next")).containsPattern("\\d"));

        cluster.isolate(2);
        view.eventually(
                () -> assertThat(jobs.find("uploads").orElseThrow().problem()).isNotNull());

        view.awaitText("#banner", "no leader is known", "Key list");
        view.awaitText("#jobs .badge", "No leader|No leader|No leader");
        view.eventually(
                () -> assertThat(view.text(row("poll") + " .next small")).matches("due .* ago"));

        cluster.heal();
        view.awaitText(row("uploads") + " .badge", "OK");
        view.awaitText(row("cleanup") + " .badge", "OK");
    }
}
