package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.spring.StaleTokenException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.DefaultTransactionStatus;

@Tag("long")
@Tag("gate")
class PostgresFencedTransactionTests extends ServerTransactionContract {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    @Override
    String slowQuery() {
        return "select pg_sleep(600)";
    }

    @Override
    String slowSessions() {
        return "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";
    }

    @Override
    String isolationQuery() {
        return "show transaction_isolation";
    }

    @Test
    void transactionOfAJobBeginsWithItsFirstStatement() {
        String open = "select pid from pg_stat_activity where state = 'idle in transaction'";

        job("bill", new AtomicBoolean(), () -> {
            assertThat(outside.queryForList(open)).isEmpty();
            increment();
            assertThat(outside.queryForList(open)).hasSize(1);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select 1 / 0",
                "create temp table t (id int unique initially deferred); insert into t values (1), (1)"
            })
    void nameOfARunEndsWithAFailedStatementOrCommit(String sql) {
        assertThatExceptionOfType(DataAccessException.class)
                .isThrownBy(() -> job("bill", new AtomicBoolean(), () -> jdbc.execute(sql)));

        assertThat(outside.queryForList("select application_name from pg_stat_activity", String.class))
                .noneMatch(name -> name.contains("omnipaxos:"));
    }

    @Test
    void sessionWithAnIdleTimeoutIsNotNamed() {
        runJobs(
                new JdbcTransactionManager(
                        new DriverManagerDataSource(url() + "&options=-c%20idle_in_transaction_session_timeout=60000")),
                List.of(own -> assertThat(name(own)).doesNotContain("omnipaxos:")));
    }

    @Test
    @SuppressWarnings("serial")
    void managerThatReturnsItsConnectionEarlyGetsLocalNames() {
        JdbcTransactionManager manager = new JdbcTransactionManager(pool) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                super.doCommit(status);
                JdbcUtils.closeConnection(DataSourceUtils.getConnection(pool));
            }
        };

        runJobs(manager, List.of(ServerTransactionContract::setSerializable, own -> {
            assertThat(name(own)).contains("omnipaxos:");
            own.execute("rollback");
            assertThat(name(own)).doesNotContain("omnipaxos:");
        }));
    }

    /** Unlike HikariCP's connections, this proxy unwraps to itself. */
    @Test
    @SuppressWarnings("serial")
    void nameEndsWithARollbackThatReturnsAWrappedConnection() {
        DataSource lazy = new LazyConnectionDataSourceProxy(pool);
        JdbcTransactionManager manager = new JdbcTransactionManager(lazy) {
            @Override
            protected void doRollback(DefaultTransactionStatus status) {
                super.doRollback(status);
                JdbcUtils.closeConnection(DataSourceUtils.getConnection(lazy));
            }
        };

        assertThatExceptionOfType(DataAccessException.class)
                .isThrownBy(() -> runJobs(manager, List.of(own -> own.execute("select 1 / 0"))));

        assertThat(outside.queryForList("select application_name from pg_stat_activity", String.class))
                .noneMatch(name -> name.contains("omnipaxos:"));
    }

    private void runJobs(JdbcTransactionManager manager, List<Consumer<JdbcTemplate>> jobs) {
        JdbcTemplate own = new JdbcTemplate(manager.getDataSource());
        Applications.withoutManager(leadership)
                .withBean(JdbcTransactionManager.class, () -> manager)
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(other -> jobs.forEach(body -> job(
                        other.getBean(Fencing.class),
                        leadership,
                        tokens.get(),
                        "job" + jobs.indexOf(body),
                        new AtomicBoolean(),
                        () -> body.accept(own))));
    }

    private static String name(JdbcTemplate session) {
        return session.queryForObject("show application_name", String.class);
    }

    /** An analyzed table of this size is scanned. Both jobs have also verified their marks before either commits. */
    @Test
    void serializableJobsWithoutCommonDataBothCommit() {
        job("earlier", new AtomicBoolean(), () -> {});
        outside.execute("analyze omnipaxos_fence");
        Runnable serializable = () -> jdbc.execute("set transaction isolation level serializable");

        job("outer", new AtomicBoolean(), () -> {
            serializable.run();
            afterVerification.set(() -> elsewhere(() -> job("inner", new AtomicBoolean(), serializable))
                    .join());
        });

        assertThat(outside.queryForObject("select count(*) from omnipaxos_fence where scheduled_time > 0", Long.class))
                .isEqualTo(3);
    }

    @Test
    void nameOfARunEndsWithItsTransaction() {
        String show = "show application_name";
        String own = jdbc.queryForObject(show, String.class);

        job(
                "bill",
                new AtomicBoolean(),
                () -> assertThat(jdbc.queryForObject(show, String.class)).startsWith(own + " omnipaxos:"));

        assertThat(outside.queryForList("select application_name from pg_stat_activity", String.class))
                .noneMatch(name -> name.contains("omnipaxos:"));
    }

    @Test
    void serializableJobSurvivesARewriteOfTheTable() {
        job("earlier", new AtomicBoolean(), () -> {});

        job("bill", new AtomicBoolean(), () -> {
            outside.update("delete from omnipaxos_fence where resource_name like '%earlier%'");
            outside.execute("vacuum full omnipaxos_fence");
            jdbc.execute("set transaction isolation level serializable");
            increment();
        });

        assertThat(amount()).isOne();
    }

    @Test
    void serializableJobOfAFormerHolderIsRefused() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> job("bill", new AtomicBoolean(), () -> {
                    jdbc.execute("set transaction isolation level serializable");
                    // So that the successor cannot end this session.
                    jdbc.execute("set local application_name = 'other'");
                    elect();
                    elsewhere(() -> job("bill", new AtomicBoolean(), () -> {})).join();
                    increment();
                }));

        assertThat(amount()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 10s", "1h, 10s", "5s, 5s"})
    void idleTimeoutIsOnlyLoweredAndOnlyForTheCommit(String own, String forCommit) {
        String show = "show idle_in_transaction_session_timeout";
        afterVerification.set(
                () -> assertThat(jdbc.queryForObject(show, String.class)).isEqualTo(forCommit));

        work.fenced(() -> {
            assertThat(jdbc.queryForObject(show, String.class)).isEqualTo("0");
            jdbc.execute("set local idle_in_transaction_session_timeout = '" + own + "'");
        });
    }
}
