package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.jdbc.fencing.eviction.LockedRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.LockState;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LockLostException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** What a database server adds: a transaction there can outlive its holder. */
abstract class ServerTransactionContract extends FencedTransactionContract {

    /** Returns a query that takes many minutes. */
    abstract String slowQuery();

    /** Counts the sessions that execute it. */
    abstract String slowSessions();

    /** Returns a query for the isolation that is in effect. */
    abstract String isolationQuery();

    @Override
    long waitingRaises() {
        return THREADS.stream()
                .map(Thread::getStackTrace)
                .filter(stack ->
                        Stream.of(stack).anyMatch(frame -> frame.getClassName().equals(LockedRows.class.getName())))
                .count();
    }

    @Test
    void successorResumesBehindAHolderThatFallsSilentBeforeItsCommit() {
        afterVerification.set(() -> {
            elect();
            elsewhere(() -> work.fenced(this::increment)).join();
        });

        assertThatExceptionOfType(RuntimeException.class)
                .isThrownBy(() -> work.fenced(() -> jdbc.update("update counter set amount = 100")));

        assertThat(amount()).isOne();
    }

    @Test
    void rerunEndsTheTransactionOfAPausedFormerHolder() {
        assertThatExceptionOfType(RuntimeException.class)
                .isThrownBy(() -> job("bill", new AtomicBoolean(), () -> {
                    increment();
                    elect();
                    elsewhere(() -> job("bill", new AtomicBoolean(), this::increment))
                            .join();
                }));

        assertThat(amount()).isOne();
    }

    @Test
    void jobSetsItsIsolation() {
        job("bill", new AtomicBoolean(), this::incrementSerializably);

        assertThat(amount()).isOne();
    }

    @Test
    void jobBeginsWithSetTransaction() {
        job("bill", new AtomicBoolean(), () -> {
            jdbc.execute("set transaction isolation level serializable");
            increment();
            assertSerializable();
        });

        assertThat(amount()).isOne();
    }

    @Test
    void leaderTaskSetsItsIsolation() throws Throwable {
        context.getBean(Fencing.class)
                .proceedAsTask(
                        FencedTaskTests.Fenced.class,
                        FencedTaskTests.Fenced.class.getDeclaredMethod("run"),
                        "",
                        leadership,
                        tokens.get(),
                        () -> {
                            template(Propagation.REQUIRED, Isolation.DEFAULT)
                                    .executeWithoutResult(status -> incrementSerializably());
                            return null;
                        });

        assertThat(amount()).isOne();
        assertThat(rows()).hasSize(1);
    }

    private void incrementSerializably() {
        setSerializable(jdbc);
        increment();
        assertSerializable();
    }

    static void setSerializable(JdbcTemplate jdbc) {
        jdbc.execute((Connection connection) -> {
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            return null;
        });
    }

