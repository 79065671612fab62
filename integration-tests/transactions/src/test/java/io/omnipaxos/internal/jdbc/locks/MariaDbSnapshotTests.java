package io.omnipaxos.internal.jdbc.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import java.time.Duration;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Locks inside transactions with the server's default isolation, repeatable read. */
@Tag("long")
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "omnipaxos.storage.type=memory",
            "omnipaxos.single-node=true",
            "omnipaxos.session.duration=1m",
            "omnipaxos.fencing.initialize-schema=always"
        })
@DirtiesContext
class MariaDbSnapshotTests {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    private static final String KEY = "stock";

    @Autowired
    Stock stock;

    @Autowired
    FencedLocks locks;

    @Autowired
    JdbcTransactionManager manager;

    @Autowired
    HikariDataSource pool;

    private JdbcTemplate jdbc;

    @BeforeAll
    static void createTable() {
        SERVER.execute("create table stock (n int)", "insert into stock values (0)");
    }

    @BeforeEach
    void reset() {
        jdbc = new JdbcTemplate(pool);
        SERVER.execute("update stock set n = 0");
    }

    @AfterEach
    void noLockIsLeft() {
        locks.tryLock(KEY).orElseThrow().close();
    }

    @Test
    void everyKindOfRequestIsRefusedAfterARead() {
        Stream.<Runnable>of(
                        () -> stock.locked(this::increment),
                        () -> locks.tryLock(KEY),
                        () -> locks.acquire(KEY, Duration.ZERO).join(),
                        () -> new OmniPaxosLockRegistry(locks, "").obtain(KEY).lock())
                .forEach(request -> assertRefused(() -> inTransaction(() -> {
                    read();
                    request.run();
                })));

        assertThat(read()).isZero();
    }

    @Test
    void locksBeforeTheFirstStatementSeeThePreviousHolder() {
        inTransaction(() -> stock.locked(() -> {
            SERVER.execute("update stock set n = 5");
            stock.otherKey(this::increment);
        }));
        stock.locked(() -> stock.otherKey(this::increment));
        stock.fenced(() -> stock.otherKey(this::increment));

        assertThat(read()).isEqualTo(8);
    }

    @Test
    void theSameKeyCanBeLockedAgain() {
        inTransaction(() -> {
            stock.locked(this::increment);
            stock.locked(() -> {
                increment();
                stock.locked(this::increment);
            });
        });

        assertThat(read()).isEqualTo(3);
    }

    @Test
    void aMethodWithANewTransactionRunsButItsCallerStaysRefused() {
        inTransaction(() -> {
            read();
            SERVER.execute("update stock set n = 5");
            stock.separately(this::increment);
            assertRefused(() -> locks.tryLock(KEY));
        });

        assertThat(read()).isEqualTo(6);
    }

    @Test
    void readCommittedSeesThePreviousHolder() {
        TransactionTemplate readCommitted = new TransactionTemplate(manager);
        readCommitted.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);

        readCommitted.executeWithoutResult(status -> {
            read();
            SERVER.execute("update stock set n = 5");
            stock.locked(this::increment);
        });

        assertThat(read()).isEqualTo(6);
    }

    @Test
    void theCheckKeepsTheIsolationThatTheApplicationHasSet() {
        inTransaction(() -> {
            jdbc.execute("set transaction isolation level read committed");
            locks.tryLock(KEY).orElseThrow().close();
            read();
            SERVER.execute("update stock set n = 5");

            assertThat(read()).isEqualTo(5);
        });
    }

    @Test
    void theCheckTakesNoConnection() {
        try (HikariDataSource unused = new HikariDataSource()) {
            LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(unused);
            lazy.setDefaultAutoCommit(true);
            lazy.setDefaultTransactionIsolation(TransactionDefinition.ISOLATION_REPEATABLE_READ);

            new TransactionTemplate(new JdbcTransactionManager(lazy))
                    .executeWithoutResult(
                            status -> locks.tryLock(KEY).orElseThrow().close());

            assertThat(unused.isRunning()).isFalse();
        }
    }

    @Test
    void runOnceWorkIsNotRefused() {
        inTransaction(() -> {
            read();
            stock.once(this::increment);
        });

        assertThat(read()).isOne();
    }

    @Test
    @Transactional
    void aTransactionalTestIsNotRefused() {
        increment();

        stock.locked(this::increment);

        assertThat(read()).isEqualTo(2);
    }

    private static void assertRefused(ThrowingCallable request) {
        assertThatIllegalStateException()
                .isThrownBy(request)
                .withMessageContainingAll("Lock 'stock' is refused", "isolation = READ_COMMITTED");
    }

    private void inTransaction(Runnable work) {
        new TransactionTemplate(manager).executeWithoutResult(status -> work.run());
    }

    private int read() {
        return jdbc.queryForObject("select n from stock", Integer.class);
    }

    private void increment() {
        jdbc.update("update stock set n = ?", read() + 1);
    }

    static class Stock {

        @Exclusive(key = "'stock'")
        @Transactional
        public void locked(Runnable work) {
            work.run();
        }

        @Exclusive(key = "'stock'", fenced = true)
        @Transactional
        public void fenced(Runnable work) {
            work.run();
        }

        @Exclusive(key = "'stock'")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void separately(Runnable work) {
            work.run();
        }

        @Exclusive(key = "'other'")
        @Transactional
        public void otherKey(Runnable work) {
            work.run();
        }

        @RunOnce(value = "once", waitFor = "1m")
        public void once(Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @EnableTransactionManagement(proxyTargetClass = true)
    @Import(Stock.class)
    static class Application {

        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(SERVER.url(SERVER.administrator()));
            return pool;
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }
    }
}
