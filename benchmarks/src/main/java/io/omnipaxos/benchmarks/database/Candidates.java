package io.omnipaxos.benchmarks.database;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/** Starts candidates of both libraries, with a lease of five seconds and otherwise their defaults. */
final class Candidates {

    /** The feature level of the cluster. */
    static final int LEVEL = Integer.getInteger("level", Services.TICKETS_LEVEL);

    private Candidates() {}

    /** Starts a process that uses the database. */
    static ChildProcess launch(Class<?> main, String url) {
        return JavaCommand.of(main)
                .withoutOptions()
                .options("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dlevel=" + LEVEL)
                .arguments(url)
                .startPiped(ProcessBuilder.Redirect.INHERIT);
    }

    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        pool.setMaximumPoolSize(40);
        return pool;
    }

    static ConfigurableApplicationContext omniPaxos(DataSource dataSource) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "benchmark",
                        Map.of(
                                "omnipaxos.mode",
                                "database",
                                "omnipaxos.feature-level",
                                LEVEL,
                                "omnipaxos.cluster-id",
                                "benchmark",
                                "omnipaxos.database.initialize-schema",
                                "always")));
        context.getBeanFactory().registerSingleton("dataSource", dataSource);
        context.register(OmniPaxosAutoConfiguration.class);
        context.refresh();
        return context;
    }

    static ConfigurableApplicationContext springIntegration(DataSource dataSource) {
        GenericApplicationContext context = withLockRepository(dataSource);
        context.registerBean(
                LockRegistryLeaderInitiator.class,
                () -> new LockRegistryLeaderInitiator(
                        new JdbcLockRegistry(context.getBean(DefaultLockRepository.class), Duration.ofSeconds(5))));
        context.refresh();
        return context;
    }

    static ConfigurableApplicationContext lockRepository(DataSource dataSource) {
        GenericApplicationContext context = withLockRepository(dataSource);
        context.refresh();
        return context;
    }

    private static GenericApplicationContext withLockRepository(DataSource dataSource) {
        GenericApplicationContext context = new GenericApplicationContext();
        context.registerBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(dataSource));
        context.registerBean(DefaultLockRepository.class, () -> new DefaultLockRepository(dataSource));
        return context;
    }
}
