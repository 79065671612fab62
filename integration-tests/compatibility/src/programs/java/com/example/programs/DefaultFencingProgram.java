package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.support.Application;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.Unfenced;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

/** Methods without the attribute {@code fenced} outlast a handover. */
class DefaultFencingProgram extends Program {

    DefaultFencingProgram() {
        super(Bank.class, "omnipaxos.handover.drain-timeout=1s");
    }

    @Test
    void aFormerLeadersTransactionDoesNotCommit() {
        CompletableFuture<Void> late = overtake("fees", Accounts::chargeFees);

        assertThatThrownBy(late::join).hasCauseInstanceOf(StaleTokenException.class);
        assertThat(entries("fees")).containsExactly("next");
    }

    @Test
    void aFormerLeadersStatementOutsideATransactionIsRefused() {
        CompletableFuture<Void> late = overtake("interest", Accounts::payInterest);

        assertThatThrownBy(late::join).hasCauseInstanceOf(StaleTokenException.class);
        assertThat(entries("interest")).containsExactly("next");
    }

    @Test
    void anUnfencedMethodCommitsAfterItsSuccessor() {
        overtake("audit", Accounts::audit).join();

        assertThat(entries("audit")).containsExactly("next", "former");
    }

    /** Pauses the leader's call until the next leader has made the same call, and returns the result of the former. */
    private CompletableFuture<Void> overtake(String point, BiConsumer<Accounts, String> method) {
        Accounts former = cluster.leader().bean(Accounts.class);
        CompletableFuture<Void> late = inBackground(() -> method.accept(former, "former"));
        cluster.pauses().awaitReached(point);

        method.accept(cluster.handOver().bean(Accounts.class), "next");
        cluster.pauses().resume(point);
        return late;
    }

    @Application
    @Import(Accounts.class)
    static class Bank {}

    static class Accounts extends Work {

        @LeaderOnly
        @Transactional
        public void chargeFees(String entry) {
            journal.add("fees", entry);
            pauses.at("fees");
        }

        @LeaderOnly
        public void payInterest(String entry) {
            pauses.at("interest");
            journal.add("interest", entry);
        }

        @LeaderOnly
        @Unfenced
        @Transactional
        public void audit(String entry) {
            pauses.at("audit");
            journal.add("audit", entry);
        }
    }
}
