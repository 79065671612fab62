package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Application;
import com.example.support.Journal;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;

/** Revoked callbacks beside running work. Each program that needs a rule is followed by the one that the rule could harm. */
class RevokedCallbacksProgram extends Program {

    RevokedCallbacksProgram() {
        super(Shop.class, "omnipaxos.callback.revoke-timeout=4s");
    }

    @Test
    void theSuccessorWaitsForACallbackThatFollowsALongUnit() {
        handOverDuringUnit("import");

        assertThat(awaitEntries("import", 4)).containsExactly("restored", "unit", "saved", "restored");
    }

    @Test
    void theSuccessorDoesNotWaitForACallbackThatHangs() {
        Node former = cluster.holder("hanging");

        assertThat(cluster.handOver("hanging")).isNotEqualTo(former);

        assertThat(entries("hanging")).isEmpty();
        cluster.pauses().resume("hanging");
    }

    @Test
    void theCallbackOfAnotherBeanDoesNotWaitForAUnit() {
        handOverDuringUnit("unordered");

        assertThat(entries("unordered")).containsExactly("closed", "unit", "saved");
    }

    @Test
    void aDeclaredOrderHoldsBehindAUnit() {
        handOverDuringUnit("ordered");

        assertThat(entries("ordered")).containsExactly("unit", "saved", "closed");
    }

    @Test
    void theCallbackOfADependentBeanFollowsThatOfTheTask() {
        handOverDuringUnit("dependent");

        assertThat(entries("dependent")).containsExactly("unit", "saved", "totalled");
    }

    /** The opposite program, whose callback closes what the work uses, declares {@code usedByWork}. */
    @Test
    void aCallbackTellsRunningWorkToStop() {
        Export export = cluster.holder("export").bean(Export.class);
        inBackground(export::run);
        awaitEntries("export", 1);

        cluster.handOver("export");

        assertThat(awaitEntries("export", 2)).containsExactly("began", "stopped");
    }

    private void handOverDuringUnit(String name) {
        cluster.pauses().awaitReached(name);
        cluster.pauses().resume(name);
        awaitEntries(name + " began", 1);
        cluster.handOver(name);
    }

    @Application
    @Import({Consumer.class, Connection.class, Totals.class, Export.class})
    static class Shop {}

    static class Consumer extends Work {

        @OnLeaderElected(name = "import")
        void restore() {
            journal.add("import", "restored");
        }

        @WhileLeader(name = "import")
        void importSlowly(Leadership leadership) throws InterruptedException {
            consume(leadership, "import", 45);
        }

        @OnLeaderRevoked(name = "import", usedByWork = true)
        void saveSlowly() throws InterruptedException {
            Thread.sleep(2000);
            journal.add("import", "saved");
        }

        @WhileLeader(name = "unordered")
        void consumeUnordered(Leadership leadership) throws InterruptedException {
            consume(leadership, "unordered", 15);
        }

        @OnLeaderRevoked(name = "unordered", usedByWork = true)
        void saveUnordered() {
            journal.add("unordered", "saved");
        }

        @WhileLeader(name = "ordered")
        void consumeOrdered(Leadership leadership) throws InterruptedException {
            consume(leadership, "ordered", 5);
        }

        @OnLeaderRevoked(name = "ordered", usedByWork = true)
        @Order(1)
        void saveOrdered() {
            journal.add("ordered", "saved");
        }

        @WhileLeader(name = "dependent")
        void consumeForTotals(Leadership leadership) throws InterruptedException {
            consume(leadership, "dependent", 5);
        }

        @OnLeaderRevoked(name = "dependent", usedByWork = true)
        void saveForTotals() {
            journal.add("dependent", "saved");
        }

        /** Only the first holder has work. Its unit begins on request, and continues once the handover has begun. */
        private void consume(Leadership leadership, String name, int steps) throws InterruptedException {
            if (journal.count(name + " began") == 0) {
                leadership.run(token -> pauses.at(name));
                leadership.run(token -> {
                    journal.add(name + " began", token);
                    for (int step = 0; step < steps; step += leadership.isLeader() ? 0 : 1) {
                        LockSupport.parkNanos(100_000_000);
                    }
                    journal.add(name, "unit");
                });
            }
            new CountDownLatch(1).await();
        }
    }

    record Totals(Consumer consumer, Journal journal) {

        @OnLeaderRevoked(name = "dependent", usedByWork = true)
        void total() {
            journal.add("dependent", "totalled");
        }
    }

    static class Connection extends Work {

        @OnLeaderRevoked(name = "unordered", stopsWork = true)
        void closeUnordered() {
            journal.add("unordered", "closed");
        }

        @OnLeaderRevoked(name = "ordered", usedByWork = true)
        @Order(2)
        void closeOrdered() {
            journal.add("ordered", "closed");
        }

        @OnLeaderRevoked(name = "hanging")
        void hang() {
            pauses.at("hanging");
            journal.add("hanging", "closed");
        }
    }

    static class Export extends Work {

        private final CountDownLatch stop = new CountDownLatch(1);

        @LeaderOnly(name = "export")
        void run() {
            journal.add("export", "began");
            try {
                stop.await();
                journal.add("export", "stopped");
            } catch (InterruptedException drainTimeout) {
                journal.add("export", "interrupted");
            }
        }

        @OnLeaderRevoked(name = "export", stopsWork = true)
        void stop() {
            stop.countDown();
        }
    }
}
