package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Application;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The first elected callback of a cluster throws. */
class FailedCallbackProgram extends Program {

    FailedCallbackProgram() {
        super(Shop.class);
    }

    @Test
    void theWorkStartsOnlyInALaterTenureWhoseCallbackHasReturned() {
        List<String> published = awaitEntries("published", 1);

        assertThat(entries("failed")).hasSize(1).doesNotContainAnyElementsOf(published);
        assertThat(entries("loaded")).containsAll(published);
    }

    @Application
    @EnableScheduling
    @Import(Catalog.class)
    static class Shop {}

    static class Catalog extends Work {

        @Autowired
        private Leadership leadership;

        @OnLeaderElected
        void load(Tenure tenure) {
            if (journal.count("failed") == 0) {
                journal.add("failed", tenure.fencingToken());
                throw new IllegalStateException("the catalog is unavailable");
            }
            journal.add("loaded", tenure.fencingToken());
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 100)
        void publish() {
            journal.add("published", leadership.fencingToken());
        }
    }
}
