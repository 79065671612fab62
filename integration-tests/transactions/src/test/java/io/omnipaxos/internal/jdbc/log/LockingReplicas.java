package io.omnipaxos.internal.jdbc.log;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Applications with a fenced method, which share tables of their own in one database. */
final class LockingReplicas implements AutoCloseable {

    final String prefix = "t" + UUID.randomUUID().toString().substring(0, 8) + "_";
    final JdbcTemplate outside;

    private final String url;
    private final List<Replica> started = new ArrayList<>();

    LockingReplicas(String url) {
        this.url = url;
        this.outside = new JdbcTemplate(new DriverManagerDataSource(url));
        outside.execute("CREATE TABLE " + prefix + "counter (amount INTEGER)");
        outside.execute("INSERT INTO " + prefix + "counter VALUES (0)");
    }

    Replica start(String... properties) {
        return start(new HikariDataSource(), properties);
    }

    Replica start(HikariDataSource pool, String... properties) {
        return start(pool, UnaryOperator.identity(), properties);
    }

    Replica start(HikariDataSource pool, UnaryOperator<DataSource> proxy, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "omnipaxos.mode=database",
                        "omnipaxos.database.initialize-schema=always",
                        "omnipaxos.database.table-prefix=" + prefix,
                        "omnipaxos.fencing.initialize-schema=always",
                        "omnipaxos.fencing.table-name=" + prefix + "fence",
                        "omnipaxos.locks.max-key-length=4096",
                        "url=" + url)
                .and(properties)
                .applyTo(context);
        pool.setJdbcUrl(context.getEnvironment().getProperty("url"));
        pool.setMaximumPoolSize(4);
        pool.setMinimumIdle(1);
        context.registerBean(DataSource.class, () -> proxy.apply(pool));
        context.register(Application.class, OmniPaxosAutoConfiguration.class);
        context.refresh();
        Replica replica = new Replica(context, prefix);
        started.add(replica);
        return replica;
    }

    long count(String tableAndCondition) {
        return outside.queryForObject("SELECT COUNT(*) FROM " + prefix + tableAndCondition, Long.class);
    }

    int amount() {
        return outside.queryForObject("SELECT amount FROM " + prefix + "counter", Integer.class);
    }

    @Override
    public void close() {
        started.forEach(replica -> replica.context().close());
    }

    record Replica(ConfigurableApplicationContext context, String prefix) {

        FencedLocks locks() {
            return context.getBean(FencedLocks.class);
        }

        Coordinator coordinator() {
            return context.getBean(Coordinator.class);
        }

        RestartableNode node() {
            return context.getBean(RestartableNode.class);
        }

        JdbcTemplate jdbc() {
            return new JdbcTemplate(context.getBean(DataSource.class));
        }

        Optional<FencedLock> tryLock(String key) {
            return locks().acquire(key, Duration.ZERO).join();
        }

        FencedLock lock(String key) {
            return locks().acquire(key, Duration.ofSeconds(30)).join().orElseThrow();
        }

        void fenced(String key, Runnable work) {
            context.getBean(Guarded.class).run(key, work);
        }

        /** Loses updates unless its callers take turns. */
        void increment() {
            int amount = jdbc().queryForObject("SELECT amount FROM " + prefix + "counter", Integer.class);
            jdbc().update("UPDATE " + prefix + "counter SET amount = ?", amount + 1);
        }
    }

    static class Guarded {

        @Exclusive(key = "#key", waitFor = "30s", fenced = true)
        @Transactional
        public void run(String key, Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        Guarded guarded() {
            return new Guarded();
        }
    }
}
