package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.node.Standby;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A node is taken out of the leader-only work, and returns to it. */
class StandbyProgram extends Program {

    StandbyProgram() {
        super(Shop.class);
    }

    @Test
    void theWorkLeavesANodeUntilItIsResumed() {
        Node former = cluster.leader();
        Node other = cluster.other(former);
        Standby standby = other.bean(Standby.class);

        begin(standby, former);
        assertThat(standby.nodes()).extracting(Standby.Node::pid).containsExactly(former.pid());
        assertWorkRunsOn(other);
        try (FencedLock lock = former.lock("stock")) {
            assertThat(lock.fencingToken()).isPositive();
        }
        assertThatThrownBy(standby.begin(other.pid())::join).hasCauseInstanceOf(IllegalStateException.class);

        standby.resume(former.pid()).join();
        begin(standby, other);
        assertWorkRunsOn(former);
        standby.resume(other.pid()).join();
    }

    @Test
    void aRestartEndsTheStandby() {
        begin(cluster.first().bean(Standby.class), cluster.first());

        cluster.restart();

        Standby standby = cluster.first().bean(Standby.class);
        assertThat(standby.nodes()).isEmpty();
        begin(standby, cluster.second());
        assertWorkRunsOn(cluster.first());
        standby.resume(cluster.second().pid()).join();
    }

    /** A node that has just started may not be known as a member or a candidate yet. */
    private static void begin(Standby standby, Node node) {
        await("the standby")
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof IllegalStateException
                        || failure.getCause() instanceof IllegalArgumentException)
                .until(() -> standby.begin(node.pid()).join());
    }

    private void assertWorkRunsOn(Node node) {
        for (String job : List.of("bill", "export")) {
            int before = entries(job).size();
            node.jobs().requestRun(job).join();
            awaitEntries(job, before + 1);
            assertThat(writers(job)).endsWith(node.number());
        }
    }

    @Application
    @EnableScheduling
    @Import(Billing.class)
    static class Shop {}

    static class Billing extends Work {

        @LeaderOnly(job = "bill")
        @Scheduled(cron = NEVER)
        public void bill() {
            journal.add("bill", "");
        }

        @LeaderOnly(name = "exports", job = "export")
        @Scheduled(cron = NEVER)
        public void export() {
            journal.add("export", "");
        }
    }
}
