package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.spring.FakeLeadership;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Work that needs one pooled connection per thread unfenced needs no more when it is fenced. */
class PoolDemandTests {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=60000";
    private final SingleConnectionDataSource observer = new SingleConnectionDataSource(url, true);
    private final JdbcTemplate outside = new JdbcTemplate(observer);
    private final HikariDataSource pool = pool(url);
    private Work work;
    private TransactionTemplate transaction;

    @AfterEach
    void close() {
        pool.close();
        observer.destroy();
    }

    @Test
    void nestedMethodsJoinATransaction() {
        run(pool, () -> inTransaction(() -> work.fenced(() -> work.exclusive("a", () -> assertRows(2)))));
    }

    @Test
    void callbackAfterTheCommitRaises() {
        run(pool, () -> {
            inTransaction(
                    () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            work.withoutTransaction(() -> {});
                        }
                    }));
            assertRows(1);
        });
    }

    /** As an open entity manager does. */
    @Test
    void threadKeepsItsConnectionBetweenTransactions() {
        run(pool, () -> {
            try (Connection kept = pool.getConnection()) {
                TransactionSynchronizationManager.bindResource(pool, new ConnectionHolder(kept));
                work.exclusive("a", () -> assertRows(1));
                assertRows(0);
            } finally {
                TransactionSynchronizationManager.unbindResource(pool);
            }
        });
    }

    @Test
    void rowIsRaisedInTheSchemaThatAProxySelects() {
        outside.execute("create schema \"Tenant\"");
        DataSource tenant = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setSchema("Tenant");
                return connection;
            }
        };

        run(tenant, () -> inTransaction(() -> work.fenced(() -> {})));

        assertThat(count("\"Tenant\".omnipaxos_fence")).isOne();
    }

    @Test
    void rowIsRaisedInTheDatabaseThatARouterSelects() {
        try (HikariDataSource other = pool(url.replace("mem:", "mem:other"))) {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return "tenant";
                }
            };
            router.setDefaultTargetDataSource(other);
            router.setTargetDataSources(Map.of("tenant", pool));
            router.afterPropertiesSet();

            run(router, () -> inTransaction(() -> work.exclusive("a", () -> assertRows(1))));
        }
    }

    @Test
    void sideConnectionIsReplacedAfterAFailureAndClosedWithTheContext() {
        run(pool, () -> {
            inTransaction(() -> work.exclusive("a", () -> {}));
            assertThat(count("information_schema.sessions")).isEqualTo(3);
            outside.execute("call abort_session(select max(session_id) from information_schema.sessions)");
            inTransaction(() -> work.exclusive("a", () -> assertRows(1)));
        });

        assertThat(count("information_schema.sessions")).isEqualTo(2);
    }

    @Test
    void blockedRaisesDoNotStarveOtherKeys() {
        int blocked = 4;
        pool.setMaximumPoolSize(blocked + 1);
        pool.setConnectionTimeout(10_000);
        run(pool, () -> {
            work.fenced(() -> {});
            outside.update("update omnipaxos_fence set token = 0");
            List<CompletableFuture<Void>> calls;
            try (Connection paused = DriverManager.getConnection(url)) {
                paused.setAutoCommit(false);
                paused.createStatement().execute("select * from omnipaxos_fence for update");
                calls = IntStream.range(0, blocked)
                        .mapToObj(i -> CompletableFuture.runAsync(
                                () -> inTransaction(() -> work.fenced(() -> {})), task -> new Thread(task).start()))
                        .toList();
                await().until(() -> count("information_schema.sessions where blocker_id is not null") == blocked);

                inTransaction(() -> work.exclusive("a", () -> assertRows(2)));

                assertThat(calls).noneMatch(CompletableFuture::isDone);
            }
            calls.forEach(CompletableFuture::join);
        });
    }

    @Test
    void timeoutOfAnUnknownPoolNamesTheCauseAndTheFix() {
        DataSource unknown = new AbstractDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return pool.getConnection();
            }

            @Override
            public Connection getConnection(String user, String password) {
                throw new UnsupportedOperationException();
            }
        };

        run(
                unknown,
                () -> assertThatThrownBy(() -> inTransaction(() -> work.fenced(() -> {})))
                        .hasMessageContainingAll("needs a second connection from the pool", "make the pool larger"));
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        pool.setConnectionTimeout(1000);
        return pool;
    }

    private void run(DataSource dataSource, Executable test) {
        outside.execute("select 1");
        FakeLeadership leadership = new FakeLeadership();
        leadership.lead(1);
        Applications.on(dataSource, leadership)
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(context -> {
                    work = context.getBean(Work.class);
                    transaction = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                    test.execute();
                });
    }

    private void inTransaction(Runnable body) {
        transaction.executeWithoutResult(status -> body.run());
    }

    private void assertRows(int expected) {
        assertThat(count("omnipaxos_fence")).isEqualTo(expected);
    }

    private int count(String from) {
        return outside.queryForObject("select count(*) from " + from, Integer.class);
    }
}
