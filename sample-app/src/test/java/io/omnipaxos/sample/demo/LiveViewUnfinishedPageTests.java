package io.omnipaxos.sample.demo;

import static io.omnipaxos.sample.demo.LiveView.row;
import static io.omnipaxos.sample.demo.LiveViewFixture.cluster;
import static io.omnipaxos.sample.demo.LiveViewFixture.portOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;

/** Unfinished times, retries and refusals in a real browser. */
@Tag("long")
class LiveViewUnfinishedPageTests {

    private static final String YEARLY = "0 0 2 1 1 *";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    final LiveViewFixture fixture = new LiveViewFixture();

    private ApplicationContext node;
    private ScheduledJobs jobs;
    private Nights nights;

    enum Setup {
        EMBEDDED,
        DATABASE,
        WEBFLUX
    }

    /** Its jobs fail until they are repaired. */
    static class Nights {

        private final List<String> tenants = new CopyOnWriteArrayList<>(List.of("a", "b"));
        private final AtomicBoolean broken = new AtomicBoolean(true);
        private final List<Instant> billed = new CopyOnWriteArrayList<>();

        Nights(KeyedJobs keyed) {
            keyed.declare(
                    "export",
                    KeyedJobOptions.defaults().refreshInterval(Duration.ofMillis(200)),
                    () -> tenants.stream()
                            .map(tenant -> JobKey.cron(tenant, YEARLY, "UTC"))
                            .toList(),
                    run -> work());
        }

        @LeaderOnly(job = "bill", maxRetries = 3, delay = "1h")
        @Scheduled(cron = YEARLY, zone = "UTC")
        public void bill() {
            work();
            billed.add(ScheduledRun.current().orElseThrow().scheduledTime());
        }

        private void work() {
            Assert.state(
                    !broken.get(),
                    "the tax service of the northern region has not responded to any request since midnight");
        }

        void repair() {
            broken.set(false);
        }

        void remove(String tenant) {
            tenants.remove(tenant);
        }

