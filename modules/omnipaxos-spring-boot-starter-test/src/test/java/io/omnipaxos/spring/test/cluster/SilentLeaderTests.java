package io.omnipaxos.spring.test.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Tag("long")
class SilentLeaderTests {

    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final CompletableFuture<Void> RELEASE = new CompletableFuture<>();

    @Test
    void theSuccessorWaitsForTheRunOfALeaderThatWasJustCutOff() {
        try (TestCluster cluster = TestCluster.of(3).application(Mail.class).start()) {
            try {
                await().until(() -> RUNS.get() == 1);
                long first = cluster.awaitLeader();

                cluster.isolate(first);
                await().until(() -> cluster.leader().orElse(first) != first);
                ScheduledJobs successor = cluster.bean(cluster.awaitLeader(), ScheduledJobs.class);

                await().until(() ->
                        RUNS.get() > 1 || successor.find("mail").orElseThrow().waitingFor() != null);
                assertThat(RUNS).hasValue(1);
                await("the next run, once the node has been silent for 45 s")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> RUNS.get() == 2);
            } finally {
                RELEASE.complete(null);
            }
        }
    }

    @EnableAutoConfiguration
    @EnableScheduling
    static class Mail {

        @LeaderOnly(job = "mail")
        @Scheduled(cron = "* * * * * *")
        public void send() {
            RUNS.incrementAndGet();
            RELEASE.join();
        }
    }
}
