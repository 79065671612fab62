package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.WhileLeader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.support.TransactionTemplate;

/** Callbacks that use their own bean, and a task that never ends its transaction. */
class LifeCycleProgram extends Program {

    LifeCycleProgram() {
        super(Shop.class, "omnipaxos.handover.drain-timeout=5s");
    }

    @Test
    void aCallbackCallsTheLeaderOnlyMethodsOfItsBean() {
        awaitWarm(cluster.holder("cache"));

        awaitWarm(cluster.handOver("cache"));

        assertThat(entries("warmed")).endsWith("directly", "on a new thread", "on a pool");
    }

    private void awaitWarm(Node holder) {
        await().until(() -> holder.bean(Cache.class).isWarm());
    }

    @Test
    void aTaskThatBlocksInATransactionIsInterruptedWithinAHandover() {
        Node former = cluster.leader();
        await().until(() -> former.bean(Listener.class).listening);

        Node next = cluster.handOver();

        assertThat(former.bean(Listener.class).stoppedUnderItsLease).isTrue();
        await().until(() -> next.bean(Listener.class).listening);
    }

    @Application
    @Import({Cache.class, Listener.class})
    static class Shop {}

    static class Cache extends Work {

        private static final ExecutorService POOL = Executors.newSingleThreadExecutor();

        static {
            // The pool's thread exists before the first callback.
            POOL.execute(() -> {});
        }

        private volatile boolean warm;

        @Autowired
        private ObjectProvider<Cache> self;

        @OnLeaderElected(name = "cache")
        void elected() throws Exception {
            Cache cache = self.getObject();
            cache.warm("directly");
            Thread helper = new Thread(() -> cache.warm("on a new thread"));
            helper.start();
            helper.join(30_000);
            POOL.submit(WorkContext.current().wrap(() -> cache.warm("on a pool")))
                    .get(30, TimeUnit.SECONDS);
            warm = true;
        }

        boolean isWarm() {
            return warm;
        }

        @LeaderOnly(name = "cache")
        void warm(String how) {
            journal.add("warmed", how);
        }
    }

    static class Listener {

        volatile boolean listening;
        volatile boolean stoppedUnderItsLease;

        @Autowired
        private TransactionTemplate transactions;

        @WhileLeader(fenced = true)
        void listen(Leadership leadership) {
            transactions.executeWithoutResult(status -> {});
            transactions.executeWithoutResult(status -> {
                listening = true;
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException stopped) {
                    stoppedUnderItsLease = leadership.holdsLease(leadership.fencingToken());
                }
            });
        }
    }
}
