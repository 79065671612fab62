package io.omnipaxos.spring.test.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Tag("long")
class StandbyDuringRunsTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String RARELY = "0 0 0 29 2 *";

    @AutoClose
    private final TestCluster cluster = TestCluster.of(3)
            .application(Application.class)
            .property("omnipaxos.handover.drain-timeout", "500ms")
            .start();

    @ParameterizedTest
    @ValueSource(strings = {"plain", "named", "keyed/a"})
    void aRunOutlastsTheDrainTimeoutAndThenItsWorkLeaves(String job) {
        ScheduledJobs jobs = cluster.bean(cluster.awaitLeader(), ScheduledJobs.class);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> jobs.requestRun(job).join());
        long holder = await().atMost(TIMEOUT)
                .until(() -> jobs.record(job).runs(), runs -> !runs.isEmpty())
                .getFirst()
                .claim()
                .node();
        Standby standby = cluster.bean(holder, Standby.class);

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> !standby.begin(holder).join());
        Application.mayEnd.release();

        await().atMost(TIMEOUT).until(() -> standby.begin(holder).join());
        assertThat(jobs.record(job).runs()).extracting(RunRecord::outcome).containsExactly(RunRecord.Outcome.SUCCEEDED);
    }

    @EnableAutoConfiguration
    @EnableScheduling
    static class Application {

        private static final Semaphore mayEnd = new Semaphore(0);

        Application(KeyedJobs keyed) {
            keyed.declare("keyed", () -> List.of(JobKey.cron("a", RARELY, "UTC")), run -> mayEnd.acquire());
        }

        @LeaderOnly(job = "plain")
        @Scheduled(cron = RARELY, zone = "UTC")
        void plain() throws InterruptedException {
            mayEnd.acquire();
        }

        @LeaderOnly(job = "named", name = "invoices")
        @Scheduled(cron = RARELY, zone = "UTC")
        void named() throws InterruptedException {
            mayEnd.acquire();
        }
    }
}
