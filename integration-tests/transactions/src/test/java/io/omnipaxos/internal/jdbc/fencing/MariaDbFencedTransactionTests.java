package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.mysql.cj.jdbc.ConnectionImpl;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariProxyConnection;
import com.zaxxer.hikari.pool.HikariProxyStatement;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.internal.jdbc.fencing.protocol.Disruptions;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LockLostException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("long")
@Tag("gate")
class MariaDbFencedTransactionTests extends ServerTransactionContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    /** The server would notice a closed connection in {@code sleep}. */
    @Override
    String slowQuery() {
        return "select benchmark(10000000000, sha2('x', 256))";
    }

    @Override
    String slowSessions() {
        return "select count(*) from information_schema.processlist where info like 'select benchmark%'";
    }

    @Override
    String isolationQuery() {
        return "select lower(trx_isolation_level) from information_schema.innodb_trx where trx_mysql_thread_id = connection_id()";
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "do 0",
                "commit",
                "set @a = 1; set @b = 2",
                "set autocommit = 1; set autocommit = 0",
                "optimize table counter",
                "create temporary table gone (id int); drop table gone",
                "drop table if exists absent",
                "analyze table counter",
                "set sql_log_bin = 1",
                "select * from mysql.db",
                "select * from information_schema.columns limit 1",
                "create temporary table scratch (id int)"
            })
    void failedStatementIsNotTakenForARollback(String first) {
        job("bill", new AtomicBoolean(), () -> {
            List.of(first.split(";")).forEach(jdbc::execute);
            assertThatExceptionOfType(DuplicateKeyException.class)
                    .isThrownBy(() -> jdbc.update("insert into counter values (1, 0)"));
            increment();
        });

        assertThat(amount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"do 0", "checksum table counter", "set @a = 1; set @b = 2"})
    void jobThatCatchesADeadlockDoesNotCommit(String first) {
        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> catchDeadlock(first, "do 0"))
                .withMessageContaining("its first part");

        assertThat(amount()).isZero();
    }

    @Test
    void jobThatCatchesADeadlockBehindALazyRouterDoesNotCommit() {
        DataSource lazy = new LazyConnectionDataSourceProxy(new DelegatingDataSource(pool) {});

        Applications.on(lazy, leadership)
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(other -> assertThatExceptionOfType(ConcurrencyFailureException.class)
                        .isThrownBy(() -> catchDeadlock(
                                new JdbcTemplate(lazy),
                                "do 0",
                                "do 0",
                                body -> job(
                                        other.getBean(Fencing.class),
                                        leadership,
                                        tokens.get(),
                                        "bill",
                                        new AtomicBoolean(),
                                        () -> {
                                            assertThat(pool.getHikariPoolMXBean()
                                                            .getActiveConnections())
                                                    .isZero();
                                            body.run();
                                        })))
                        .withMessageContaining("its first part"));

        assertThat(amount()).isZero();
    }

    @Test
    void droppedTemporaryTableIsRefusedOnlyAfterADeadlock() {
        String create = "create temporary table gone (id int)";

        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> catchDeadlock(create, "drop table gone"))
                .withMessageContaining("its first part");
        job("bill", new AtomicBoolean(), () -> {
            jdbc.execute(create);
            for (int i = 0; i < 3; i++) {
                assertThatExceptionOfType(DuplicateKeyException.class)
                        .isThrownBy(() -> jdbc.update("insert into counter values (1, 0)"));
            }
            jdbc.execute("drop table gone");
            increment();
        });

        assertThat(amount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "truncate item",
                "analyze table item",
                "commit",
                "drop table if exists absent",
                "set autocommit = 1; set autocommit = 0"
            })
    void commitDoesNotHideADeadlock(String commit) {
        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> catchDeadlock("do 0", commit))
                .withMessageContaining("its first part");
        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> catchDeadlock(commit, "do 0"))
                .withMessageContaining("its first part");

        assertThat(amount()).isZero();
    }

    @Test
    void deadlockThatAProcedureHandlesIsNotHidden() {
        outside.execute(
                "create procedure purge_items() begin declare continue handler for 1213 do 0; delete from item; end");

        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> loseDeadlockAndCommit(() -> jdbc.execute("call purge_items()")))
                .withMessageContaining("hides whether");
    }

    @Test
    void deadlockAfterAnotherFailureOfABatchIsNotHidden() {
        String overflows = "delete from item where id = ? * 9223372036854775807";
        List<Object[]> factors = List.of(new Object[] {2}, new Object[] {0});

        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> loseDeadlockAndCommit(() -> assertFails(() -> jdbc.batchUpdate(overflows, factors))));
        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> loseDeadlockAndCommit(() ->
                        assertFails(() -> jdbc.batchUpdate("insert into counter values (1, 0)", "delete from item"))));
    }

    @Test
    void snapshotConflictAfterAnotherFailureOfABatchIsNotHidden() {
        assumeSnapshotIsolation();

        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> failBatchUnderSnapshotIsolation(
                        () -> outside.update("update stock set amount = 1 where id = 2")));

        assertThat(amount()).isZero();
    }

    @Test
    void singleFailureOfABatchIsNotTakenForASnapshotConflict() {
        assumeSnapshotIsolation();

        failBatchUnderSnapshotIsolation(() -> {});

        assertThat(amount()).isOne();
    }

    private static void assumeSnapshotIsolation() {
        assumeFalse(
                SERVER.query("show variables like 'innodb_snapshot_isolation'").isEmpty(),
                "The server has no snapshot isolation");
    }

    private void failBatchUnderSnapshotIsolation(Runnable meanwhile) {
        SERVER.execute(
                "create or replace table stock (id int primary key, amount int check (amount >= 0))",
                "insert into stock values (1, 0), (2, 0), (3, 0)");
        try (HikariDataSource source = new HikariDataSource()) {
            source.setJdbcUrl(url() + "&sessionVariables=innodb_snapshot_isolation=ON");
            JdbcTemplate own = new JdbcTemplate(source);
            withJobs(
                    source,
                    job -> job.accept(() -> {
                        own.queryForList("select * from stock");
                        own.update("update counter set amount = 1");
                        meanwhile.run();
                        assertFails(() -> own.batchUpdate(
                                "update stock set amount = ? where id = ?",
                                List.of(new Object[] {-1, 1}, new Object[] {5, 2}, new Object[] {5, 3})));
                        own.execute("truncate stock");
                    }));
        }
    }

    @Test
    void deadlockOnTheDriversConnectionIsNotHidden() {
        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() ->
                        loseDeadlockAndCommit(() -> assertFails(() -> jdbc.execute((Statement statement) -> statement
                                .unwrap(Statement.class)
                                .getConnection()
                                .createStatement()
                                .execute("delete from item")))))
                .withMessageContaining("its first part");
    }

    @Test
    void deadlockWithinAStreamedResultIsNotHidden() {
        JdbcTemplate streaming = new JdbcTemplate(pool);
        streaming.setFetchSize(url().startsWith("jdbc:mysql") ? Integer.MIN_VALUE : 1);
        String rows = "select repeat('x', 100000) union all (select id from item for update)";

        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> loseDeadlockAndCommit(() -> assertFails(() -> streaming.queryForList(rows))))
                .withMessageContaining("its first part");
    }

    @Override
    void assumeNoSnapshotIsolation() {
        assumeTrue(
                SERVER.query("show global variables where variable_name = 'innodb_snapshot_isolation' and value = 'ON'")
                        .isEmpty(),
                "The server has snapshot isolation");
    }

    @Test
    void failedBatchAndLockTimeoutAreNotTakenForARollback() throws SQLException {
        assumeNoSnapshotIsolation();
        outside.execute("create table if not exists item (id int primary key)");
        try (Connection other = SERVER.connect()) {
            other.setAutoCommit(false);
            other.createStatement().execute("insert into item values (1)");

            job("bill", new AtomicBoolean(), () -> {
                increment();
                assertFails(() -> jdbc.batchUpdate(
                        "insert into counter values (?, 0)", List.of(new Object[] {1}, new Object[] {1})));
                assertFails(() -> jdbc.execute("select * from item for update nowait"));
                jdbc.execute("commit");
            });
        }

        assertThat(amount()).isOne();
    }

    @Test
    void jobCanCastItsConnectionToTheClassesOfThePoolAndTheDriver() {
        Class<?> driver = url().startsWith("jdbc:mysql") ? ConnectionImpl.class : org.mariadb.jdbc.Connection.class;

        job(
                "bill",
                new AtomicBoolean(),
                () -> jdbc.execute((Statement statement) -> {
                    assertThat(statement).isInstanceOf(HikariProxyStatement.class);
                    assertThat(DataSourceUtils.getConnection(pool)).isInstanceOf(HikariProxyConnection.class);
                    return assertThat(statement.getConnection().unwrap(Connection.class))
                            .isInstanceOf(driver);
                }));
    }

    @Test
    void otherPoolsTellAFailedStatementFromADeadlock() throws SQLException {
        var tomcat = new org.apache.tomcat.jdbc.pool.DataSource();
        tomcat.setUrl(url());
        tomcat.setDriverClassName(DriverManager.getDriver(url()).getClass().getName());
        try (BasicDataSource dbcp = new BasicDataSource()) {
            dbcp.setUrl(url());
            for (DataSource source : List.of(tomcat, dbcp, new LazyConnectionDataSourceProxy(dbcp))) {
                JdbcTemplate own = new JdbcTemplate(source);
                withJobs(source, job -> {
                    job.accept(() -> {
                        assertFails(() -> own.update("insert into counter values (?, 0)", 1));
                        own.execute("commit");
                    });
                    outside.update("delete from omnipaxos_fence");
                    assertThatExceptionOfType(ConcurrencyFailureException.class)
                            .isThrownBy(() -> catchDeadlock(own, "do 0", "commit", job))
                            .withMessageContaining("its first part");
                });
            }
        } finally {
            tomcat.close(true);
        }
    }

    @Test
    void failureThatWasNotObservedCountsAsARollback() {
        DataSource lazy = new LazyConnectionDataSourceProxy(new DriverManagerDataSource(url()));

        withJobs(
                lazy,
                job -> assertThatExceptionOfType(ConcurrencyFailureException.class)
                        .isThrownBy(() -> job.accept(() -> {
                            Connection target =
                                    DataSourceUtils.getTargetConnection(DataSourceUtils.getConnection(lazy));
                            JdbcTemplate direct = new JdbcTemplate(new SingleConnectionDataSource(target, true));
                            assertFails(() -> direct.update("insert into counter values (1, 0)"));
                            direct.execute("commit");
                        }))
                        .withMessageContaining("hides whether"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostLockEndsItsStatementBehindALazyProxy(boolean isJoined) {
        DataSource lazy = new LazyConnectionDataSourceProxy(pool);

        Applications.on(lazy, leadership)
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(other -> {
                    Runnable locked = () -> other.getBean(Work.class).exclusive("order", () -> {
                        assertThat(pool.getHikariPoolMXBean().getActiveConnections())
                                .isEqualTo(isJoined ? 1 : 0);
                        new JdbcTemplate(lazy).execute(slowQuery());
                    });
                    TransactionTemplate caller = new TransactionTemplate(other.getBean(JdbcTransactionManager.class));
                    caller.setIsolationLevel(Connection.TRANSACTION_READ_COMMITTED);
                    CompletableFuture<Void> call =
                            elsewhere(isJoined ? () -> caller.executeWithoutResult(status -> locked.run()) : locked);
                    awaitSlowSessions(1);

                    other.getBean(FakeLocks.class).releaseByForce("order");

                    assertEndsOnTheServer(call, RuntimeException.class);
                });
    }

    /** InnoDB does not count this deadlock, and the failed statement has not reached it. */
    @ParameterizedTest
    @ValueSource(strings = {"do 0", "set @a = 1; set @b = 2"})
    void jobThatCatchesADeadlockWithAMigrationDoesNotCommit(String first) {
        outside.execute("create table if not exists migrated (id int primary key)");
        String waiting = "select id from information_schema.processlist where state like '%metadata lock'";

        assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> job("bill", new AtomicBoolean(), () -> {
                    List.of(first.split(";")).forEach(jdbc::execute);
                    increment();
                    jdbc.execute("select * from migrated");
                    CompletableFuture<Void> migration = elsewhere(() -> SERVER.execute("truncate migrated"));
                    eventually().until(() -> !outside.queryForList(waiting).isEmpty());
                    assertThatExceptionOfType(ConcurrencyFailureException.class)
                            .isThrownBy(() -> jdbc.update("insert into migrated values (1)"));
                    migration.join();
                    increment();
                }))
                .withMessageContaining("its first part");

        assertThat(amount()).isZero();
    }

    @Test
    void jobThatContinuesAfterAReconnectDoesNotCommit() {
        try (HikariDataSource reconnecting = new HikariDataSource()) {
            reconnecting.setJdbcUrl(url().replaceFirst("mariadb|mysql", "mariadb:sequential"));
            reconnecting.setMaximumPoolSize(1);
            JdbcTemplate own = new JdbcTemplate(reconnecting);
            Runnable increment = () -> own.update("update counter set amount = amount + 1");
            Runnable body = () -> {
                increment.run();
                outside.execute("kill " + own.queryForObject("select connection_id()", Long.class));
                assertThatExceptionOfType(DataAccessException.class).isThrownBy(increment::run);
                increment.run();
            };

            Applications.on(reconnecting, leadership)
                    .withBean(FakeLocks.class)
                    .withBean(Work.class)
                    .run(other -> assertThatExceptionOfType(DataAccessException.class)
                            .isThrownBy(() -> job(
                                    other.getBean(Fencing.class),
                                    leadership,
                                    tokens.get(),
                                    "bill",
                                    new AtomicBoolean(),
                                    body))
                            .matches(Disruptions::isConnectionFailure));
        }

        assertThat(amount()).isZero();
    }

    /** The driver omits the statements before the first one on a table, so nothing shows that the replay was complete. */
    @Test
    void jobWhoseDriverReplaysItsTransactionIsRefusedWhole() {
        try (HikariDataSource replaying = new HikariDataSource()) {
            replaying.setJdbcUrl(url().replaceFirst("mariadb|mysql", "mariadb:sequential") + "&transactionReplay=true");
            replaying.setMaximumPoolSize(1);
            JdbcTemplate own = new JdbcTemplate(replaying);
            Runnable body = () -> {
                own.update("update counter set amount = amount + 1");
                outside.execute("kill " + own.queryForObject("select connection_id()", Long.class));
                own.update("update counter set amount = amount + 1");
            };

            Applications.on(replaying, leadership)
                    .withBean(FakeLocks.class)
                    .withBean(Work.class)
                    .run(other -> assertThatExceptionOfType(DataAccessException.class)
                            .isThrownBy(() -> job(
                                    other.getBean(Fencing.class),
                                    leadership,
                                    tokens.get(),
                                    "bill",
                                    new AtomicBoolean(),
                                    body))
                            .matches(Disruptions::isConnectionFailure));
        }

        assertThat(amount()).isZero();
    }

    @Test
    void lostLockEndsItsStatementBehindARouter() {
        assumeTrue(url().startsWith("jdbc:mariadb"), "With MySQL's driver, the statement finishes first");
        ThreadLocal<String> tenant = new ThreadLocal<>();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        router.setTargetDataSources(Map.of("oslo", pool));
        router.afterPropertiesSet();

        Applications.on(router, leadership)
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(other -> {
                    CompletableFuture<Void> call = elsewhere(() -> {
                        tenant.set("oslo");
                        other.getBean(Work.class)
                                .exclusive("order", () -> new JdbcTemplate(router).execute(slowQuery()));
                    });
                    awaitSlowSessions(1);

                    other.getBean(FakeLocks.class).releaseByForce("order");

                    assertEndsOnTheServer(call, LockLostException.class);
                });
    }

    private void catchDeadlock(String before, String after) throws SQLException {
        catchDeadlock(jdbc, before, after, body -> job("bill", new AtomicBoolean(), body));
    }

    private void catchDeadlock(JdbcTemplate own, String before, String after, Consumer<Runnable> job)
            throws SQLException {
        Runnable victim = () -> assertThatExceptionOfType(ConcurrencyFailureException.class)
                .isThrownBy(() -> own.update("delete from item"));
        loseDeadlock(own, before, victim, after, job);
    }

    private void loseDeadlockAndCommit(Runnable victim) throws SQLException {
        loseDeadlock(jdbc, "do 0", victim, "commit", body -> job("bill", new AtomicBoolean(), body));
    }

    /** The victim must lock the items. InnoDB rolls back the transaction that has written less. */
    private void loseDeadlock(JdbcTemplate own, String before, Runnable victim, String after, Consumer<Runnable> job)
            throws SQLException {
        outside.execute("create table if not exists item (id int primary key)");
        outside.execute("delete from item");
        try (Connection connection = SERVER.connect()) {
            connection.setAutoCommit(false);
            JdbcTemplate other = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            job.accept(() -> {
                List.of(before.split(";")).forEach(own::execute);
                IntStream.range(0, 20).forEach(id -> other.update("insert into item values (?)", id));
                own.update("update counter set amount = amount + 1");
                CompletableFuture<Void> winner = elsewhere(() -> other.update("update counter set amount = 5"));
                victim.run();
                winner.join();
                other.execute("rollback");
                List.of(after.split(";")).forEach(own::execute);
                own.update("update counter set amount = amount + 1");
            });
        }
    }

    private static void assertFails(Runnable statement) {
        assertThatExceptionOfType(DataAccessException.class).isThrownBy(statement::run);
    }

    private void withJobs(DataSource source, Consumer<Consumer<Runnable>> test) {
        Applications.on(source, leadership)
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(other -> test.accept(body -> job(
                        other.getBean(Fencing.class), leadership, tokens.get(), "bill", new AtomicBoolean(), body)));
    }

    @Test
    void tagEndsWithItsTransaction() {
        work.fenced(() -> assertThat(taggedSessions()).isOne());
        assertThat(taggedSessions()).isZero();

        assertThatExceptionOfType(ArithmeticException.class)
                .isThrownBy(() -> work.fenced(() -> {
                    throw new ArithmeticException();
                }));
        assertThat(taggedSessions()).isZero();
    }

    /** Unlike HikariCP's connections, this proxy unwraps to itself. */
    @Test
    @SuppressWarnings("serial")
    void tagEndsWithACommitThatReturnsAWrappedConnection() {
        DataSource lazy = new LazyConnectionDataSourceProxy(pool);
        JdbcTransactionManager manager = new JdbcTransactionManager(lazy) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                super.doCommit(status);
                JdbcUtils.closeConnection(DataSourceUtils.getConnection(lazy));
            }
        };

        Applications.withoutManager(leadership)
                .withBean(JdbcTransactionManager.class, () -> manager)
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(other -> other.getBean(Work.class).fenced(() -> new JdbcTemplate(lazy).execute("do 0")));

        assertThat(taggedSessions()).isZero();
    }

    @Test
    void tagOfAReadOnlyTransactionEndsWithMySqlsDriver() {
        try (HikariDataSource other = new HikariDataSource()) {
            other.setJdbcUrl(url().replace("jdbc:mariadb", "jdbc:mysql") + "&useLocalSessionState=true");
            other.setMaximumPoolSize(1);
            Applications.on(other, new FakeLeadership().lead(tokens.get()))
                    .withBean(FakeLocks.class)
                    .withBean(Work.class)
                    .run(application -> {
                        application
                                .getBean(Work.class)
                                .readOnly(() -> assertThat(taggedSessions()).isOne());

                        assertThat(taggedSessions()).isZero();
                    });
        }
    }

    private long taggedSessions() {
        return outside.queryForObject(
                "select count(*) from omnipaxos_fence, information_schema.processlist"
                        + " where is_used_lock(concat('omnipaxos:', lower(hex(incarnation)), ':', id))",
                Long.class);
    }
}
