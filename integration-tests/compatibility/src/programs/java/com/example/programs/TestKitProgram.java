package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.support.Application;
import com.example.support.Program;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.TestJobs;
import io.omnipaxos.spring.test.TestLeadership;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application's own tests. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureTestLeadership
class TestKitProgram {

    @Autowired
    private TestLeadership leadership;

    @Autowired
    private Settlement settlement;

    @Test
    void onlyAnElectedNodeSettles() {
        settlement.settle();
        leadership.elect();
        settlement.settle();
        leadership.electOther(2);
        settlement.settle();

        assertThat(settlement.count()).isEqualTo(1);
    }

    @Test
    void aTestRunsAJob(@Autowired TestJobs jobs) {
        leadership.elect();

        jobs.run("settlement.settle", Instant.parse("2030-01-01T02:00:00Z")).assertSucceeded();

        assertThat(settlement.count()).isEqualTo(1);
    }

    @Test
    void aTestTakesALockElsewhere() {
        leadership.lockElsewhere("books");
        assertThatThrownBy(settlement::correct).isInstanceOf(LockTakenException.class);

        leadership.unlockElsewhere("books");
        settlement.correct();

        assertThat(settlement.count()).isEqualTo(1);
    }

    @Test
    void aTestClusterContinuesAfterItsLeaderIsKilled() {
        try (TestCluster cluster = TestCluster.of(3)
                .application(Shop.class)
                .property("omnipaxos.tick-interval", "50ms")
                .property("omnipaxos.election-tick-timeout", 100)
                .start()) {
            long first = cluster.awaitLeader(Program.PATIENCE);
            cluster.bean(first, Settlement.class).settle();

            cluster.kill(first);
            Settlement next = cluster.bean(cluster.awaitLeader(Program.PATIENCE), Settlement.class);
            next.settle();

            assertThat(next.count()).isEqualTo(2);
        }
    }

    @Application(modules = {})
    @EnableScheduling
    static class Shop {

        @Bean
        Settlement settlement(ReplicatedMaps maps) {
            return new Settlement(maps.get("settlements", Long.class));
        }
    }

    static class Settlement {

        private final ReplicatedMap<Long> counts;

        Settlement(ReplicatedMap<Long> counts) {
            this.counts = counts;
        }

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @Scheduled(cron = Program.NEVER)
        public void settle() {
            counts.put("all", count() + 1);
        }

        @Exclusive(key = "'books'")
        public void correct() {
            counts.put("all", count() + 1);
        }

        public long count() {
            return counts.get("all").orElse(0L);
        }
    }
}
