package io.omnipaxos.internal.spring.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.operations.actuate.OmniPaxosHealthIndicator;
import io.omnipaxos.internal.spring.once.RunOnceRecord.State;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosHealthAutoConfiguration;
import io.omnipaxos.spring.state.ReplicatedMaps;
import jakarta.annotation.PostConstruct;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

/** Two nodes in database mode. */
class RunOnceTests {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final DataSource DATABASE = new DriverManagerDataSource("jdbc:h2:mem:run-once;DB_CLOSE_DELAY=-1");
    private static final JdbcTemplate JDBC = new JdbcTemplate(DATABASE);
    private static final List<String> AT_STARTUP = new CopyOnWriteArrayList<>();

    private static ConfigurableApplicationContext first;
    private static ConfigurableApplicationContext second;

    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final Work work = first.getBean(Work.class);
    private final Work other = second.getBean(Work.class);
    private final RunOnceRecords records = first.getBean(RunOnceRecords.class);
    private final TransactionTemplate transaction =
            new TransactionTemplate(first.getBean(JdbcTransactionManager.class));

    @BeforeAll
    static void start() {
        JDBC.execute("create table seeds (name varchar(20))");
        first = node();
        second = node();
    }

    private static ConfigurableApplicationContext node() {
        return new SpringApplicationBuilder(Application.class, Work.class, Startup.class, Initialized.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.main.banner-mode=off",
                        "--version=7",
                        "--omnipaxos.mode=database",
                        "--omnipaxos.cluster-id=once",
                        "--omnipaxos.database.initialize-schema=always");
    }

    @AfterAll
    static void stop() {
        second.close();
        first.close();
        JDBC.execute("shutdown");
    }

    @BeforeEach
    void forget() {
        // A background thread of the previous test releases its lock after the record.
        await().atMost(LONG)
                .pollDelay(Duration.ZERO)
                .until(() ->
                        first.getBean(Coordinator.class).listLocks("", "", 1).isEmpty()
                                && !second.getBean(RunOnceRunner.class).isRunning());
        List.of("plain", "waiting", "transactional", "fenced", "async").forEach(records::forget);
        JDBC.update("delete from seeds");
    }

    @Test
    void workThatReturnsOnAnInterruptRunsAgain() {
        RunOnceRunner once = first.getBean(RunOnceRunner.class);

        once.run("plain", LONG, () -> Thread.currentThread().interrupt());

        assertThat(Thread.interrupted()).isTrue();
        assertThat(once.run("plain", LONG, () -> {})).isTrue();
    }

    @Test
    void fencedWorkThatReturnsOnAnInterruptIsRolledBackAndRunsAgain() {
        work.fenced(() -> {
            insert();
            Thread.currentThread().interrupt();
        });
        assertThat(Thread.interrupted()).isTrue();

        other.fenced(() -> runs.add("retry"));

        assertThat(runs).containsExactly("retry");
        assertThat(seeds()).isZero();
    }

    @Test
    void startupWorkRunsOnOneOfTwoNodes() {
        assertThat(AT_STARTUP).containsExactly("other bean", "task", "singletons", "refreshed", "runner", "ready");
        assertThat(records.completed())
                .filteredOn(record -> record.id().equals("ready-7"))
                .singleElement()
                .satisfies(record -> assertThat(record.endedAt()).isAfterOrEqualTo(record.startedAt()));
    }

    @Test
    @Tag("feature")
    void runsAgainOnlyAfterAFailureOrWhenForgotten() {
        assertThatIllegalStateException().isThrownBy(() -> work.plain(RunOnceTests::fail));
        assertThat(records.unfinished())
                .extracting(RunOnceRecord::error)
                .containsExactly("java.lang.IllegalStateException: no seeds");

        assertThat(first.getBean(OmniPaxosHealthIndicator.class).health().getDetails())
                .containsEntry("unfinishedRunOnce", List.of("plain: FAILED"));

        other.plain(() -> runs.add("retry"));
        work.plain(() -> runs.add("repeated"));
        assertThat(records.forget("plain")).isTrue();
        work.plain(() -> runs.add("forgotten"));

        assertThat(runs).containsExactly("retry", "forgotten");
        assertThat(records.forget("unknown")).isFalse();
    }

