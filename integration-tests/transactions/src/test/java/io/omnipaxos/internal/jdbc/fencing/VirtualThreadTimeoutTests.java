package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.PgBouncer;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** A job times out while it waits for a row. That closes the socket of its virtual thread, which the server does not notice. */
@Tag("long")
class VirtualThreadTimeoutTests {

    @RegisterExtension
    static final PostgresServer POSTGRES = new PostgresServer("max_connections=40");

    @RegisterExtension
    static final MariaDbServer MARIADB = new MariaDbServer("--max-connections=40", "--innodb-lock-wait-timeout=3600");

    @Test
    void fencedRunsLeaveNothingOnPostgres() throws SQLException {
        assertLeavesNothing(POSTGRES, Fenced.class, 200, pool -> pool);
    }

    @Test
    void fencedRunsLeaveNothingOnMariaDb() throws SQLException {
        assertLeavesNothing(MARIADB, Fenced.class, 200, pool -> pool);
    }

    @Test
    void fencedRunsLeaveNothingBehindALazyProxy() throws SQLException {
        assertLeavesNothing(POSTGRES, Fenced.class, 5, LazyConnectionDataSourceProxy::new);
        assertLeavesNothing(MARIADB, Fenced.class, 5, LazyConnectionDataSourceProxy::new);
    }

    @Test
    void fencedRunsLeaveNothingBehindPgBouncer() throws SQLException {
        try (PgBouncer pooler = new PgBouncer(POSTGRES)) {
            assumeTrue(pooler.isInstalled(), "PgBouncer is not installed");
            pooler.create();

            assertLeavesNothing(pooler, Fenced.class, 5, pool -> pool);
        }
    }

    @Test
    void defaultTransactionsLeaveNothingOnPostgres() throws SQLException {
        assertLeavesNothing(POSTGRES, Bare.class, 5, pool -> pool);
    }

    @Test
    void defaultTransactionsLeaveNothingOnMariaDb() throws SQLException {
        assertLeavesNothing(MARIADB, Bare.class, 5, pool -> pool);
    }

    @Test
    void statementsWithoutATransactionLeaveNoSessionWaiting() throws SQLException {
        timeOut(MARIADB, WithoutTransaction.class, 5, pool -> pool, () -> await().until(() -> waiting(MARIADB) == 0));
    }

    @Test
    void interruptedCommitUnderALockIsEndedOnTheServer() {
        POSTGRES.execute(
                "create table booking (id int)",
                "create function stall() returns trigger language plpgsql as 'begin perform pg_sleep(600); return null; end'",
                "create constraint trigger slow_commit after insert on booking initially deferred for each row execute function stall()");
        DataSource source = new DriverManagerDataSource(POSTGRES.url(POSTGRES.administrator()));

        Applications.on(source, new FakeLeadership())
                .withBean(FakeLocks.class)
                .withBean(Orders.class)
                .run(context -> {
                    Future<?> call = new VirtualThreadTaskExecutor()
                            .submit(() -> context.getBean(Orders.class).book(new JdbcTemplate(source)));
                    await().until(() -> !POSTGRES.query("select pid from pg_stat_activity where wait_event = 'PgSleep'")
                            .isEmpty());

                    call.cancel(true);

                    await().until(() -> POSTGRES.query("select pid from pg_stat_activity where wait_event = 'PgSleep'")
                            .isEmpty());
                });
    }

    private static void assertLeavesNothing(
            DatabaseServer server, Class<?> job, int runs, UnaryOperator<DataSource> proxy) throws SQLException {
        timeOut(server, job, runs, proxy, () -> {
            await().atMost(Duration.ofSeconds(20)).ignoreExceptions().untilAsserted(() -> {
                assertThat(waiting(server)).isZero();
                assertThat(server.query("select amount from account where id = 1 for update nowait"))
                        .containsExactly("0");
            });
        });
    }

    private static int waiting(DatabaseServer server) {
        return server.query(
                        server instanceof MariaDbServer
                                ? "select id from information_schema.processlist where info like 'update account%'"
                                : "select pid from pg_stat_activity where wait_event_type = 'Lock'")
                .size();
    }

    /** Runs the check while the application is still running, and the row is still locked. */
    private static void timeOut(
            DatabaseServer server, Class<?> job, int runs, UnaryOperator<DataSource> proxy, Runnable check)
            throws SQLException {
        server.execute(
                "drop table if exists account, omnipaxos_fence",
                "create table account (id int primary key, amount int)",
                "insert into account values (1, 0), (2, 0)");
        try (HikariDataSource pool = new HikariDataSource();
                Connection holder = server.connect()) {
            holder.setAutoCommit(false);
            holder.createStatement().execute("select * from account where id = 2 for update");
            pool.setJdbcUrl(
                    server.url(server.administrator()) + (server instanceof PgBouncer ? "&prepareThreshold=0" : ""));
            pool.setMaximumPoolSize(5);
            DataSource source = proxy.apply(pool);
            AtomicInteger remaining = new AtomicInteger(runs);
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            OmniPaxosAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
                    .withUserConfiguration(Applications.Transactions.class, Scheduling.class, job)
                    .withBean(DataSource.class, () -> source)
                    .withBean(AtomicInteger.class, () -> remaining)
                    .withUserConfiguration(Jdbc.class, Booking.class)
                    .withPropertyValues(
                            "spring.threads.virtual.enabled=true",
                            "omnipaxos.storage.type=memory",
                            "omnipaxos.fencing.initialize-schema=always")
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        await().atMost(Duration.ofMinutes(3))
                                .failFast("Sessions accumulate", () -> waiting(server) > 15)
                                .pollInterval(Duration.ofSeconds(1))
                                .until(() -> remaining.get() == 0);
                        check.run();
                    });
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Jdbc {

        @Bean
        JdbcTemplate jdbc(DataSource source) {
            return new JdbcTemplate(source);
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }
    }

    record Booking(JdbcTemplate jdbc, AtomicInteger remaining) {

        void book() {
            if (remaining.get() > 0) {
                try {
                    jdbc.update("update account set amount = 1 where id = 1");
                    jdbc.update("update account set amount = 1 where id = 2");
                } finally {
                    remaining.decrementAndGet();
                }
            }
        }
    }

    static class Fenced {

        private final Booking booking;

        Fenced(Booking booking) {
            this.booking = booking;
        }

        @LeaderOnly(job = "book", fenced = true, timeout = "200ms")
        @Scheduled(fixedDelay = 20)
        @Transactional
        void book() {
            booking.book();
        }
    }

    static class Bare {

        private final Booking booking;

        Bare(Booking booking) {
            this.booking = booking;
        }

        @LeaderOnly(job = "book", timeout = "200ms")
        @Scheduled(fixedDelay = 20)
        @Transactional
        void book() {
            booking.book();
        }
    }

    static class WithoutTransaction {

        private final Booking booking;

        WithoutTransaction(Booking booking) {
            this.booking = booking;
        }

        @LeaderOnly(job = "book", fenced = true, timeout = "200ms")
        @Scheduled(fixedDelay = 20)
        void book() {
            booking.book();
        }
    }

    static class Orders {

        @Exclusive
        @Transactional
        void book(JdbcTemplate jdbc) {
            jdbc.update("insert into booking values (1)");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}
}
