package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.TestThreads;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.jdbc.FencingToken;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * What depends on the database. One context plays the former holder and its successor: the successor runs on another thread while the
 * former holder's method waits. The pool has auto-commit off.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(TestThreads.class)
abstract class FencedTransactionContract {

    static final int POOL_SIZE = 4;

    /** The threads of {@link #elsewhere}. The JVM does not list virtual ones. */
    static final Queue<Thread> THREADS = new ConcurrentLinkedQueue<>();

    final FakeLeadership leadership = new FakeLeadership();
    final AtomicLong tokens = new AtomicLong();
    final AtomicReference<Runnable> afterVerification = new AtomicReference<>();
    final HikariDataSource pool = new HikariDataSource();
    private final HikariDataSource observer = new HikariDataSource();
    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    final JdbcTemplate jdbc = new JdbcTemplate(pool);
    final JdbcTemplate outside = new JdbcTemplate(observer);
    Work work;

    abstract String url();

    /** Counts the raises that wait for a locked row. */
    abstract long waitingRaises();

    @BeforeAll
    void start() {
        pool.setJdbcUrl(url());
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(POOL_SIZE);
        observer.setJdbcUrl(url());
        observer.setMaximumPoolSize(1);
        outside.execute("create table counter (id int primary key, amount int not null)");
        outside.execute("insert into counter values (1, 0)");
        TestPropertyValues.of("omnipaxos.enabled=false", "omnipaxos.fencing.initialize-schema=always")
                .applyTo(context);
        context.registerBean(FakeLeadership.class, () -> leadership);
        context.registerBean(FakeLocks.class);
        context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool));
        context.register(Work.class, Applications.Transactions.class, OmniPaxosAutoConfiguration.class);
        context.refresh();
        work = context.getBean(Work.class);
        context.getBean(JdbcTransactionManager.class).addListener(new TransactionExecutionListener() {
            @Override
            public void beforeCommit(TransactionExecution transaction) {
                afterVerification.getAndSet(() -> {}).run();
            }
        });
    }

    @AfterAll
    void stop() {
        context.close();
        pool.close();
        observer.close();
    }

    @BeforeEach
    void reset() {
        context.getBean(FakeLocks.class).unnoticed.set(false);
        afterVerification.set(() -> {});
        outside.update("update counter set amount = 0");
        outside.update("delete from omnipaxos_fence");
        elect();
    }

    /** Skips a test in which such a server would refuse a statement before fencing can. */
    void assumeNoSnapshotIsolation() {}

    @Test
    void unfencedControlLosesAnUpdate() {
        assumeNoSnapshotIsolation();
        work.unfenced(() -> increment(() -> succeed(work::unfenced)));

        assertThat(amount()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"READ_COMMITTED", "REPEATABLE_READ"})
    void formerLeaderCannotCommitOnceItsSuccessorHasBegun(Isolation isolation) {
        TransactionTemplate template = template(Propagation.REQUIRED, isolation);

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.withoutTransaction(
                        () -> template.executeWithoutResult(status -> increment(this::successorReads))));

        assertThat(amount()).isZero();
    }

    @Test
    void serializationFailureOfAFormerLeaderIsAStaleToken() {
        TransactionTemplate template = template(Propagation.REQUIRED, Isolation.SERIALIZABLE);

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() ->
                        work.withoutTransaction(() -> template.executeWithoutResult(status -> increment(() -> {
                            elect();
                            elsewhere(() -> work.fenced(() -> {})).join();
                        }))));

        assertThat(amount()).isZero();
    }

    @Test
    void exceptionNamesBothTokens() {
        assumeNoSnapshotIsolation();
        long token = tokens.get();

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.fenced(() -> increment(() -> succeed(work::fenced))))
                .satisfies(stale ->
                        assertThat(List.of(stale.token(), stale.newestToken())).containsExactly(token, token + 1));

        assertThat(amount()).isOne();
    }

    @Test
    @Tag("feature")
    void formerLeaderCannotBeginATransaction() {
        work.withoutTransaction(() -> {
            elect();
            assertThatExceptionOfType(StaleTokenException.class)
                    .isThrownBy(() -> template(Propagation.REQUIRED).executeWithoutResult(status -> increment()));
        });

        assertThat(amount()).isZero();
    }

    @Test
    void successorThatReadsWithoutATransactionAlsoFences() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.fenced(() -> increment(() -> {
                    elect();
                    elsewhere(() -> work.withoutTransaction(this::amount)).join();
                })));
    }

    @Test
    void successorWaitsForACommitThatWasVerified() {
        AtomicReference<CompletableFuture<Void>> successor = new AtomicReference<>();
        afterVerification.set(() -> {
            elect();
            successor.set(elsewhere(() -> work.fenced(this::increment)));
            await().pollInterval(Duration.ofMillis(20)).until(() -> waitingRaises() > 0);
        });

        work.fenced(this::increment);
        successor.get().join();

        assertThat(amount()).isEqualTo(2);
    }

    @Test
    void innerTransactionsDoNotWaitForTheirCaller() {
        work.repeatableRead(() -> {
            jdbc.queryForObject("select count(*) from omnipaxos_fence", Integer.class);
            template(Propagation.REQUIRES_NEW).executeWithoutResult(status -> increment());
            work.requiresNew(this::increment);
        });

        assertThat(amount()).isEqualTo(2);
    }

    @Test
    void requiresNewIsFenced() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.fenced(() -> template(Propagation.REQUIRES_NEW)
                        .executeWithoutResult(status -> increment(this::successorReads))));

        assertThat(amount()).isZero();
    }

    @Test
    void savepointsNeitherVerifyNorEndTheFence() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.fenced(() -> {
                    template(Propagation.NESTED).executeWithoutResult(TransactionExecution::setRollbackOnly);
                    template(Propagation.NESTED).executeWithoutResult(status -> increment());
                    successorReads();
                }));

        assertThat(amount()).isZero();
    }

    @Test
    void transactionOfAnInheritingTaskIsFenced() {
        work.withoutTransaction(() -> assertThatThrownBy(
                        () -> work.async(() -> increment(this::successorReads)).join())
                .hasCauseInstanceOf(StaleTokenException.class));

        assertThat(amount()).isZero();
    }

    @Test
    void runningTransactionIsVerifiedAfterTheMethodHasReturned() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> template(Propagation.REQUIRED, Isolation.READ_COMMITTED)
                        .executeWithoutResult(status -> {
                            work.fenced(this::increment);
                            successorReads();
                        }));

        assertThat(amount()).isZero();
    }

    @Test
    void runningTransactionWithASnapshotIsRefusedUnlessItIsSuspended() {
        template(Propagation.REQUIRED, Isolation.REPEATABLE_READ).executeWithoutResult(status -> {
            assertThatExceptionOfType(IllegalTransactionStateException.class)
                    .isThrownBy(() -> work.withoutTransaction(this::increment))
                    .withMessageContainingAll("Work.withoutTransaction()", "REQUIRES_NEW", "READ_COMMITTED");
            work.requiresNew(this::increment);
        });

        assertThat(amount()).isOne();
    }

    @Test
    void asManyThreadsAsConnectionsRunInParallel() {
        CyclicBarrier allHaveAConnection = new CyclicBarrier(POOL_SIZE);

        inParallel(thread ->
                work.withoutTransaction(() -> work.exclusive("key-" + thread, () -> meet(allHaveAConnection))));

        assertThat(rows()).containsExactly("leader ");
    }

    @Test
    void formerHolderOfALockFailsAlthoughItsSuccessorHasDeletedTheRow() {
        assumeNoSnapshotIsolation();
        context.getBean(FakeLocks.class).unnoticed.set(true);

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.exclusive(
                        "order",
                        () -> increment(() -> {
                            elsewhere(() -> work.exclusive("order", this::increment))
                                    .join();
                            assertThat(rows()).isEmpty();
                        })));

        assertThat(amount()).isOne();
    }

    @Test
    void lockThatIsReleasedByForceFreesTheRowsOfItsHungHolder() {
        assertThatThrownBy(() -> work.exclusive("order", () -> {
                    increment();
                    elsewhere(() -> work.exclusive("order", this::increment)).join();
                }))
                .isInstanceOf(LockLostException.class);

        assertThat(amount()).isOne();
    }

    @Test
    void keysDifferInCaseSpacesAndAnyCharacter() {
        String longKey = "k".repeat(4000);
        List<String> keys = List.of(
                "key",
                "KEY",
                "key ",
                "kéy",
                "\uD83D\uDE00",
                "\uD83D\uDE01",
                "\uD800",
                "\uD801",
                "a\0'",
                longKey + 1,
                longKey + 2);

        template(Propagation.REQUIRED, Isolation.READ_COMMITTED).executeWithoutResult(status -> {
            keys.forEach(key -> work.exclusive(key, this::increment));
            assertThat(rows()).hasSameSizeAs(keys).contains("lock key", "lock k\\u00e9y");
        });

        assertThat(amount()).isEqualTo(keys.size());
        assertThat(rows()).isEmpty();
    }

    @Test
    void nestedGrantsAreAllVerified() {
        context.getBean(FakeLocks.class).unnoticed.set(true);
        Consumer<Runnable> nested =
                pause -> work.withoutTransaction(() -> work.exclusive("order", () -> increment(pause)));

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> nested.accept(this::successorReads))
                .withMessageContaining("'leader'");
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> nested.accept(
                        () -> elsewhere(() -> work.exclusive("order", () -> {})).join()))
                .withMessageContaining("'lock order'");
        nested.accept(() -> {});

        assertThat(amount()).isOne();
        assertThat(rows()).containsExactly("leader ");
    }

    @Test
    void holdersThatOvertakeEachOtherNeitherDeadlockNorLoseUpdates() {
        AtomicLong commits = new AtomicLong();

        inParallel(thread -> {
            for (int call = 0; call < 25; call++) {
                try {
                    work.exclusive("contended", () -> increment(() -> {}));
                    commits.incrementAndGet();
                } catch (StaleTokenException | LockLostException overtaken) {
                    // Expected: these locks are taken from their holders.
                }
            }
        });

        assertThat(amount()).isPositive().isEqualTo(commits.get());
        assertThat(rows()).isEmpty();
    }

    @Test
    void writeInAReadOnlyTransactionIsRefusedByTheDatabaseOrFenced() {
        assertThatThrownBy(() -> work.readOnly(() -> increment(this::successorReads)))
                .isInstanceOfAny(StaleTokenException.class, DataAccessException.class);

        assertThat(amount()).isZero();
    }

    @Test
    void claimCreatesItsRowOnceAmongConcurrentTransactions() {
        outside.execute("create table fencing_token (resource varchar(200) primary key, token bigint not null)");
        FencingToken fencing = new FencingToken(leadership, jdbc, FencingToken.DEFAULT_TABLE);
        CyclicBarrier together = new CyclicBarrier(POOL_SIZE);

        for (int round = 0; round < 5; round++) {
            String shared = "shared-" + round;
            inParallel(thread -> work.unfenced(() -> {
                meet(together);
                fencing.claim(shared);
                increment();
            }));
            inParallel(thread -> work.unfenced(() -> {
                meet(together);
                fencing.claim(shared + "-" + thread);
            }));
        }

        assertThat(amount()).isEqualTo(5 * POOL_SIZE);
        assertThat(outside.queryForList("select token from fencing_token", Long.class))
                .hasSize(5 + 5 * POOL_SIZE)
                .containsOnly(tokens.get());
    }

    static void meet(CyclicBarrier barrier) {
        try {
            barrier.await(20, TimeUnit.SECONDS);
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }

    static void inParallel(IntConsumer task) {
        IntStream.range(0, POOL_SIZE)
                .mapToObj(thread -> elsewhere(() -> task.accept(thread)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Stands for another node, so a virtual thread must not inherit the fencing of the calling work. */
    static CompletableFuture<Void> elsewhere(Runnable task) {
        return CompletableFuture.runAsync(
                        WorkContext.empty().wrap(task), command -> THREADS.add(TestThreads.start(command)))
                .orTimeout(40, TimeUnit.SECONDS);
    }

    void elect() {
        leadership.lead(tokens.incrementAndGet());
    }

    private void succeed(Consumer<Runnable> method) {
        elect();
        elsewhere(() -> method.accept(this::increment)).join();
    }

    private void successorReads() {
        elect();
        elsewhere(() -> work.readOnly(this::read)).join();
    }

    int read() {
        return jdbc.queryForObject("select amount from counter where id = 1", Integer.class);
    }

    void increment() {
        increment(() -> {});
    }

    private void increment(Runnable pause) {
        int amount = read();
        pause.run();
        jdbc.update("update counter set amount = ? where id = 1", amount + 1);
    }

    long amount() {
        return outside.queryForObject("select amount from counter", Long.class);
    }

    List<String> rows() {
        return outside.query(
                "select resource_kind, resource_name from omnipaxos_fence",
                (row, number) -> row.getString(1) + " " + row.getString(2));
    }

    private TransactionTemplate template(Propagation propagation) {
        return template(propagation, Isolation.DEFAULT);
    }

    TransactionTemplate template(Propagation propagation, Isolation isolation) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        template.setIsolationLevel(isolation.value());
        return template;
    }
}