        List<Instant> billed() {
            return billed;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeyIsOkExactlyIfNothingIsUnfinished(Setup setup) throws Exception {
        start(setup);
        fail("export/a", 2000, 6);
        LiveView view = fixture.open(node, "#job?job=export&key=a");

        view.awaitText("#unfinished tbody tr:nth-child(6)", "Failed");
        view.click("#view", "Dismiss all");
        view.awaitText("dialog", "Dismiss 6 unfinished times");
        fail("export/a", 2006, 2);
        view.click("dialog", "Dismiss all");
        view.eventually(() -> assertThat(view.count("#unfinished tbody tr")).isEqualTo(2));

        view.click("#unfinished tbody tr:last-child", "Dismiss");
        view.click("dialog", "Dismiss");
        view.awaitText("#job .badge", "Unfinished");

        nights.repair();
        view.click("#job", "Run now");
        view.awaitText("dialog", "does not complete the 1 unfinished time");
        view.click("dialog", "Rerun unfinished");
        view.awaitText("#job .badge", "OK");
    }

    @ParameterizedTest
    @EnumSource
    void droppedTimesStayVisibleAndARemovedKeyIsNotRerun(Setup setup) throws Exception {
        start(setup);
        fail("export/a", 2000, 12);
        fail("export/b", 2000, 1);
        nights.repair();
        nights.remove("b");
        LiveView view = fixture.open(node, "#job?job=export&key=b");

        view.awaitText("#job .badge", "Not declared");
        view.awaitText("#unfinished", "Dismiss");
        assertThat(view.text("#view button")).doesNotContain("Rerun");
        assertThat(jobs.rerun("export/b", night(2000)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("No node lists the key");

        LiveView other = fixture.open(node, "#job?job=export&key=a");
        other.click("#view", "Rerun unfinished");
        other.click("dialog", "Rerun unfinished");
        other.awaitText("#view", "2 older times no longer listed", "Find these times in your data");
        other.awaitText("#job .badge", "Unfinished");
    }

    @ParameterizedTest
    @EnumSource
    void aRetryIsShownAndATimeRunsAgainOnlyWithAConfirmation(Setup setup) throws Exception {
        start(setup);
        fail("bill", 2000, 1);
        fixture.expectFailedRequests();
        fixture.browser().resize(360, 740);
        LiveView list = fixture.open(node, "");
        list.awaitText(row("bill") + " .note", "since midnight");
        assertThat(
                        fixture.browser()
                                .evaluate(
                                        "[...document.querySelectorAll('.note')].some(note => note.scrollWidth > note.clientWidth)"))
                .isEqualTo("false");

        list.click("#view", "Pause all");
        list.click("dialog", "Pause all");
        list.click("#jobs", "bill");
        list.awaitText("#unfinished", "Attempt 2 waits for the end of the pause");
        jobs.resumeAll().join();
        list.awaitText("#unfinished", "Attempt 2 follows at");
        assertThat(fixture.browser().evaluate("""
                        (([one, other]) => other.left - one.right >= 6)(
                            [...document.querySelectorAll('#unfinished button')].map(button => button.getBoundingClientRect()))""")).isEqualTo("true");
        fixture.browser().screenshot(Path.of("target", "retry-narrow.png"));
        fixture.browser().resize(1366, 768);

        nights.repair();
        runFor(list, false);
        list.awaitText("#job .badge", "OK");
        runFor(list, false);
        list.awaitText("#outcome .bad", "has or may have succeeded");
        runFor(list, true);
        list.eventually(() -> assertThat(nights.billed()).containsExactly(night(2000), night(2000)));
    }

    @ParameterizedTest
    @EnumSource
    void anActionOnANodeThatDoesNotRespondNamesThatCauseAndKeepsTheFocus(Setup setup) throws Exception {
        start(setup);
        Relay link = fixture.closeAfterTest(new Relay(portOf(node)));
        fixture.expectFailedRequests();
        LiveView view = fixture.open(link.port(), "#job?job=bill");
        view.awaitText("#job .tools", "Pause");
        view.focus("#job .tools button:last-child");
        view.press("Enter");
        view.awaitText("dialog", "Pause bill?");

        link.close();
        view.awaitText("#banner", "not responding");
        view.click("dialog", "Pause");

        view.awaitText("#outcome .bad", "the node did not respond");
        assertThat(view.text("#outcome")).doesNotContain("CSRF");
        assertThat(fixture.browser().evaluate("document.activeElement.textContent"))
                .isEqualTo("Pause");
    }

    private void runFor(LiveView view, boolean again) throws Exception {
        view.click("#job", "Run for a time");
        view.awaitText("dialog[open]", "for a past time?");
        fixture.browser().evaluate("""
                (form => {
                  const time = new Date('%s');
                  form.time.value = new Date(time - time.getTimezoneOffset() * 60000).toISOString().slice(0, 19);
                  form.again.checked = %s;
                })(document.querySelector('dialog form'))""".formatted(night(2000), again));
        fixture.browser().screenshot(Path.of("target", "run-for-a-time.png"));
        view.click("dialog", "Run for a time");
    }

    private void start(Setup setup) {
        node = setup == Setup.DATABASE
                ? fixture.startReplica("app-1", fixture.startDatabase(), Nights.class)
                : fixture.start(cluster(1)
                                .application(Nights.class)
                                .property(
                                        "spring.main.web-application-type",
                                        setup == Setup.WEBFLUX ? "reactive" : "servlet"))
                        .context(1);
        assertThat(node instanceof ReactiveWebApplicationContext).isEqualTo(setup == Setup.WEBFLUX);
        jobs = node.getBean(ScheduledJobs.class);
        nights = node.getBean(Nights.class);
    }

    /** Runs the nights of consecutive years, each until it has failed. */
    private void fail(String job, int firstYear, int count) {
        await().atMost(TIMEOUT).until(() -> !jobs.record(job).schedules().isEmpty());
        for (int year = firstYear; year < firstYear + count; year++) {
            Instant night = night(year);
            jobs.requestRun(job, night).join();
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> jobs.unfinished(job).times().stream()
                            .anyMatch(time ->
                                    time.scheduledTime().equals(night) && time.attempt() == 1 && !time.rerunning()));
        }
    }

    private static Instant night(int year) {
        return Instant.parse(year + "-01-01T02:00:00Z");
    }
}
