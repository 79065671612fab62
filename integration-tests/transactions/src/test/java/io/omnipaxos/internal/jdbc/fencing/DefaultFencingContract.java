package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.internal.jdbc.fencing.protocol.StaleGrantException;
import io.omnipaxos.internal.jdbc.locks.TransactionalLocks;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.AggregatedBatchUpdateException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Fencing without any attribute. One context plays the former holder and, on another thread, its successor. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DefaultFencingContract {

    private final FakeLeadership leadership = new FakeLeadership();
    private final FakeLocks locks = new FakeLocks();
    private final AtomicLong tokens = new AtomicLong();
    private final HikariDataSource pool = new HikariDataSource();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    JdbcTemplate jdbc;
    BareWork work;
    TransactionTemplate transactions;

    abstract String url();

    @BeforeAll
    void start() {
        pool.setJdbcUrl(url());
        pool.setMaximumPoolSize(3);
        TestPropertyValues.of(
                        "omnipaxos.enabled=false",
                        "omnipaxos.mode=database",
                        "omnipaxos.fencing.initialize-schema=always")
                .applyTo(context);
        context.registerBean(FakeLeadership.class, () -> leadership);
        context.registerBean(FakeLocks.class, () -> locks);
        context.registerBean(JdbcTemplate.class, () -> new JdbcTemplate(pool));
        context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool));
        context.register(BareWork.class, Work.class, Applications.Transactions.class, OmniPaxosAutoConfiguration.class);
        context.refresh();
        work = context.getBean(BareWork.class);
        jdbc = context.getBean(JdbcTemplate.class);
        transactions = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
        jdbc.execute("create table note (id int primary key)");
    }

    @AfterAll
    void stop() {
        context.close();
        pool.close();
    }

    @BeforeEach
    void reset() {
        locks.unnoticed.set(false);
        jdbc.update("delete from note");
        jdbc.update("delete from omnipaxos_fence");
        elect();
    }

    @Test
    void formerLeaderCannotCommit() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leaderInTransaction(() -> {
                    insert(1);
                    successorReads();
                }));

        assertThat(notes()).isEmpty();
    }

    @Test
    void formerLockHolderCannotCommitTheTransactionOfAnotherBean() {
        locks.unnoticed.set(true);

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.locked(() -> transactions.executeWithoutResult(status -> {
                    insert(1);
                    elsewhere(() -> work.lockedInTransaction(() -> insert(2)));
                })));

        assertThat(notes()).containsExactly(2);
    }

    Stream<Named<Runnable>> writes() {
        String insert = "insert into note values (1)";
        String withParameter = "INSERT INTO note VALUES (?)";
        return Stream.of(
                Named.of("update", () -> jdbc.update(insert)),
                Named.of("execute", () -> jdbc.execute(insert)),
                Named.of("comments", () -> jdbc.update("\n/* a\n note */ -- one\n" + insert)),
                Named.of("parameters", () -> jdbc.update(withParameter, 1)),
                Named.of("batch", () -> jdbc.batchUpdate(insert, "delete from note where id = 2")),
                Named.of("prepared batch", () -> jdbc.batchUpdate(withParameter, List.<Object[]>of(new Object[] {1}))),
                Named.of(
                        "keys",
                        () -> jdbc.update(
                                connection -> connection.prepareStatement(insert, Statement.RETURN_GENERATED_KEYS),
                                new GeneratedKeyHolder())),
                Named.of(
                        "client",
                        () -> JdbcClient.create(jdbc)
                                .sql("insert into note values (:id)")
                                .param("id", 1)
                                .update()),
                Named.of(
                        "client with a timeout",
                        () -> JdbcClient.create(jdbc)
                                .sql(insert)
                                .withQueryTimeout(30)
                                .update()),
                Named.of("template that is no bean", () -> new JdbcTemplate(jdbc.getDataSource()).update(insert)),
                Named.of(
                        "manager that is no bean",
                        () -> new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource()))
                                .executeWithoutResult(_ -> jdbc.update(insert))),
                Named.of(
                        "simple insert",
                        () -> new SimpleJdbcInsert(jdbc).withTableName("note").execute(Map.of("id", 1))));
    }

    @ParameterizedTest
    @MethodSource("writes")
    void writeOutsideATransactionCommitsOnlyForTheHolder(Runnable write) {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leader(() -> {
                    successorReads();
                    write.run();
                }));
        assertThat(notes()).isEmpty();

        work.leader(write);
        assertThat(notes()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "auto-commit", "SQL"})
    void transactionOfPlainJdbcIsVerifiedByItsCommit(String end) {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leader(() -> jdbc.execute((Connection connection) -> {
                    try (Statement statement = connection.createStatement()) {
                        connection.setAutoCommit(false);
                        statement.execute("insert into note values (1)");
                        connection.commit();
                        statement.execute("insert into note values (2)");
                        successorReads();
                        switch (end) {
                            case "commit" -> connection.commit();
                            case "auto-commit" -> connection.setAutoCommit(true);
                            default -> statement.execute("commit");
                        }
                    }
                    return null;
                })));

        assertThat(notes()).containsExactly(1);
    }

    @Test
    void transactionThatSqlHasBegunIsNotCommittedByItsWrite() {
        work.leader(() -> execute("begin", "insert into note values (1)", "rollback", "insert into note values (2)"));

        assertThat(notes()).containsExactly(2);
    }

    @Test
    void resultSetAndMetadataLeadToTheFencedObjects() {
        work.leader(() -> jdbc.execute((Connection connection) -> {
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("select id from note")) {
                assertThat(rows.getStatement()).isSameAs(statement);
                assertThat(connection.getMetaData().getConnection()).isSameAs(statement.getConnection());
            }
            return null;
        }));
    }

    @Test
    void writeOfAnUpdatableResultSetIsFenced() {
        insert(1);

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leader(() -> jdbc.execute((Connection connection) -> {
                    try (Statement statement = connection.createStatement(
                                    ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                            ResultSet rows = statement.executeQuery("select id from note")) {
                        assertThat(rows.next()).isTrue();
                        successorReads();
                        rows.deleteRow();
                    }
                    return null;
                })));

        assertThat(notes()).containsExactly(1);
    }

    @Test
    void threadsThatShareAConnectionLoseNoWriteByTheFailureOfAnother() {
        insert(0);

        work.leader(() -> jdbc.execute((Connection connection) -> {
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                IntStream.range(0, 40).forEach(task -> {
                    var _ = threads.submit(() -> {
                        try (Statement statement = connection.createStatement()) {
                            return statement.execute("insert into note values (" + (task % 4 == 0 ? 0 : task) + ")");
                        }
                    });
                });
            }
            return null;
        }));

        assertThat(notes()).hasSize(31);
    }

    /** Sends each statement by itself on one connection. */
    void execute(String... statements) {
        jdbc.execute((Statement statement) -> {
            for (String sql : statements) {
                statement.execute(sql);
            }
            return null;
        });
    }

    @Test
    void successorsReadOutsideATransactionKeepsTheFormerLeaderFromCommitting() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leaderInTransaction(() -> {
                    insert(1);
                    elect();
                    elsewhere(() -> work.leader(this::notes));
                }));

        assertThat(notes()).isEmpty();
    }

    @Test
    void failedBatchKeepsTheSameRowsAsWithAutoCommit() {
        Runnable batch = () -> assertThatExceptionOfType(DataAccessException.class)
                .isThrownBy(() -> jdbc.batchUpdate("insert into note values (1)", "insert into note values (1)"));
        batch.run();
        List<Integer> withAutoCommit = notes();
        jdbc.update("delete from note");

        work.leader(batch);

        assertThat(notes()).isEqualTo(withAutoCommit);
    }

    @Test
    @SuppressWarnings("deprecation")
    void failedChunkOfABatchKeepsTheEarlierOnesAndReportsThem() {
        work.leader(() -> assertThatExceptionOfType(DuplicateKeyException.class)
                .isThrownBy(() -> jdbc.batchUpdate(
                        "insert into note values (?)",
                        List.of(1, 2, 3, 4, 1),
                        2,
                        (statement, id) -> statement.setInt(1, id)))
                .havingCause()
                .isInstanceOfSatisfying(
                        AggregatedBatchUpdateException.class,
                        batch -> assertThat(batch.getSuccessfulUpdateCounts()).hasDimensions(2, 2)));

        assertThat(notes()).containsExactly(1, 2, 3, 4);
    }

    @Test
    void transactionWithinTheCallbackOfAWriteIsIndependentOfIt() {
        work.leader(() -> jdbc.update("insert into note values (?)", statement -> {
            transactions.executeWithoutResult(status -> {
                insert(2);
                status.setRollbackOnly();
            });
            statement.setInt(1, 1);
        }));

        assertThat(notes()).containsExactly(1);
    }

    @Test
    void failedStatementLeavesTheOthersCommitted() {
        work.locked(() -> {
            insert(1);
            assertThatExceptionOfType(DuplicateKeyException.class).isThrownBy(() -> insert(1));
            insert(2);
        });

        assertThat(notes()).containsExactly(1, 2);
        assertThat(jdbc.queryForList("select token from omnipaxos_fence where resource_kind = 'lock'"))
                .isEmpty();
    }

    @Test
    void boundLockFencesTheTransactionsWithinItsScopeAndAroundIt() {
        locks.unnoticed.set(true);
        Runnable superseded = () -> {
            insert(1);
            elsewhere(() -> withBoundLock(() -> transactions.executeWithoutResult(status -> {})));
        };

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> withBoundLock(() -> transactions.executeWithoutResult(status -> superseded.run())));
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> transactions.executeWithoutResult(status -> withBoundLock(superseded)));
        withBoundLock(() -> insert(2));
        transactions.executeWithoutResult(status -> withBoundLock(() -> insert(3)));

        assertThat(notes()).containsExactly(2, 3);
        assertThat(jdbc.queryForList("select token from omnipaxos_fence where resource_kind = 'lock'"))
                .isEmpty();
    }

    @SuppressWarnings("try")
    private void withBoundLock(Runnable body) {
        try (FencedLock lock = takeLock();
                Admission.Scope fenced = lock.bind()) {
            body.run();
        }
    }

    FencedLock takeLock() {
        return TransactionalLocks.of(locks, Fencing.of(context))
                .tryLock("bound")
                .orElseThrow();
    }

    @Test
    void taskThatOutlivesTheCallOfAHolderCommits() {
        List<Runnable> tasks = new ArrayList<>();
        work.lockedInTransaction(() -> tasks.add(WorkContext.current().wrap(() -> insert(1))));
        work.leaderInTransaction(() -> tasks.add(WorkContext.current().wrap(() -> insert(2))));
        successorReads();

        tasks.forEach(DefaultFencingContract::elsewhere);

        assertThat(notes()).containsExactly(1, 2);
    }

    @Test
    void transactionOfATaskCommitsIfTheLockedCallEndsMeanwhile() {
        CompletableFuture<Void> callEnded = new CompletableFuture<>();
        CompletableFuture<Void> hasWritten = new CompletableFuture<>();
        AtomicReference<CompletableFuture<Void>> task = new AtomicReference<>();

        work.lockedInTransaction(() -> {
            task.set(start(WorkContext.current()
                    .wrap(() -> transactions.executeWithoutResult(status -> {
                        insert(1);
                        hasWritten.complete(null);
                        callEnded.join();
                    }))));
            CompletableFuture.anyOf(hasWritten, task.get()).join();
        });
        callEnded.complete(null);
        task.get().join();

        assertThat(notes()).containsExactly(1);
    }

    @Test
    void taskOfACallThatEndedAsAFormerLeaderIsRefused() {
        List<Runnable> tasks = new ArrayList<>();
        work.leader(() -> {
            tasks.add(WorkContext.current().wrap(() -> insert(1)));
            successorReads();
        });

        assertThatExceptionOfType(StaleTokenException.class).isThrownBy(tasks.get(0)::run);
        assertThat(notes()).isEmpty();
    }

    @Test
    void strictCallWithinABareOneRefusesItsLateTasksAndLeavesTheOuterCallFenced() {
        List<Runnable> tasks = new ArrayList<>();
        work.locked(() -> {
            context.getBean(Work.class)
                    .exclusive("key", () -> tasks.add(WorkContext.current().wrap(() -> insert(1))));
            insert(2);
        });

        assertThatExceptionOfType(StaleTokenException.class).isThrownBy(tasks.get(0)::run);
        assertThat(notes()).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
    void callersTransactionCommitsOnlyWhileTheNodeLeads(int isolation) {
        TransactionTemplate caller = new TransactionTemplate(transactions.getTransactionManager());
        caller.setIsolationLevel(isolation);

        assertCommitsOnlyWhileTheNodeLeads(caller);
    }

    @Test
    void transactionOfAManagerThatIsNoBeanCommitsOnlyWhileTheNodeLeads() {
        assertCommitsOnlyWhileTheNodeLeads(new TransactionTemplate(new JdbcTransactionManager(pool)));
    }

    private void assertCommitsOnlyWhileTheNodeLeads(TransactionTemplate caller) {
        caller.executeWithoutResult(status -> work.leaderInTransaction(() -> insert(1)));

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> caller.executeWithoutResult(status -> {
                    work.leaderInTransaction(() -> insert(2));
                    successorReads();
                }));
        assertThat(notes()).containsExactly(1);
    }

    enum Completion {
        COMMIT,
        ROLLBACK,
        FAILED_COMMIT
    }

    @ParameterizedTest
    @EnumSource
    void callFromACompletionCallbackHasItsOwnFencedTransactionOnTheSameConnection(Completion completion) {
        List<Object> seen = new ArrayList<>();

        after(completion, () -> {
            work.leaderInTransaction(() -> {
                insert(1);
                seen.add(pool.getHikariPoolMXBean().getActiveConnections());
            });
            seen.add(catchThrowable(() -> work.leaderInTransaction(() -> {
                        insert(2);
                        throw new IllegalArgumentException();
                    }))
                    .getClass());
            seen.add(catchThrowable(() -> work.leaderInTransaction(() -> {
                        insert(3);
                        successorReads();
                    }))
                    .getClass());
            work.locked(() -> insert(4));
        });

        assertThat(seen).containsExactly(1, IllegalArgumentException.class, StaleGrantException.class);
        assertThat(notes()).containsExactly(1, 4);
    }

    private void after(Completion completion, Runnable callback) {
        Throwable failure = catchThrowable(() -> transactions.executeWithoutResult(status -> {
            if (completion == Completion.ROLLBACK) {
                status.setRollbackOnly();
            }
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    if (completion == Completion.FAILED_COMMIT) {
                        throw new IllegalStateException("veto");
                    }
                }

                @Override
                public void afterCompletion(int outcome) {
                    callback.run();
                }
            });
        }));
        assertThat(failure != null).isEqualTo(completion == Completion.FAILED_COMMIT);
    }

    void elect() {
        leadership.lead(tokens.incrementAndGet());
    }

    void successorReads() {
        elect();
        elsewhere(() -> work.leaderInTransaction(() -> {}));
    }

    void insert(int id) {
        jdbc.update("insert into note values (?)", id);
    }

    List<Integer> notes() {
        return jdbc.queryForList("select id from note order by id", Integer.class);
    }

    private static void elsewhere(Runnable task) {
        start(task).join();
    }

    private static CompletableFuture<Void> start(Runnable task) {
        return CompletableFuture.runAsync(task, command -> new Thread(command).start());
    }
}
