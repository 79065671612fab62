package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Application;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.Exclusive;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** The lock table, lease states, and work after a commit. */
class LockTableProgram extends Program {

    LockTableProgram() {
        super(Shop.class);
    }

    @Test
    void aKeysTokensRiseWithAndWithoutWaiters() {
        FencedLock uncontended = cluster.first().lock("stock");
        CompletableFuture<Optional<FencedLock>> waiter =
                cluster.second().locks().acquire("stock", PATIENCE);
        assertThat(cluster.second().locks().tryLock("stock")).isEmpty();
        assertThat(uncontended.leaseState()).isEqualTo(LeaseState.HELD);

        uncontended.close();
        FencedLock contended = waiter.join().orElseThrow();
        contended.release().join();

        assertThat(uncontended.leaseState()).isEqualTo(LeaseState.ENDED);
        try (FencedLock last = cluster.first().lock("stock")) {
            assertThat(contended.fencingToken()).isStrictlyBetween(uncontended.fencingToken(), last.fencingToken());
        }
    }

    @Test
    void anAsynchronousListenerCommitsAfterItsPublishersLockHasEnded() {
        cluster.first().bean(Orders.class).ship(1);
        cluster.pauses().awaitReached("notify");
        cluster.second().bean(Orders.class).ship(1);

        cluster.pauses().resume("notify");

        assertThat(entries("shipped")).containsExactly("1", "1");
        assertThat(awaitEntries("notified", 2)).containsExactly("1", "1");
    }

    @Application
    @EnableAsync
    @Import(Orders.class)
    static class Shop {}

    record Shipped(long id) {}

    static class Orders extends Work {

        @Autowired
        private ConfigurableApplicationContext context;

        @Exclusive(key = "'order-' + #id", waitFor = "2m", fenced = true)
        @Transactional
        public void ship(long id) {
            journal.add("shipped", id);
            context.publishEvent(new Shipped(id));
        }

        @Async
        @TransactionalEventListener
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void on(Shipped event) {
            pauses.at("notify");
            journal.add("notified", event.id());
        }
    }
}
