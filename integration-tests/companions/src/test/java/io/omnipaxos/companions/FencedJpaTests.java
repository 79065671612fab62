package io.omnipaxos.companions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostUpdate;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Fenced transactions with Hibernate and Spring Data, on a table that Flyway creates although all beans are lazy. */
@Tag("long")
class FencedJpaTests {

    @TempDir
    Path migrations;

    @Test
    void onH2() throws IOException {
        check("h2", "jdbc:h2:mem:fenced-jpa");
    }

    @Test
    void onPostgres() throws IOException {
        check("postgresql", new PostgresServer());
    }

    @Test
    void onMariaDb() throws IOException {
        check("mysql", new MariaDbServer());
    }

    private void check(String platform, DatabaseServer server) throws IOException {
        try (server) {
            assumeTrue(server.isInstalled(), "The server is not installed");
            server.create();
            check(platform, server.url(server.administrator()));
        }
    }

    private void check(String platform, String url) throws IOException {
        try (InputStream script =
                getClass().getResourceAsStream("/io/omnipaxos/spring/jdbc/schema-" + platform + ".sql")) {
            Files.write(migrations.resolve("V1__fence.sql"), script.readAllBytes());
        }
        Files.writeString(
                migrations.resolve("V2__account.sql"),
                "create table account (id bigint primary key, balance bigint not null); insert into account values (1, 0);");
        new ApplicationContextRunner()
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        FlywayAutoConfiguration.class,
                        HibernateJpaAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        OmniPaxosAutoConfiguration.class))
                .withUserConfiguration(Repositories.class, Bank.class)
                .withPropertyValues(
                        "spring.datasource.url=" + url,
                        "spring.datasource.hikari.maximum-pool-size=3",
                        "spring.jpa.hibernate.ddl-auto=none",
                        "spring.flyway.locations=filesystem:" + migrations,
                        "omnipaxos.storage.type=memory",
                        "omnipaxos.fencing.initialize-schema=never")
                .run(context -> {
                    Bank bank = context.getBean(Bank.class);
                    Accounts accounts = context.getBean(Accounts.class);
                    JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
                    check(bank, accounts, context.getBean(PlatformTransactionManager.class), jdbc);
                    checkOpenInView(bank, accounts, context.getBean(EntityManagerFactory.class), jdbc);
                    checkIsolationOfARun(bank, accounts, context.getBean(EntityManagerFactory.class), jdbc);
                });
    }

    private static void checkIsolationOfARun(
            Bank bank, Accounts accounts, EntityManagerFactory factory, JdbcTemplate jdbc) {
        bank.once(() -> {
            EntityManager entities = EntityManagerFactoryUtils.getTransactionalEntityManager(factory);
            entities.unwrap(Session.class)
                    .doWork(connection -> connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ));
            entities.createNativeQuery("set transaction isolation level serializable")
                    .executeUpdate();
            accounts.findById(1L).orElseThrow().balance++;
        });

        assertThat(jdbc.queryForObject("select balance from account", Long.class))
                .isEqualTo(5);
    }

    /** The entity manager keeps the pool's last connection between its transactions. */
    @SuppressWarnings("try")
    private static void checkOpenInView(Bank bank, Accounts accounts, EntityManagerFactory factory, JdbcTemplate jdbc)
            throws SQLException {
        jdbc.update("delete from omnipaxos_fence");
        try (Connection first = jdbc.getDataSource().getConnection();
                Connection second = jdbc.getDataSource().getConnection();
                EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            Account account = accounts.findById(1L).orElseThrow();
            bank.inTransaction(() -> account.balance++);
        } finally {
            TransactionSynchronizationManager.unbindResourceIfPossible(factory);
        }
        assertThat(jdbc.queryForObject("select balance from account", Long.class))
                .isEqualTo(4);
        assertThat(jdbc.queryForList("select token from omnipaxos_fence")).isEmpty();
    }

    private static void check(Bank bank, Accounts accounts, PlatformTransactionManager manager, JdbcTemplate jdbc) {
        Runnable deposit = () -> accounts.findById(1L).orElseThrow().balance++;
        Runnable successor = () -> CompletableFuture.runAsync(
                        () -> jdbc.update("update omnipaxos_fence set token = token + 1"),
                        task -> new Thread(task).start())
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
        // The successor arrives while Hibernate flushes. It would be blocked if the row had been verified before.
        Runnable overtakenDeposit = () -> {
            deposit.run();
            Account.AFTER_UPDATE.set(successor);
        };
        TransactionTemplate requiresNew = new TransactionTemplate(manager);
        requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        bank.inTransaction(deposit);
        bank.inTransaction(() -> requiresNew.executeWithoutResult(status -> deposit.run()));
        bank.withoutTransaction(() -> {
            Account detached = accounts.findById(1L).orElseThrow();
            detached.balance++;
            accounts.save(detached);
        });
        assertThat(jdbc.queryForList("select token from omnipaxos_fence")).isEmpty();

        assertStale(() -> bank.inTransaction(overtakenDeposit));
        assertStale(() -> bank.inTransaction(() -> requiresNew.executeWithoutResult(status -> overtakenDeposit.run())));
        assertStale(() -> bank.withoutTransaction(() -> {
            Account detached = accounts.findById(1L).orElseThrow();
            detached.balance++;
            Account.AFTER_UPDATE.set(successor);
            accounts.save(detached);
        }));
        assertThat(jdbc.queryForObject("select balance from account", Long.class))
                .isEqualTo(3);
    }

    private static void assertStale(Runnable call) {
        assertThatExceptionOfType(StaleTokenException.class).isThrownBy(call::run);
    }

    @Entity(name = "account")
    static class Account {

        static final AtomicReference<Runnable> AFTER_UPDATE = new AtomicReference<>(() -> {});

        @Id
        Long id;

        long balance;

        @PostUpdate
        void updated() {
            AFTER_UPDATE.getAndSet(() -> {}).run();
        }
    }

    interface Accounts extends JpaRepository<Account, Long> {}

    static class Bank {

        @RunOnce(value = "interest", waitFor = "20s", fenced = true)
        @Transactional
        public void once(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'bank'", waitFor = "20s", fenced = true)
        @Transactional
        public void inTransaction(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'bank'", waitFor = "20s", fenced = true)
        public void withoutTransaction(Runnable body) {
            body.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @AutoConfigurationPackage
    @EnableJpaRepositories(considerNestedRepositories = true)
    static class Repositories {}
}