    @Test
    void aCompletedIdNeedsNoLock() throws InterruptedException {
        work.waiting(() -> runs.add("first"));

        try (var lock = first.getBean(FencedLocks.class)
                .tryLock(RunOnceRunner.lockKey("waiting"), LONG)
                .orElseThrow()) {
            other.waiting(() -> runs.add("second"));
            assertThat(lock.isHeld()).isTrue();
        }

        assertThat(runs).containsExactly("first");
    }

    @Test
    void aNodeThatHasSkippedTakesOverWhenTheRunnerFails() {
        assertThatIllegalStateException()
                .isThrownBy(() -> work.plain(() -> {
                    other.plain(() -> runs.add("second"));
                    runs.add("skipped");
                    fail();
                }));

        awaitCompletion("plain");
        assertThat(runs).containsExactly("skipped", "second");
    }

    @Test
    void aWaiterReturnsAfterTheRunnerHasSucceeded() throws Exception {
        CompletableFuture<Boolean> waiter = new CompletableFuture<>();
        work.waiting(() -> startWaiter(waiter));

        assertThat(waiter.get(1, TimeUnit.MINUTES)).isFalse();
        assertThat(runs).isEmpty();
    }

    @Test
    void aWaiterTakesOverWhenTheRunnerFails() throws Exception {
        CompletableFuture<Boolean> waiter = new CompletableFuture<>();
        assertThatIllegalStateException()
                .isThrownBy(() -> work.waiting(() -> {
                    startWaiter(waiter);
                    fail();
                }));

        assertThat(waiter.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(runs).containsExactly("waiter");
    }

    private void startWaiter(CompletableFuture<Boolean> result) {
        CompletableFuture<?> unused = result.completeAsync(
                () -> second.getBean(RunOnceTasks.class).run("waiting", LONG, () -> runs.add("waiter")),
                task -> new Thread(task).start());
        await().atMost(LONG)
                .until(() ->
                        first.getBean(Coordinator.class).listLocks(RunOnceRunner.lockKey("waiting"), "", 1).stream()
                                .anyMatch(lock -> lock.waiters() == 1));
    }

    @Test
    void aWaitThatEndsNamesTheRunner() {
        work.waiting(() -> assertThatExceptionOfType(LockTakenException.class)
                .isThrownBy(() ->
                        second.getBean(RunOnceTasks.class).run("waiting", Duration.ofMillis(20), RunOnceTests::fail))
                .withMessageContainingAll("'waiting' is not completed after a wait of 20ms", "began it at"));
    }

    @Test
    void isRecordedOnlyAfterTheCommitOfTheCaller() {
        transaction.executeWithoutResult(status -> {
            work.transactional(this::insert);
            status.setRollbackOnly();
        });
        assertThat(state("transactional")).isEqualTo(State.FAILED);

        transaction.executeWithoutResult(status -> {
            work.transactional(this::insert);
            work.transactional(this::insert);
            assertThat(state("transactional")).isEqualTo(State.RUNNING);
        });

        assertThat(state("transactional")).isEqualTo(State.COMPLETED);
        assertThat(seeds()).isOne();
        assertThat(records.forget("transactional")).isTrue();
        assertThat(second.getBean(RunOnceTasks.class).run("transactional", Duration.ZERO, () -> {}))
                .isTrue();
    }

    @Test
    void aRollbackWithoutAnExceptionIsAFailure() {
        work.transactional(
                () -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly());
        assertThat(state("transactional")).isEqualTo(State.FAILED);

        TransactionTemplate nested = new TransactionTemplate(first.getBean(JdbcTransactionManager.class));
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        transaction.executeWithoutResult(outer -> nested.executeWithoutResult(inner -> {
            work.plain(this::insert);
            inner.setRollbackOnly();
        }));
        assertThat(state("plain")).isEqualTo(State.FAILED);
    }

    @Test
    void aLostLockRollsTheTransactionBack() {
        Coordinator coordinator = first.getBean(Coordinator.class);
        String key = RunOnceRunner.lockKey("transactional");

        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> work.transactional(() -> {
                    insert();
                    long token = Objects.requireNonNull(records.find("transactional"))
                            .token();
                    CompletableFuture.supplyAsync(() ->
                                    coordinator.releaseLock(key, token, LONG).join())
                            .join();
                }));

        assertThat(seeds()).isZero();
        assertThat(state("transactional")).isEqualTo(State.FAILED);
    }

