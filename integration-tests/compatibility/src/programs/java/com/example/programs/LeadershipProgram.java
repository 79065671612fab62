package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.LeadershipScope;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** Leader-only methods, callbacks, events, names, lifecycle beans and the leadership scope. */
class LeadershipProgram extends Program {

    LeadershipProgram() {
        super(Shop.class);
    }

    @Test
    void aFollowerRejectsOrSkipsACall() {
        Accounts onFollower = cluster.follower().bean(Accounts.class);

        assertThatThrownBy(onFollower::settle).isInstanceOf(NotLeaderException.class);
        onFollower.settleIfLeader();
        cluster.leader().bean(Accounts.class).settle();

        assertThat(writers("settled")).containsExactly(cluster.leader().number());
    }

    @Test
    void aHandoverWaitsForWorkAndNotifiesBothNodes() {
        Node former = cluster.leader();
        long formerToken = former.leadership().call(token -> token);
        awaitEntries("tenure " + formerToken, 2);
        CompletableFuture<Void> work = inBackground(former.bean(Accounts.class)::audit);
        cluster.pauses().awaitReached("audit");

        CompletableFuture<Void> handover = inBackground(cluster::handOver);
        awaitEntries("tenure " + formerToken, 3);
        assertThat(former.leadership().isLeader()).isFalse();
        assertThat(cluster.other(former).leadership().isLeader()).isFalse();
        cluster.pauses().resume("audit");
        CompletableFuture.allOf(work, handover).join();

        Node next = cluster.other(former);
        long nextToken = next.leadership().call(token -> token);
        assertThat(nextToken).isGreaterThan(formerToken);
        assertThat(entries("audited")).containsExactly("with token " + formerToken);
        assertThat(entries("tenure " + formerToken))
                .containsExactlyInAnyOrder("elected", "elected event", "revoked", "revoked event");
        assertThat(awaitEntries("tenure " + nextToken, 2)).containsExactlyInAnyOrder("elected", "elected event");
        assertThat(writers("tenure " + nextToken)).containsOnly(next.number());
        await().untilAsserted(() -> assertThat(writers("leader " + next.pid())).contains(1, 2));
    }

    @Test
    void aNameMovesWithItsLifecycleBeanAndWithoutTheClusterLeadership() {
        Node leader = cluster.leader();
        Node former = cluster.holder("invoices");
        long formerToken = former.bean(Accounts.class).invoice();
        awaitEntries("poller", 1);

        Node next = cluster.handOver("invoices");

        assertThat(next.bean(Accounts.class).invoice()).isGreaterThan(formerToken);
        assertThatThrownBy(former.bean(Accounts.class)::invoice).isInstanceOf(NotLeaderException.class);
        assertThat(awaitEntries("poller", 3)).containsExactly("started", "stopped", "started");
        assertThat(writers("poller")).containsExactly(former.number(), former.number(), next.number());
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    @Test
    void aScopedBeanIsNewInEachLeadership() {
        Accounts accounts = cluster.leader().bean(Accounts.class);
        assertThat(List.of(accounts.nextNumber(), accounts.nextNumber())).containsExactly(1, 2);

        cluster.handOver();
        cluster.handOver();

        assertThat(accounts.nextNumber()).isEqualTo(1);
    }

    @Application
    @Import({Accounts.class, Notifications.class, Poller.class, Numbers.class})
    static class Shop {}

    static class Accounts extends Work {

        @Autowired
        private Leadership leadership;

        @Autowired
        private Numbers numbers;

        @LeaderOnly
        public void settle() {
            journal.add("settled", "");
        }

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        public void settleIfLeader() {
            journal.add("settled", "");
        }

        @LeaderOnly
        public void audit() {
            pauses.at("audit");
            journal.add("audited", "with token " + leadership.fencingToken());
        }

        @LeaderOnly(name = "invoices")
        public long invoice() {
            return leadership.fencingToken();
        }

        @LeaderOnly
        public int nextNumber() {
            return numbers.next();
        }
    }

    @LeadershipScope
    static class Numbers {

        private int last;

        public int next() {
            return ++last;
        }
    }

    static class Notifications extends Work {

        @OnLeaderElected
        void elected(Tenure tenure) {
            journal.add("tenure " + tenure.fencingToken(), "elected");
        }

        @OnLeaderRevoked(stopsWork = true)
        void revoked(Tenure tenure) {
            journal.add("tenure " + tenure.fencingToken(), "revoked");
        }

        @OnLeaderChanged
        void changed(LeaderChange change) {
            if (change.leader() != null) {
                journal.add("leader " + change.leader().pid(), "");
            }
        }

        @EventListener
        void on(LeaderElectedEvent event) {
            journal.add("tenure " + event.tenure().fencingToken(), "elected event");
        }

        @EventListener
        void onAny(Object event) {
            if (event instanceof LeaderRevokedEvent revoked) {
                journal.add("tenure " + revoked.tenure().fencingToken(), "revoked event");
            }
        }
    }

    @LeaderLifecycle(name = "invoices")
    static class Poller extends Work implements SmartLifecycle {

        private volatile boolean running;

        @Override
        public void start() {
            running = true;
            journal.add("poller", "started");
        }

        @Override
        public void stop() {
            journal.add("poller", "stopped");
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }
}
