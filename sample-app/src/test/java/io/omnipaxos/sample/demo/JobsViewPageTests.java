package io.omnipaxos.sample.demo;

import static io.omnipaxos.sample.demo.LiveView.MARKUP;
import static io.omnipaxos.sample.demo.LiveView.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.util.TestSocketUtils;

/** An operator's tasks in the live view, in a real browser, on the follower of two real nodes. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JobsViewPageTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Needs escaping in a URL. */
    private static final String EXPORT = "export#eu";

    private static final String HOSTILE_KEY = " " + MARKUP + "/a&b=#?%+ü";

    private static final Queue<Instant> BILLED_TIMES = new ConcurrentLinkedQueue<>();

    private static final AtomicBoolean UPLOADS_FAIL = new AtomicBoolean(true);

    private final List<ConfigurableApplicationContext> nodes = new ArrayList<>();
    private final CountDownLatch exportMayEnd = new CountDownLatch(1);

    @AutoClose
    private Browser browser;

    private int leader;
    private String url;
    private LiveView view;

    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Jobs.class)
    static class Application {}

    /** Due only on a leap day, so that each run is a requested one. */
    static class Jobs {

        private static final String CRON = "0 0 2 29 2 *";

        private final CountDownLatch exportMayEnd;

        Jobs(CountDownLatch exportMayEnd, KeyedJobs keyedJobs) {
            this.exportMayEnd = exportMayEnd;
            List<JobKey> keys = Stream.concat(
                            IntStream.range(10, 40).mapToObj(number -> "tenant-" + number), Stream.of(HOSTILE_KEY))
                    .map(key -> JobKey.cron(key, CRON, "UTC"))
                    .toList();
            keyedJobs.declare("tenants", () -> keys, run -> {
                throw new IOException("no bucket for " + run.key());
            });
            keyedJobs.declare("uploads", () -> keys.subList(0, 4), run -> {
                if (UPLOADS_FAIL.get()) {
                    throw new IOException(run.key().equals("tenant-13") ? MARKUP : "no route to " + run.key());
                }
            });
        }

        @LeaderOnly(job = EXPORT)
        @Scheduled(cron = CRON, zone = "Europe/Berlin")
        public void export() throws InterruptedException {
            exportMayEnd.await();
        }

        @LeaderOnly(job = "billing.closeMonth")
        @Scheduled(cron = CRON, zone = "UTC")
        public void failOnce() {
            BILLED_TIMES.add(ScheduledRun.current().orElseThrow().scheduledTime());
            if (BILLED_TIMES.size() == 1) {
                throw new IllegalStateException("not closed", new IOException(MARKUP));
            }
        }

        @LeaderOnly(job = "reports")
        @Scheduled(cron = CRON, zone = "UTC")
        public void hang() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @LeaderOnly(job = "cleanup")
        @Scheduled(initialDelayString = "6h", fixedRateString = "6h")
        public void clean() {}
    }

    @BeforeAll
    void openTheFollower(@TempDir Path directory) throws Exception {
        browser = Browser.open();
        List<Integer> ports = List.of(TestSocketUtils.findAvailableTcpPort(), TestSocketUtils.findAvailableTcpPort());
        for (int pid = 1; pid <= 2; pid++) {
            SpringApplication application = new SpringApplication(Application.class);
            application.addInitializers(context -> context.getBeanFactory().registerSingleton("latch", exportMayEnd));
            nodes.add(application.run(
                    "--server.port=" + ports.get(pid - 1),
                    "--omnipaxos.pid=" + pid,
                    "--omnipaxos.node-name=app-" + pid,
                    "--omnipaxos.peers.1=http://127.0.0.1:" + ports.get(0),
                    "--omnipaxos.peers.2=http://127.0.0.1:" + ports.get(1),
                    "--omnipaxos.storage.directory=" + directory.resolve("node-" + pid),
                    "--omnipaxos.election-tick-timeout=60",
                    "--omnipaxos.dashboard.enabled=true",
                    "--omnipaxos.dashboard.show-details=always",
                    "--management.endpoint.omnipaxos.access=unrestricted"));
        }
        await().atMost(TIMEOUT).until(() -> leads(1) || leads(2));
        leader = leads(1) ? 1 : 2;
        url = "http://127.0.0.1:" + ports.get(2 - leader) + "/omnipaxos-dashboard";
        browser.resize(1366, 768);
    }

    @BeforeEach
    void openTheFirstScreen() throws Exception {
        view = LiveView.open(browser, url);
        view.eventually(() -> assertThat(view.text(row("cleanup") + " .next")).containsPattern("\\d"));
    }

    @AfterEach
    void nothingBecameMarkupOrFailed() throws Exception {
        assertThat(view.count("img")).isZero();
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() {
        exportMayEnd.countDown();
        nodes.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void aFailedRunIsExplainedAndRerunInThreeClicks() throws Exception {
        bean(ScheduledJobs.class).requestRun("billing.closeMonth");
        view.awaitText("#banner", "Some work needs attention", "billing.closeMonth");
        view.awaitText(row("billing.closeMonth") + " .status", "Failed", MARKUP);
        assertThat(browser.isOnFirstScreen("#jobs tbody tr")).isTrue();

        view.click("#banner", "billing.closeMonth");
        view.awaitText("#diagnosis", "app-" + leader, "IOException: " + MARKUP);
        assertThat(view.count(".lane .failed")).isOne();
        view.click("#history", "Rerun");
        view.click("dialog", "Rerun");

        view.awaitText("#history .status", "Succeeded|Failed");
        assertThat(BILLED_TIMES).hasSize(2).containsOnly(BILLED_TIMES.peek());
        assertThat(view.clicks()).isEqualTo(3);
    }

    @Test
    void failedKeysAreExplainedAndRerunInThreeClicks() throws Exception {
        ScheduledJobs jobs = bean(ScheduledJobs.class);
        await().atMost(TIMEOUT).until(() -> jobs.keys("uploads").size() == 4);
        jobs.keys("uploads").forEach(key -> jobs.requestRun("uploads/" + key));

        view.click("#jobs", "uploads");
        view.awaitText("#causes", "3 keys", "no route to tenant-10", "1 key", MARKUP, "(JobsViewPageTests.java:");
        UPLOADS_FAIL.set(false);
        view.click("#job", "Rerun all");
        view.click("dialog", "Rerun all");

        view.awaitText("#job .badge", "OK");
        assertThat(view.clicks()).isEqualTo(3);
    }

    @Test
    void aHungJobIsCancelledInThreeClicks() throws Exception {
        bean(ScheduledJobs.class).requestRun("reports");
        view.awaitText(row("reports") + " .status", "Running");

        view.click("#jobs", "reports");
        view.click("#job", "Cancel run");
        view.click("dialog", "Cancel run");

        view.awaitText("#history .status", "Cancelled");
        assertThat(view.clicks()).isEqualTo(3);
    }

    @Test
    void aStuckLockIsReleasedInThreeClicks() throws Exception {
        FencedLocks locks = bean(FencedLocks.class);
        FencedLock stuck = locks.tryLock(HOSTILE_KEY).orElseThrow();
        FutureTask<Optional<FencedLock>> waiter = new FutureTask<>(() -> locks.tryLock(HOSTILE_KEY, TIMEOUT));
        new Thread(waiter, "waiter").start();

        view.click("#masthead", "Locks");
        view.awaitText(row(HOSTILE_KEY) + " [data-title=Waiters]", "1");
        assertThat(view.text(row(HOSTILE_KEY) + " [data-title=Holder]")).isEqualTo("app-" + leader);
        view.click(row(HOSTILE_KEY), "Release");
        view.awaitText("dialog", HOSTILE_KEY, "token " + stuck.fencingToken());
        assertThat(stuck.isHeld()).isTrue();
        view.click("dialog", "Release");

        waiter.get().orElseThrow().close();
        assertThat(stuck.isHeld()).isFalse();
        assertThat(view.clicks()).isEqualTo(3);
    }

    @Test
    void aRequestedRunIsShownWhileItRunsAndAfterwards() throws Exception {
        assertThat(view.text(row(EXPORT))).contains("cron 0 0 2 29 2 * (Europe/Berlin)", "No runs yet");
        long token = bean(Leadership.class).call(current -> current);

        view.click(row(EXPORT), "Run now");
        view.click("dialog", "Run now");
        view.awaitText(row(EXPORT) + " .status", "Running");
        exportMayEnd.countDown();

        view.awaitText(row(EXPORT) + " .status", "OK");
        assertThat(view.text(row(EXPORT) + " .bar")).isEqualTo("app-" + leader + " token " + token);
    }

    @Test
    void aJobIsPausedAndResumed() throws Exception {
        view.click("#jobs", "cleanup");
        view.click("#job", "Pause");
        view.click("dialog", "Pause");
        view.awaitText("#job", "Paused", "None while paused");

        browser.evaluate("history.back()");
        view.click(row("cleanup"), "Resume");

        view.awaitText(row("cleanup") + " .status", "OK");
        assertThat(view.text(row("cleanup") + " .next")).containsPattern("\\d");
    }

    @Test
    void keysArePagedAndFilteredAndStayText() throws Exception {
        view.click("#jobs", "tenants");
        view.awaitText(".pager", "1–25 of 31");
        view.click(".pager", "Next");
        view.awaitText(".pager", "26–31 of 31");
        view.focus("input[name=filter]");
        view.type("&b=#");
        view.eventually(() -> assertThat(view.text("#keys .subject a")).isEqualTo(HOSTILE_KEY));

        view.click("#keys", HOSTILE_KEY);
        view.click("#job", "Run now");
        view.click("dialog", "Run now");

        view.awaitText("#history .cause", "no bucket for", HOSTILE_KEY.strip());
    }

    @Test
    void aKeyOfAPausedJobOffersToResumeTheWholeJob() throws Exception {
        bean(ScheduledJobs.class).pause("tenants");
        view = LiveView.open(browser, url + "#job?job=tenants&key=tenant-10");

        view.click("#job", "Resume all");
        view.click("dialog", "Resume all");

        view.awaitText("#job .badge", "OK");
    }

    private boolean leads(int pid) {
        return nodes.get(pid - 1).getBean(Leadership.class).isLeader();
    }

    private <T> T bean(Class<T> type) {
        return nodes.get(leader - 1).getBean(type);
    }
}