    @Test
    void aFencedTransactionCommitsOnceAlthoughItsRecordWasNotWritten() {
        var map = first.getBean(ReplicatedMaps.class).get(RunOnceRecords.MAP);
        work.fenced(() -> {
            insert();
            runs.add(map.get("fenced").orElseThrow());
        });
        // The state that a crash after the commit leaves.
        map.put("fenced", runs.get(0));

        other.fenced(this::insert);
        assertThat(seeds()).isOne();
        assertThat(state("fenced")).isEqualTo(State.COMPLETED);

        records.forget("fenced");
        other.fenced(this::insert);
        assertThat(seeds()).isEqualTo(2);
    }

    @Test
    void aCheckedExceptionRollsAFencedTransactionBack() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> work.checked(() -> {
                    insert();
                    throw new IOException("second file is missing");
                }));

        other.checked(() -> {
            insert();
            runs.add("retry");
        });

        assertThat(runs).containsExactly("retry");
        assertThat(seeds()).isOne();
    }

    @Test
    void aCallDoesNotOvertakeOneThatItsThreadHasSkipped() {
        assertThatIllegalStateException()
                .isThrownBy(() -> work.plain(() -> {
                    other.plain(() -> runs.add("first step"));
                    other.transactional(() -> runs.add("second step"));
                    fail();
                }));

        awaitCompletion("plain");
        awaitCompletion("transactional");
        assertThat(runs).containsExactly("first step", "second step");
    }

    @Test
    void anAsyncMethodIsRecordedWhenItsWorkHasEnded() {
        work.async(() -> runs.add(state("async").name()));

        awaitCompletion("async");
        assertThat(runs).containsExactly("RUNNING");
    }

    @Test
    void aChildContextSharesTheIds() {
        try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
            child.setParent(first);
            child.register(Child.class, Work.class);
            child.refresh();
            child.getBean(Work.class).plain(() -> runs.add("child"));
        }
        other.plain(() -> runs.add("other"));

        assertThat(runs).containsExactly("child");
    }

    private void awaitCompletion(String id) {
        await().atMost(LONG).until(() -> records.isCompleted(id));
    }

    private State state(String id) {
        return Objects.requireNonNull(records.find(id)).state();
    }

    private void insert() {
        JDBC.update("insert into seeds values ('oak')");
    }

    private Integer seeds() {
        return JDBC.queryForObject("select count(*) from seeds", Integer.class);
    }

    private static void fail() {
        throw new IllegalStateException("no seeds");
    }

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Child {}

    @ImportAutoConfiguration({OmniPaxosAutoConfiguration.class, OmniPaxosHealthAutoConfiguration.class})
    @EnableTransactionManagement(proxyTargetClass = true)
    @EnableAsync(proxyTargetClass = true)
    static class Application {

        @Bean
        DataSource dataSource() {
            return DATABASE;
        }

        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(DATABASE);
        }
    }

    static class Work {

        @RunOnce("plain")
        void plain(Runnable body) {
            body.run();
        }

        @RunOnce(value = "waiting", waitFor = "1m")
        void waiting(Runnable body) {
            body.run();
        }

        @RunOnce("transactional")
        @Transactional
        void transactional(Runnable body) {
            body.run();
        }

        @RunOnce(value = "fenced", fenced = true)
        @Transactional
        void fenced(Runnable body) {
            body.run();
        }

        @RunOnce(value = "checked", fenced = true)
        @Transactional
        void checked(RunOnceTasks.Task<IOException> body) throws IOException {
            body.run();
        }

        @RunOnce("async")
        @Async
        void async(Runnable body) {
            body.run();
        }
    }

    static class Startup
            implements SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent>, ApplicationRunner {

        @RunOnce(value = "migration", waitFor = "1m", fenced = true)
        @Transactional
        void migrate() {
            AT_STARTUP.add("other bean");
        }

        @Override
        @RunOnce("singletons")
        public void afterSingletonsInstantiated() {
            AT_STARTUP.add("singletons");
        }

        @Override
        @RunOnce("refreshed")
        public void onApplicationEvent(ContextRefreshedEvent event) {
            AT_STARTUP.add("refreshed");
        }

        @Override
        @RunOnce("runner")
        public void run(ApplicationArguments arguments) {
            AT_STARTUP.add("runner");
        }

        @RunOnce("ready-${version}")
        @EventListener(ApplicationReadyEvent.class)
        void ready() {
            AT_STARTUP.add("ready");
        }
    }

    record Initialized(Startup startup, RunOnceTasks once) {

        @PostConstruct
        void initialize() {
            startup.migrate();
            once.run("task", LONG, () -> AT_STARTUP.add("task"));
        }
    }
}
