package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.internal.jdbc.locks.TransactionalLocks;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.Unfenced;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Running work whose leadership or lock is suspended. A suspension lasts for a number of queries of its state. */
@Timeout(30)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SuspendedWorkTests {

    private static final int BRIEFLY = 5;
    private static final int FOR_EVER = Integer.MAX_VALUE;

    private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final JdbcTransactionManager manager = new JdbcTransactionManager(database);
    private final TransactionTemplate transaction = new TransactionTemplate(manager);
    private final FakeLeadership leadership = new FakeLeadership();
    private final List<Lock> acquired = new CopyOnWriteArrayList<>();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private Work work;
    private Orders orders;

    @BeforeAll
    void start() {
        jdbc.execute("create table counter (amount int); insert into counter values (0)");
        TestPropertyValues.of("omnipaxos.enabled=false", "omnipaxos.fencing.initialize-schema=always")
                .applyTo(context);
        context.registerBean(FakeLeadership.class, () -> leadership);
        context.registerBean(
                FencedLocks.class,
                () -> TransactionalLocks.of(
                        (key, timeout, keepUntil) -> {
                            acquired.add(new Lock(key, acquired.size() + 1));
                            return CompletableFuture.completedFuture(Optional.of(latest()));
                        },
                        Fencing.of(context)));
        context.registerBean(JdbcTransactionManager.class, () -> manager);
        context.register(Work.class, Orders.class, Applications.Transactions.class, OmniPaxosAutoConfiguration.class);
        context.refresh();
        work = context.getBean(Work.class);
        orders = context.getBean(Orders.class);
    }

    @AfterAll
    void stop() {
        context.close();
        database.shutdown();
    }

    @BeforeEach
    void reset() {
        jdbc.update("update counter set amount = 0");
        jdbc.update("delete from omnipaxos_fence");
        leadership.lead(1);
    }

    @Test
    void fencedTransactionsContinueWithoutWaitingWhileTheirMarkIsOnTheRow() {
        work.withoutTransaction(() -> {
            leadership.suspend(FOR_EVER, () -> {});
            incrementInTransaction();
            incrementInTransaction();
        });

        assertThat(amount()).isEqualTo(2);
    }

    @Test
    void suspendedLeaderIsRefusedAtOnceIfASuccessorHasBegun() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.withoutTransaction(() -> {
                    leadership.suspend(FOR_EVER, () -> {});
                    jdbc.update("update omnipaxos_fence set token = 2");
                    incrementInTransaction();
                }));

        assertThat(amount()).isZero();
    }

    @Test
    void newMarkCountsOnlyAfterTheResumption() {
        work.withoutTransaction(() -> {
            jdbc.update("delete from omnipaxos_fence");
            leadership.suspend(BRIEFLY, () -> leadership.lead(1));
            incrementInTransaction();

            jdbc.update("delete from omnipaxos_fence");
            leadership.suspend(BRIEFLY, () -> leadership.follow(2));
            assertThatExceptionOfType(StaleTokenException.class).isThrownBy(this::incrementInTransaction);
        });

        assertThat(amount()).isOne();
    }

    @Test
    void nestedLeaderOnlyCallWaitsButNewWorkIsRefused() {
        work.withoutTransaction(() -> {
            leadership.suspend(BRIEFLY, () -> leadership.lead(1));
            work.unfenced(this::increment);
        });
        leadership.suspend(BRIEFLY, () -> leadership.lead(1));

        assertThatExceptionOfType(NotLeaderException.class).isThrownBy(() -> work.unfenced(this::increment));
        assertThat(amount()).isOne();
    }

    @Test
    void fencedExclusiveTransactionCommitsWithoutWaiting() {
        work.exclusive("order", () -> {
            increment();
            latest().suspend(FOR_EVER, LeaseState.ENDED);
        });

        assertThat(amount()).isOne();
    }

    @Test
    void unfencedExclusiveTransactionCommitsOnlyIfTheLockResumes() {
        orders.transactional(() -> {
            increment();
            latest().suspend(BRIEFLY, LeaseState.HELD);
        });
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.transactional(() -> {
                    increment();
                    latest().suspend(BRIEFLY, LeaseState.ENDED);
                }));

        assertThat(amount()).isOne();
    }

    @Test
    void interruptEndsTheWaitAndIsKept() {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.call(() -> {
                    latest().suspend(FOR_EVER, LeaseState.HELD);
                    Thread.currentThread().interrupt();
                }));

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void methodKeepsItsOwnExceptionIfTheLockResumes() {
        assertThatIllegalStateException()
                .isThrownBy(() -> orders.transactional(() -> {
                    latest().suspend(BRIEFLY, LeaseState.HELD);
                    throw new IllegalStateException();
                }));
    }

    @Test
    void transactionWaitsForTheLockThatItHasClosed() {
        transaction.executeWithoutResult(status -> {
            orders.call(this::increment);
            latest().suspend(BRIEFLY, LeaseState.HELD);
        });

        assertThat(amount()).isOne();
    }

    @Test
    void stageAndPublisherCompleteAfterTheResumption() {
        CompletableFuture<String> stage = new CompletableFuture<>();
        CompletableFuture<String> result = orders.stage(stage);
        latest().suspend(BRIEFLY, LeaseState.HELD);
        stage.complete("done");

        assertThat(result.join()).isEqualTo("done");
        assertThat(orders.reactive(() -> latest().suspend(BRIEFLY, LeaseState.HELD))
                        .block())
                .isEqualTo("done");
    }

    private Lock latest() {
        return acquired.get(acquired.size() - 1);
    }

    private void incrementInTransaction() {
        transaction.executeWithoutResult(status -> increment());
    }

    private void increment() {
        jdbc.update("update counter set amount = amount + 1");
    }

    private int amount() {
        return jdbc.queryForObject("select amount from counter", Integer.class);
    }

    static class Orders {

        @Exclusive(key = "'order'")
        public void call(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'order'")
        @Unfenced
        @Transactional
        public void transactional(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'order'")
        public CompletableFuture<String> stage(CompletableFuture<String> stage) {
            return stage;
        }

        @Exclusive(key = "'order'", waitFor = "30s")
        public Mono<String> reactive(Runnable body) {
            return Mono.fromRunnable(body).thenReturn("done");
        }
    }

    private static final class Lock implements FencedLock {

        private final String key;
        private final long token;
        private final AtomicInteger suspendedQueries = new AtomicInteger();
        private volatile LeaseState decision = LeaseState.HELD;

        Lock(String key, long token) {
            this.key = key;
            this.token = token;
        }

        void suspend(int queries, LeaseState then) {
            suspendedQueries.set(queries);
            decision = then;
        }

        @Override
        public LeaseState leaseState() {
            return suspendedQueries.getAndDecrement() > 0 ? LeaseState.SUSPENDED : decision;
        }

        @Override
        public boolean isHeld() {
            if (leaseState() != LeaseState.HELD) {
                suspend(0, LeaseState.ENDED);
            }
            return decision == LeaseState.HELD;
        }

        @Override
        public String key() {
            return key;
        }

        @Override
        public long fencingToken() {
            return token;
        }

        @Override
        public Admission.Scope bind() {
            return () -> {};
        }

        @Override
        public CompletableFuture<Boolean> keepUntil(Instant instant) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean releaseAfter(Duration delay) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Boolean> release() {
            suspend(0, LeaseState.ENDED);
            return CompletableFuture.completedFuture(true);
        }
    }
}
