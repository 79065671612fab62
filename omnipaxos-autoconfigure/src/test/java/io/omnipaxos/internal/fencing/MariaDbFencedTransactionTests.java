package io.omnipaxos.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LockLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.DefaultTransactionStatus;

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

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void deadlockThatACommitHidesIsLogged(CapturedOutput output) throws SQLException {
        catchDeadlock("drop table if exists absent", "do 0");

        assertThat(output).contains("The job bill has caught");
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

    @Test
    void jobWhoseDriverReplaysItsTransactionCommits() {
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
                    .run(other -> job(
                            other.getBean(Fencing.class), leadership, tokens.get(), "bill", new AtomicBoolean(), body));
        }

        assertThat(amount()).isEqualTo(2);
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

    /** InnoDB rolls back the transaction that has written less. */
    private void catchDeadlock(JdbcTemplate own, String before, String after, Consumer<Runnable> job)
            throws SQLException {
        outside.execute("create table if not exists item (id int primary key)");
        try (Connection connection = SERVER.connect()) {
            connection.setAutoCommit(false);
            JdbcTemplate other = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            IntStream.range(0, 20).forEach(id -> other.update("insert into item values (?)", id));
            job.accept(() -> {
                List.of(before.split(";")).forEach(own::execute);
                own.update("update counter set amount = amount + 1");
                CompletableFuture<Void> winner = elsewhere(() -> other.update("update counter set amount = 5"));
                assertThatExceptionOfType(ConcurrencyFailureException.class)
                        .isThrownBy(() -> own.update("delete from item"));
                winner.join();
                other.execute("rollback");
                own.execute(after);
                own.update("update counter set amount = amount + 1");
            });
        }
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
