package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Application;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An elected callback takes a minute, with the default timeouts. */
class SlowCallbackProgram extends Program {

    SlowCallbackProgram() {
        super(Shop.class, "omnipaxos.callback.revoke-timeout=10s");
    }

    @Test
    void theCallbackCompletesAndTheWorkOfItsBeanRuns() {
        Node leader = cluster.leader();
        awaitEntries("import", 1);

        assertThat(awaitEntries("import", 2)).containsExactly("began", "completed");
        awaitEntries("job", 1);
        leader.bean(Catalog.class).reprice();
    }

    @Application
    @EnableScheduling
    @Import(Catalog.class)
    static class Shop {}

    static class Catalog extends Work {

        @OnLeaderElected
        void load() throws InterruptedException {
            journal.add("import", "began");
            Thread.sleep(60_000);
            journal.add("import", "completed");
        }

        @LeaderOnly
        void reprice() {}

        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        void publish() {
            journal.add("job", "ran");
        }
    }
}
