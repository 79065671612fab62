package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Journal;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The first times of a job and of a key fail. They are dealt with after many successes and a restart. */
class UnfinishedTimesProgram extends Program {

    private static final String EVERY_SECOND = "* * * * * *";
    private static final int FAILURES = 5;

    /** More runs than a history keeps. */
    private static final int SUCCESSES = 11;

    UnfinishedTimesProgram() {
        super(Shop.class);
    }

    @BeforeAll
    void succeedAndRestart() {
        awaitEntries("billed", SUCCESSES);
        awaitEntries("exported", SUCCESSES);
        cluster.restart();
    }

    @Test
    void oneTimeIsRerunAndTheOthersAreDismissed() {
        List<Instant> failed = awaitListed("bill", "billed");
        ScheduledJobs jobs = cluster.follower().jobs();

        jobs.dismiss("bill", failed.get(0)).join();
        jobs.rerun("bill", failed.get(1)).join();
        await().untilAsserted(() -> assertThat(unfinished(cluster.leader(), "bill"))
                .doesNotContain(failed.get(0), failed.get(1))
                .containsAll(failed.subList(2, FAILURES)));
        jobs.dismissUnfinished("bill").join();

        await().untilAsserted(
                        () -> assertThat(unfinished(cluster.leader(), "bill")).doesNotContainAnyElementsOf(failed));
        assertThat(times("billed")).filteredOn(failed::contains).containsExactly(failed.get(1));
    }

    @Test
    void allTimesOfAKeyedJobAreRerunOldestFirst() {
        List<Instant> failed = awaitListed("export", "exported");

        assertThat(cluster.first().jobs().rerunUnfinished("export").join()).isGreaterThanOrEqualTo(FAILURES);

        await().untilAsserted(
                        () -> assertThat(unfinished(cluster.second(), "export")).doesNotContainAnyElementsOf(failed));
        assertThat(times("exported")).filteredOn(failed::contains).isEqualTo(failed);
    }

    /** Waits until both nodes list the times that have failed, and returns them. */
    private List<Instant> awaitListed(String job, String topic) {
        List<Instant> failed = times("not " + topic);
        assertThat(failed).hasSize(FAILURES);
        for (Node node : List.of(cluster.first(), cluster.second())) {
            await().untilAsserted(() -> assertThat(unfinished(node, job)).containsAll(failed));
        }
        return failed;
    }

    private List<Instant> times(String topic) {
        return entries(topic).stream().map(Instant::parse).toList();
    }

    private static List<Instant> unfinished(Node node, String job) {
        return node.jobs().unfinished(job).times().stream()
                .map(time -> time.scheduledTime())
                .toList();
    }

    private static void failAtFirst(Journal journal, String topic, Instant time) {
        if (journal.count("not " + topic) < FAILURES) {
            journal.add("not " + topic, time);
            throw new IllegalStateException("the printer is offline");
        }
        journal.add(topic, time);
    }

    @Application
    @EnableScheduling
    @Import(Billing.class)
    static class Shop {

        @Bean
        KeyedJob export(KeyedJobs jobs, Journal journal) {
            return jobs.declare(
                    "export",
                    KeyedJobOptions.defaults(),
                    () -> List.of(JobKey.cron("north", EVERY_SECOND, "UTC")),
                    run -> failAtFirst(journal, "exported", run.scheduledTime()));
        }
    }

    static class Billing extends Work {

        @LeaderOnly(job = "bill")
        @Scheduled(cron = EVERY_SECOND)
        public void bill() {
            failAtFirst(journal, "billed", ScheduledRun.current().orElseThrow().scheduledTime());
        }
    }
}