    /** The server's view of InnoDB's transactions is refreshed only after 100 ms without a query. */
    private void assertSerializable() {
        eventually()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(150))
                .atMost(Duration.ofSeconds(10))
                .untilAsserted(() -> assertThat(jdbc.queryForList(isolationQuery(), String.class))
                        .containsExactly("serializable"));
    }

    @Test
    void callersThatWaitForALockedRowLeaveThePoolToOthers() throws SQLException {
        work.fenced(() -> {});
        elect();
        List<CompletableFuture<Void>> callers;
        try (Connection other = lockingAllRows()) {
            callers = IntStream.range(0, 2 * POOL_SIZE)
                    .mapToObj(caller -> elsewhere(() -> work.fenced(() -> {})))
                    .toList();
            eventually().until(() -> waitingRaises() > POOL_SIZE);

            work.unfenced(this::increment);

            assertThat(callers).noneMatch(CompletableFuture::isDone);
            other.rollback();
        }
        callers.forEach(CompletableFuture::join);
    }

    @Test
    void transactionThatNoMarkIdentifiesIsNotEndedAndTheCallerLearnsTheFix() throws SQLException {
        work.fenced(() -> {});
        elect();
        try (Connection other = lockingAllRows()) {
            assertThatExceptionOfType(QueryTimeoutException.class)
                    .isThrownBy(() -> inCallersTransaction(() -> work.fenced(this::increment)))
                    .withMessageContainingAll("'leader'", "former holder", "end it with");

            other.commit();
        }
    }

    @Test
    void sweepPassesOverALockedRow() throws SQLException {
        FencingSettings settings = new FencingSettings(
                "app",
                null,
                () -> "app",
                false,
                FencingSettings.DEFAULT_TABLE,
                url -> false,
                () -> false,
                () -> false,
                token -> true,
                LockState.of(token -> true));
        FencedDatabase earlier = new FencedDatabase("pool", pool);
        earlier.raise(lock(settings, "locked"), null);
        try (Connection other = lockingAllRows()) {
            earlier.raise(lock(settings, "left"), null);

            new FencedDatabase("pool", pool).raise(lock(settings, "new"), null);

            other.commit();
        }
        assertThat(rows()).containsExactlyInAnyOrder("lock locked", "lock new");
    }

    @Test
    void cleanUpGivesUpALockedRow() throws SQLException {
        try (Connection other = DriverManager.getConnection(url())) {
            other.setAutoCommit(false);

            work.exclusive("order", () -> afterVerification.set(() -> shareAllRows(other)));

            assertThat(rows()).containsExactly("lock order");
            other.commit();
        }
        // MySQL's statement is not cancelled, so it may still delete the row.
        if (!url().startsWith("jdbc:mysql")) {
            assertThat(rows()).containsExactly("lock order");
        }
    }

    @Test
    void stoppedRunEndsOnTheServerInTheMiddleOfAStatement() {
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<Void> run = elsewhere(() -> job("report", stopped, this::incrementSlowly));
        awaitSlowSessions(1);

        stopped.set(true);

        assertEndsOnTheServer(run, DataAccessException.class);
    }

    /** The interrupt closes the socket of a virtual thread. The method then does not end its transaction. */
    @Test
    void interruptedRunThatCatchesItsFailureEndsOnTheServer() {
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        CompletableFuture<Void> run = elsewhere(() -> job("report", stopped, () -> {
            thread.complete(Thread.currentThread());
            assertThatExceptionOfType(DataAccessException.class).isThrownBy(this::incrementSlowly);
            mayReturn.join();
        }));
        awaitSlowSessions(1);

        stopped.set(true);
        thread.join().interrupt();

        try {
            awaitSlowSessions(0);
        } finally {
            mayReturn.complete(null);
        }
        assertEndsOnTheServer(run, RuntimeException.class);
    }

    @Test
    void lostLockEndsOnTheServerInTheMiddleOfAStatement() {
        CompletableFuture<Void> call = elsewhere(() -> work.exclusive("order", this::incrementSlowly));
        awaitSlowSessions(1);

        context.getBean(FakeLocks.class).releaseByForce("order");

        assertEndsOnTheServer(call, LockLostException.class);
    }

    @Test
    void lostLockEndsTheTransactionThatItHasJoined() {
        CompletableFuture<Void> call =
                elsewhere(() -> inCallersTransaction(() -> work.exclusive("order", this::incrementSlowly)));
        awaitSlowSessions(1);

        context.getBean(FakeLocks.class).releaseByForce("order");

        assertEndsOnTheServer(call, RuntimeException.class);
    }

    @Test
    void lostLockEndsTheTransactionOfATaskAfterItsCall() {
        AtomicReference<CompletableFuture<Boolean>> task = new AtomicReference<>();
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> work.exclusive("order", () -> {
                    task.set(work.async(this::incrementSlowly));
                    awaitSlowSessions(1);
                    context.getBean(FakeLocks.class).releaseByForce("order");
                }));

        assertEndsOnTheServer(task.get().thenAccept(unused -> {}), LockLostException.class);
    }

    @Test
    void transactionOfAnotherManagerDoesNotEndTheWatchOfTheOuterOne() {
        JdbcTransactionManager other = new JdbcTransactionManager(new DelegatingDataSource(pool));
        Fencing.listenTo("other", other);
        TransactionTemplate inner = new TransactionTemplate(other);
        inner.setIsolationLevel(Connection.TRANSACTION_READ_COMMITTED);
        CompletableFuture<Void> call =
                elsewhere(() -> work.withoutTransaction(() -> inCallersTransaction(() -> work.exclusive("order", () -> {
                    inner.executeWithoutResult(status -> work.exclusive("inner", () -> {}));
                    incrementSlowly();
                }))));
        awaitSlowSessions(1);

        context.getBean(FakeLocks.class).releaseByForce("order");

        assertEndsOnTheServer(call, LockLostException.class);
        Fencing.close("other", other);
    }

    /** The lock's transaction is younger, so its abort shows that the older ones were checked for long enough. */
    @Test
    void transactionsOfOtherGrantsAndOfFinishedCallsAreNotEnded() {
        inCallersTransaction(() -> {
            work.exclusive("finished", () -> work.fenced(this::increment));
            CompletableFuture<Void> other = elsewhere(() -> work.exclusive("other", () -> jdbc.execute(slowQuery())));
            awaitSlowSessions(1);
            context.getBean(FakeLocks.class).releaseByForce("other");
            assertThatThrownBy(other::join).hasCauseInstanceOf(LockLostException.class);
            increment();
        });

        assertThat(amount()).isEqualTo(2);
        awaitSlowSessions(0);
    }

    private void incrementSlowly() {
        increment();
        jdbc.execute(slowQuery());
    }

    void assertEndsOnTheServer(CompletableFuture<Void> call, Class<? extends Throwable> failure) {
        awaitSlowSessions(0);
        assertThatThrownBy(call::join).hasCauseInstanceOf(failure);
        CyclicBarrier allHaveAConnection = new CyclicBarrier(POOL_SIZE);
        inParallel(thread -> work.unfenced(() -> {
            meet(allHaveAConnection);
            jdbc.update("update counter set amount = amount + 1");
        }));
        assertThat(amount()).isEqualTo(POOL_SIZE);
    }

    void awaitSlowSessions(int count) {
        eventually().until(() -> outside.queryForObject(slowSessions(), Integer.class) == count);
    }

    @Test
    void connectionsKeepTheirNetworkTimeout() throws SQLException {
        work.exclusive(
                "order",
                () -> afterVerification.set(
                        () -> assertThat(jdbc.execute((Connection connection) -> connection.getNetworkTimeout()))
                                .isZero()));
    }

    private static Grant lock(FencingSettings settings, String key) {
        return new Grant(settings, Resource.of("app", Resource.Kind.LOCK, key), 1, () -> LeaseState.HELD, null, true);
    }

    /** Stands for a holder without the timeout and the tags, which nothing ends. */
    private Connection lockingAllRows() throws SQLException {
        Connection other = DriverManager.getConnection(url());
        other.setAutoCommit(false);
        other.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        shareAllRows(other);
        return other;
    }

    private static void shareAllRows(Connection connection) {
        try {
            connection
                    .createStatement()
                    .execute("select * from omnipaxos_fence" + SqlDialect.of(connection).lockingRead);
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    void inCallersTransaction(Runnable body) {
        template(Propagation.REQUIRED, Isolation.READ_COMMITTED).executeWithoutResult(status -> body.run());
    }

    /** Runs the body in the own transaction of a keyed job, under the current token. */
    void job(String name, AtomicBoolean stopped, Runnable body) {
        job(context.getBean(Fencing.class), leadership, tokens.get(), name, stopped, body);
    }

    static void job(
            Fencing fencing, Leadership leadership, long token, String name, AtomicBoolean stopped, Runnable body) {
        RunProgress progress = new RunProgress(WorkContext.current());
        try {
            fencing.ofHandler(new FencedMethod(
                            Runnable.class,
                            ClassUtils.getMethod(Runnable.class, "run"),
                            true,
                            false,
                            false,
                            name,
                            true,
                            new AtomicBoolean()))
                    .proceed(
                            "key",
                            leadership,
                            token,
                            new Run(name, stopped, progress),
                            () -> progress.enter(() -> {
                                body.run();
                                return null;
                            }));
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable failure) {
            throw new IllegalStateException(failure);
        }
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20));
    }

    private record Run(String jobName, AtomicBoolean stopped, RunProgress progress) implements JobRun {

        @Override
        public long scheduledAt() {
            return 1000;
        }

        @Override
        public boolean isRecorded() {
            return true;
        }

        @Override
        public boolean isRepeatedAfter(Outcome outcome) {
            return true;
        }

        @Override
        public boolean isOnRecord(long time) {
            return true;
        }

        @Override
        public boolean isStopped() {
            return stopped.get();
        }
    }
}
