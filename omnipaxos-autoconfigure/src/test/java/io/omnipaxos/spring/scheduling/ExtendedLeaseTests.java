package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.node.StorageFactory;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Which jobs make a real node with the default timeouts extend its lease. */
class ExtendedLeaseTests {

    private static final Duration ORDINARY_LEASE = Duration.ofMillis(500);
    private static final String EVERY_SECOND = "* * * * * *";

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory")
            .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
            .withUserConfiguration(Work.class);

    @ParameterizedTest
    @ValueSource(classes = {Fenced.class, Frequent.class, UsesItsTokenLast.class})
    void aRunThatAFailoverWouldAbortOrRepeatExtendsTheLease(Class<?> job) {
        duringARun(application.withBean(job), ExtendedLeaseTests::awaitExtension);
    }

    @ParameterizedTest
    @ValueSource(strings = {"omnipaxos.scheduling.record-runs=false", "omnipaxos.lease.interrupt-on-loss=true"})
    void soDoesAPlainRunWith(String property) {
        duringARun(application.withBean(Plain.class).withPropertyValues(property), ExtendedLeaseTests::awaitExtension);
    }

    @Test
    void aPlainRecordedRunKeepsTheFastFailover() {
        duringARun(application.withBean(Plain.class), ExtendedLeaseTests::assertNoExtension);
    }

    @Test
    void aConfiguredLeaseIsNeverExceeded() {
        duringARun(
                application.withBean(Fenced.class).withPropertyValues("omnipaxos.lease.duration=500ms"),
                ExtendedLeaseTests::assertNoExtension);
    }

    @Test
    void aCustomStorageMayRelyOnTheOrdinaryLease() {
        duringARun(
                application.withBean(Fenced.class).withBean(StorageFactory.class, () -> MemoryStorage::new),
                ExtendedLeaseTests::assertNoExtension);
    }

    @Test
    void aCustomStorageMayHaveTheNameOfTheBuiltInOne() {
        duringARun(
                application.withBean(Fenced.class).withUserConfiguration(StorageWithTheSameName.class),
                ExtendedLeaseTests::assertNoExtension);
    }

    @Test
    void aCustomCoordinatorWithAShortSessionKeepsTheFastFailover() {
        CoordinationSettings settings =
                new CoordinationSettings(Duration.ofSeconds(1), Duration.ZERO, 256, 10, 10, 10, Map.of());

        duringARun(
                application.withBean(Fenced.class).withBean(Coordinator.class, () -> new Coordinator(settings)),
                ExtendedLeaseTests::assertNoExtension);
    }

    private static void duringARun(ApplicationContextRunner application, Consumer<Leadership> check) {
        application.run(context -> {
            Work work = context.getBean(Work.class);
            try {
                await().until(work.begun::isDone);
                check.accept(context.getBean(Leadership.class));
            } finally {
                work.release.complete(null);
            }
        });
    }

    private static void awaitExtension(Leadership leadership) {
        await().untilAsserted(() ->
                assertThat(remaining(leadership)).isBetween(Duration.ofSeconds(2), Duration.ofMillis(2500)));
    }

    /** Observes three renewals. */
    private static void assertNoExtension(Leadership leadership) {
        for (int renewal = 0; renewal < 3; renewal++) {
            long end = System.nanoTime() + remaining(leadership).plusMillis(40).toNanos();
            await().until(() -> System.nanoTime() + remaining(leadership).toNanos() > end);
            assertThat(remaining(leadership)).isLessThan(ORDINARY_LEASE);
        }
    }

    private static Duration remaining(Leadership leadership) {
        return leadership.leaseRemaining().orElse(Duration.ZERO);
    }

    static class StorageWithTheSameName {

        @Bean
        StorageFactory omniPaxosStorageFactory() {
            return MemoryStorage::new;
        }
    }

    @EnableScheduling
    static class Work {

        final CompletableFuture<Void> begun = new CompletableFuture<>();
        final CompletableFuture<Void> release = new CompletableFuture<>();

        void run() {
            begun.complete(null);
            release.join();
        }
    }

    static class Plain {

        @Autowired
        Work work;

        @LeaderOnly
        @Scheduled(cron = EVERY_SECOND)
        public void run() {
            work.run();
        }
    }

    static class Fenced {

        @Autowired
        Work work;

        @LeaderOnly(fenced = true)
        @Scheduled(cron = EVERY_SECOND)
        public void run() {
            work.run();
        }
    }

    static class UsesItsTokenLast {

        @Autowired
        Work work;

        @Autowired
        Leadership leadership;

        private volatile long token;

        @LeaderOnly
        @Scheduled(cron = EVERY_SECOND)
        public void run() {
            if (token != 0) {
                work.run();
            }
            token = leadership.fencingToken();
        }
    }

    static class Frequent {

        @Autowired
        Work work;

        @LeaderOnly
        @Scheduled(fixedDelay = 100)
        public void run() {
            work.run();
        }
    }
}
