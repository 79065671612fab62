package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariProxyConnection;
import io.omnipaxos.fixtures.PgBouncer;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LockLostException;
import java.sql.Connection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** PgBouncer in transaction mode, with one server connection. */
@Tag("long")
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
class PgBouncerFencingTests {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    private static final String SLEEPING = "select pid from pg_stat_activity where wait_event = 'PgSleep'";

    private final HikariDataSource pool = new HikariDataSource();

    @Test
    void sideConnectionWithoutAServerConnectionFailsWithAdvice() {
        run(context -> assertThatThrownBy(() -> new TransactionTemplate(
                                context.getBean(PlatformTransactionManager.class))
                        .executeWithoutResult(status -> {
                            new JdbcTemplate(pool).execute("select 1");
                            context.getBean(Work.class).exclusive("order", () -> {});
                        }))
                .hasMessageContainingAll("PgBouncer", "allow more server connections"));
    }

    @Test
    void lostLockEndsItsStatementAndSparesTheNextClient() {
        run(context -> {
            Work work = context.getBean(Work.class);
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            CompletableFuture<Void> call = FencedTransactionContract.elsewhere(
                    () -> work.exclusive("order", () -> jdbc.execute("select pg_sleep(600)")));
            ServerTransactionContract.eventually()
                    .until(() -> !SERVER.query(SLEEPING).isEmpty());
            CompletableFuture<Void> next =
                    FencedTransactionContract.elsewhere(() -> jdbc.execute("select pg_sleep(1)"));

            context.getBean(FakeLocks.class).releaseByForce("order");

            next.join();
            assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
            assertThat(SERVER.query(SLEEPING)).isEmpty();
        });
    }

    @Test
    void nameOfAJobIsLocalToItsTransaction() {
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        String show = "show application_name";
        Runnable isUnnamed =
                () -> assertThat(jdbc.queryForObject(show, String.class)).doesNotContain("omnipaxos:");

        run(context -> {
            ServerTransactionContract.job(
                    context.getBean(Fencing.class),
                    context.getBean(FakeLeadership.class),
                    1,
                    "bill",
                    new AtomicBoolean(),
                    () -> {
                        jdbc.execute("set transaction isolation level serializable");
                        assertThat(jdbc.queryForObject(show, String.class)).contains("omnipaxos:");
                        jdbc.execute("rollback");
                        FencedTransactionContract.elsewhere(isUnnamed).join();
                        isUnnamed.run();
                    });
            isUnnamed.run();
        });
    }

    @Test
    void jobCanSetTheIsolationOfItsConnection() {
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        run(context -> {
            ServerTransactionContract.job(
                    context.getBean(Fencing.class),
                    context.getBean(FakeLeadership.class),
                    1,
                    "settle",
                    new AtomicBoolean(),
                    () -> {
                        ServerTransactionContract.setSerializable(jdbc);
                        assertThat(jdbc.queryForObject("show transaction_isolation", String.class))
                                .isEqualTo("serializable");
                        assertThat(jdbc.queryForObject("show application_name", String.class))
                                .contains("omnipaxos:");
                    });
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
        });
    }

    @Test
    void jobCanCastItsConnectionToTheClassesOfThePoolAndTheDriver() {
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        run(context -> ServerTransactionContract.job(
                context.getBean(Fencing.class),
                context.getBean(FakeLeadership.class),
                1,
                "import",
                new AtomicBoolean(),
                () -> jdbc.execute((Connection unused) -> {
                    var pooled = (HikariProxyConnection) DataSourceUtils.getConnection(pool);
                    Connection driver = pooled.unwrap(Connection.class);
                    // By name, because the compiler lacks the annotations of that class.
                    assertThat(driver).isInstanceOf(Pools.load("org.postgresql.jdbc.PgConnection"));
                    ReflectionTestUtils.invokeMethod(driver, "getCopyAPI");
                    String name = ReflectionTestUtils.invokeMethod(driver, "getParameterStatus", "application_name");
                    return assertThat(name).contains("omnipaxos:");
                })));
    }

    private void run(ContextConsumer<AssertableApplicationContext> test) {
        try (PgBouncer bouncer = new PgBouncer(SERVER, "default_pool_size = 1");
                pool) {
            assumeTrue(bouncer.isInstalled());
            bouncer.create();
            pool.setJdbcUrl(bouncer.url(bouncer.administrator()) + "&prepareThreshold=0");
            pool.setMaximumPoolSize(2);
            Applications.on(pool, new FakeLeadership().lead(1))
                    .withPropertyValues("omnipaxos.fencing.initialize-schema=always")
                    .withBean(FakeLocks.class)
                    .withBean(Work.class)
                    .run(test);
        }
    }
}
