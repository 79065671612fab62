package io.omnipaxos.internal.jdbc.fencing;

import static io.omnipaxos.service.job.RunRecord.Outcome.FAILED;
import static io.omnipaxos.service.job.RunRecord.Outcome.INTERRUPTED;
import static io.omnipaxos.service.job.RunRecord.Outcome.SKIPPED;
import static io.omnipaxos.service.job.RunRecord.Outcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.TestThreads;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeadershipScope;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** The outcome of a run on a real node agrees with the rows that it has left in the application's table. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RunOutcomeContract {

    private static final String RARELY = "0 0 0 29 2 *";
    private static final String KEY = "tenants/oslo";

    private final Script script = new Script();

    private ConfigurableApplicationContext context;
    private DataSource database;
    private JdbcTemplate jdbc;

    private interface Step {
        void run() throws Exception;
    }

    abstract String url();

    @BeforeAll
    void start() {
        database = new DriverManagerDataSource(url());
        jdbc = new JdbcTemplate(database);
        script.jdbc = jdbc;
        jdbc.execute("create table invoice (part varchar(20))");
        jdbc.execute("create table staging (id int)");
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers(starting -> {
                    starting.getBeanFactory().registerSingleton("script", script);
                    starting.getBeanFactory().registerSingleton("manager", new JdbcTransactionManager(database));
                })
                .run(
                        "--spring.main.banner-mode=off",
                        "--omnipaxos.storage.type=memory",
                        "--omnipaxos.fencing.initialize-schema=always",
                        "--omnipaxos.handover.drain-timeout=3s");
        RestartableNode node = context.getBean(RestartableNode.class);
        await().until(() -> node.status().orElseThrow().features().level() >= Services.OPERATIONS_LEVEL);
    }

    @AfterAll
    void stop() {
        context.close();
    }

    @BeforeEach
    void reset() {
        await().pollDelay(Duration.ZERO).until(leadership()::isLeader);
        jdbc.update("delete from invoice");
        script.steps.clear();
        script.outside = call -> call.proceed();
        script.inside = call -> call.proceed();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"declares", "restores", "swallows", "wraps"})
    void runThatAHandoverInterruptsIsRolledBackAndRerun(String handling) {
        script.steps.add(() -> {
            try {
                handOver();
                assertThat(new CountDownLatch(1).await(15, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException interrupted) {
                switch (handling) {
                    case "declares" -> throw interrupted;
                    case "restores" -> Thread.currentThread().interrupt();
                    case "wraps" -> throw new IllegalStateException(interrupted);
                    default -> {}
                }
            }
        });

        assertRun("bill", INTERRUPTED, SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
        assertThat(script.calls).isEqualTo(2);
    }

    @Test
    void runUsesTheConfiguredKindOfThread() {
        script.steps.add(() -> assertThat(Thread.currentThread().isVirtual()).isEqualTo(TestThreads.VIRTUAL));

        assertRun("bill", SUCCEEDED);
    }

    @Test
    void runThatStopsBecauseItIsNoLongerTheLeaderIsRolledBackAndRerun() {
        script.steps.add(this::stopAtHandover);

        assertRun("bill", INTERRUPTED, SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
        assertThat(script.calls).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bill", KEY})
    void returnWithTheInterruptFlagIsRolledBackAndRerun(String job) {
        script.steps.add(() -> Thread.currentThread().interrupt());

        assertRun(job, INTERRUPTED, SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
        assertThat(script.calls).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bill", KEY})
    void checkedExceptionRollsBackSoThatARerunDoesTheWork(String job) {
        script.steps.add(RunOutcomeContract::failChecked);

        assertRun(job, FAILED);
        assertThat(invoices()).isEmpty();

        rerunLast(job);
        assertThat(invoices()).containsExactly("first");
    }

    @Test
    void reactiveRunThatStopsBecauseItIsNoLongerTheLeaderIsRerun() {
        script.steps.add(this::stopAtHandover);

        assertRun("reactive", INTERRUPTED, SUCCEEDED);
    }

    @Test
    void stopOfRunOnceWorkAlsoStopsTheJobAroundIt() {
        script.steps.add(() -> context.getBean(RunOnceTasks.class).run("import", Duration.ZERO, this::stopAtHandover));

        assertRun("bill", INTERRUPTED, SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
    }

    @Test
    void runThatFinishesWithinTheDrainSucceeds() {
        script.steps.add(() -> {
            Ledger ledger = context.getBean(Ledger.class);
            ledger.book();
            handOver();
            // Asks on another thread, so that the run itself is not told.
            await().pollInterval(Duration.ofMillis(5)).until(() -> !leadership().isLeader());
            ledger.book();
        });

        assertRun("bill", SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
    }

    @Test
    void lostLockOfAnItemIsAnInterruptionEvenIfItIsCaught() {
        script.steps.add(() -> assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> context.getBean(Work.class).exclusive("order", this::loseLock)));

        assertRun("loop", INTERRUPTED, SUCCEEDED);
    }

    @Test
    void taskThatOutlivesItsLockDoesNotStopTheJob() {
        script.steps.add(() -> {
            AtomicReference<Runnable> task = new AtomicReference<>();
            Runnable write = () -> separately(this::insertInvoice);
            context.getBean(Work.class)
                    .exclusive("order", () -> task.set(WorkContext.current().wrap(write)));
            assertThatExceptionOfType(StaleTokenException.class).isThrownBy(task.get()::run);
        });

        assertRun("loop", SUCCEEDED);
    }

    @Test
    void taskThatFollowsTheRollbackOfAFormerHolderStaysFenced() {
        AtomicReference<Runnable> task = new AtomicReference<>();
        Runnable compensate = () -> separately(this::insertInvoice);
        Runnable order = () -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    task.set(WorkContext.current().wrap(compensate));
                }
            });
            loseLock();
        };
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> context.getBean(Work.class).exclusive("order", order));

        assertThatExceptionOfType(StaleTokenException.class).isThrownBy(task.get()::run);
        assertThat(invoices()).isEmpty();
    }

    @Test
    void callerWhoseAbortedTransactionHasLostItsLockIsToldSo() {
        TransactionTemplate caller = transactions();
        caller.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);

        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> caller.executeWithoutResult(
                        status -> context.getBean(Work.class).exclusive("order", () -> {
                            loseLock();
                            loseConnection();
                        })));
    }

    @Test
    void retryAfterACheckedExceptionCallsTheMethodAgain() {
        script.steps.add(RunOutcomeContract::failChecked);

        assertRun("retried", SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
        assertThat(script.calls).isEqualTo(2);
    }

    @Test
    void retryWithinTheTransactionCanStillSucceed() {
        script.steps.add(RunOutcomeContract::failChecked);
        script.inside = call -> {
            try {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            } catch (IOException first) {
                return call.proceed();
            }
        };

        assertRun("bill", SUCCEEDED);
        assertThat(invoices()).containsExactly("first", "first");
    }

    @Test
    void noRollbackForCommitsWithoutTheTime() {
        script.steps.add(RunOutcomeContract::failChecked);

        assertRun("lenient", FAILED);
        assertThat(invoices()).containsExactly("first");

        rerunLast("lenient");
        assertThat(invoices()).containsExactly("first", "first");
    }

    @Test
    void noRollbackForDoesNotCommitAnInterruptedRun() {
        script.steps.add(() -> {
            throw new InterruptedException();
        });

        assertRun("lenient", INTERRUPTED);
        assertThat(invoices()).isEmpty();
    }

    @Test
    void refusalOfAnItemIsAnInterruptionEvenIfItIsCaught() {
        script.steps.add(() -> assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> separately(() -> {
                    jdbc.update("insert into invoice values ('item')");
                    replaceMark();
                })));

        assertRun("loop", INTERRUPTED, SUCCEEDED);
    }

    @Test
    void lostConnectionOfAnItemIsAnInterruptionEvenIfItIsCaught() {
        script.steps.add(() -> assertThatRuntimeException().isThrownBy(() -> separately(this::loseConnection)));

        assertRun("loop", INTERRUPTED, SUCCEEDED);
    }

    @Test
    void itemThatFailsByItselfIsLeftToTheApplication() {
        script.steps.add(() -> assertThatRuntimeException()
                .isThrownBy(() -> separately(() -> jdbc.update("insert into missing values (1)"))));

        assertRun("loop", SUCCEEDED);
    }

    @Test
    void handledFailureOfAnInnerTransactionDoesNotCostTheJobItsOwn() {
        script.steps.add(() -> assertThatRuntimeException().isThrownBy(() -> separately(this::loseConnection)));

        assertRun("bill", SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bill", KEY})
    void lostConnectionIsRerun(String job) {
        script.steps.add(this::loseConnection);

        assertRun(job, INTERRUPTED, SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
    }

    @Test
    void lockTimeoutIsRerun() {
        script.steps.add(() -> {
            throw new CannotAcquireLockException("update", new SQLException("Lock wait timeout", "HY000", 1205));
        });

        assertRun("bill", INTERRUPTED, SUCCEEDED);
        assertThat(invoices()).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void adviceThatSkipsTheMethodStoresNoTime(boolean isInTransaction) {
        advise(isInTransaction, call -> null);

        assertRun("bill", SKIPPED);

        advise(isInTransaction, call -> call.proceed());
        rerunLast("bill");
        assertThat(invoices()).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void adviceThatCatchesTheExceptionMakesNoSuccess(boolean isInTransaction) {
        script.steps.add(RunOutcomeContract::failChecked);
        advise(isInTransaction, RunOutcomeContract::swallow);

        assertRun("bill", FAILED);
        assertThat(lastRun("bill").error()).contains("connection reset");
        assertThat(invoices()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bill", KEY})
    void transactionThatIsMarkedForRollbackMakesNoSuccess(String job) {
        script.steps.add(() -> assertThatRuntimeException()
                .isThrownBy(() -> transactions().executeWithoutResult(joined -> {
                    throw new IllegalStateException("caught");
                })));

        assertRun(job, FAILED);
        assertThat(invoices()).isEmpty();
    }

    @Test
    void silentRollbackMakesNoSuccess() {
        script.steps.add(
                () -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly());

        assertRun("bill", FAILED);
        assertThat(lastRun("bill").error()).contains("did not commit");
    }

    /** As after a deadlock: PostgreSQL aborts the transaction, and the others roll it back and continue. */
    @ParameterizedTest
    @ValueSource(strings = {"bill", KEY})
    void transactionThatHasLostItsFirstPartDoesNotCommit(String job) {
        script.steps.add(() -> {
            Connection connection = DataSourceUtils.getConnection(database);
            if (SqlDialect.of(connection) == SqlDialect.POSTGRESQL) {
                assertThatRuntimeException().isThrownBy(() -> jdbc.execute("select 1 / 0"));
            } else {
                connection.rollback();
                jdbc.update("insert into invoice values ('second')");
            }
        });

        assertRun(job, FAILED);
        assertThat(invoices()).isEmpty();
    }

    @Test
    void implicitCommitIsNotTakenForARollback() {
        script.steps.add(() -> jdbc.execute("truncate table staging"));

        assertRun("bill", SUCCEEDED);
        assertThat(jdbc.queryForList("select token from omnipaxos_fence where scheduled_time < 0"))
                .isEmpty();
    }

    @Test
    void runOnceWorkCompletesItsIdOnlyWithASuccess() throws Exception {
        Jobs jobs = context.getBean(Jobs.class);
        script.outside = call -> null;
        jobs.seed();
        script.outside = RunOutcomeContract::swallow;
        script.steps.add(RunOutcomeContract::failChecked);
        jobs.seed();
        script.steps.add(() ->
                assertThatExceptionOfType(StaleTokenException.class).isThrownBy(() -> separately(this::replaceMark)));
        jobs.seed();
        assertThat(invoices()).isEmpty();

        jobs.seed();
        jobs.seed();

        assertThat(invoices()).containsExactly("first");
    }

    @Test
    void fencedMethodDoesNotJoinAFinishedTransaction() {
        Work work = context.getBean(Work.class);

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> afterCommit(() -> work.fenced(() -> {
                    insertInvoice();
                    replaceMark();
                })));
        assertThat(invoices()).isEmpty();

        afterCommit(() -> work.exclusive("stock", this::insertInvoice));
        afterCommit(() -> work.requiresNew(this::insertInvoice));
        assertThat(invoices()).hasSize(2);
    }

    @Test
    void transactionOfAnotherManagerDoesNotHideAFinishedOne() {
        JdbcTransactionManager other = new JdbcTransactionManager(new DelegatingDataSource(database));
        Fencing.listenTo("other", other);
        Runnable listener = () -> context.getBean(Work.class).exclusive("stock", () -> {
            insertInvoice();
            throw new IllegalArgumentException("out of stock");
        });

        TransactionTemplate outer = new TransactionTemplate(other);
        outer.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);

        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> outer.executeWithoutResult(status -> afterCommit(listener)));
        assertThat(invoices()).isEmpty();
    }

    @Test
    void transactionsOfAFencedMethodAreNewAfterACommit() {
        Work work = context.getBean(Work.class);

        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> afterCommit(
                        () -> work.withoutTransaction(() -> transactions().executeWithoutResult(status -> {
                            insertInvoice();
                            replaceMark();
                        }))));

        assertThat(invoices()).isEmpty();
    }

    private void afterCommit(Runnable listener) {
        transactions()
                .executeWithoutResult(status ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                listener.run();
                            }
                        }));
    }

    private void insertInvoice() {
        jdbc.update("insert into invoice values ('direct')");
    }

    private static void failChecked() throws IOException {
        throw new IOException("connection reset");
    }

    private static Object swallow(MethodInvocation call) throws Throwable {
        try {
            return call.proceed();
        } catch (IOException logged) {
            return null;
        }
    }

    private void advise(boolean isInTransaction, MethodInterceptor advice) {
        if (isInTransaction) {
            script.inside = advice;
        } else {
            script.outside = advice;
        }
    }

    /** A single node can only hand over to itself. */
    private void handOver() {
        AdmittedWork work = WorkContext.current().values(AdmittedWork.class).get(0);
        CompletableFuture<Boolean> unused = work.owner().renew(leadership().fencingToken());
    }

    private void stopAtHandover() {
        handOver();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> !leadership().isLeader());
    }

    private void loseLock() {
        Grant lock = Grant.current().stream()
                .filter(grant -> grant.resource.kind() == Resource.Kind.LOCK)
                .findAny()
                .orElseThrow();
        context.getBean(Coordinator.class)
                .releaseLock("order", lock.token, Duration.ofSeconds(10))
                .join();
        await().pollInterval(Duration.ofMillis(5)).until(() -> !lock.isHeld());
    }

    private void loseConnection() {
        try {
            DataSourceUtils.getConnection(database).close();
        } catch (SQLException failure) {
            throw new AssertionError(failure);
        }
        insertInvoice();
    }

    /** Fails the running transactions as a successor would, but leaves this node the holder. */
    private void replaceMark() {
        JdbcTemplate other = new JdbcTemplate(new DelegatingDataSource(database));
        for (String id :
                other.queryForList("select resource_id from omnipaxos_fence where scheduled_time = 0", String.class)) {
            other.update(
                    "update omnipaxos_fence set incarnation = incarnation / 2 where resource_id = ? and scheduled_time = 0",
                    id);
        }
    }

    private TransactionTemplate transactions() {
        return new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
    }

    private void separately(Runnable statements) {
        TransactionTemplate template = transactions();
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        template.executeWithoutResult(status -> statements.run());
    }

    private Leadership leadership() {
        return context.getBean(Leadership.class);
    }

    private List<String> invoices() {
        return jdbc.queryForList("select part from invoice", String.class);
    }

    private ScheduledJobs jobs() {
        return context.getBean(ScheduledJobs.class);
    }

    private RunRecord lastRun(String job) {
        return jobs().find(job).orElseThrow().lastRun();
    }

    private void assertRun(String job, RunRecord.Outcome... attempts) {
        await().pollDelay(Duration.ZERO).until(() -> jobs().find(job).isPresent());
        List<RunRecord> earlier = jobs().find(job).orElseThrow().runs();
        script.calls = 0;
        jobs().requestRun(job).join();
        assertThat(awaitOutcomes(job, earlier)).containsExactly(attempts);
    }

    private void rerunLast(String job) {
        List<RunRecord> earlier = jobs().find(job).orElseThrow().runs();
        jobs().rerun(job, Instant.ofEpochMilli(lastRun(job).claim().scheduledAt()))
                .join();
        assertThat(awaitOutcomes(job, earlier)).containsExactly(SUCCEEDED);
    }

    private List<RunRecord.Outcome> awaitOutcomes(String job, List<RunRecord> earlier) {
        return await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(10))
                .until(
                        () -> jobs().find(job).orElseThrow().runs().stream()
                                .filter(run -> !earlier.contains(run))
                                .toList(),
                        runs -> !runs.isEmpty()
                                && runs.stream().noneMatch(run -> run.isRunning() || run.rerunPending()))
                .stream()
                .map(RunRecord::outcome)
                .toList();
    }

    /** What the next calls do after their insert, and the advice around them. */
    static class Script {

        private final Queue<Step> steps = new ConcurrentLinkedQueue<>();
        private volatile JdbcTemplate jdbc;
        private volatile MethodInterceptor outside;
        private volatile MethodInterceptor inside;
        private volatile int calls;

        synchronized void work() throws Exception {
            calls = calls + 1;
            jdbc.update("insert into invoice values ('first')");
            Step step = steps.poll();
            if (step != null) {
                step.run();
            }
        }
    }

    static class Ledger {

        void book() {}
    }

    static class Jobs {

        private final Script script;

        Jobs(Script script, KeyedJobs keyed) {
            this.script = script;
            keyed.declare(
                    "tenants",
                    KeyedJobOptions.defaults().transactional().rerunInterrupted(),
                    () -> List.of(JobKey.cron("oslo", RARELY, "UTC")),
                    run -> script.work());
        }

        @LeaderOnly(job = "bill", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = RARELY)
        @Transactional
        void bill() throws Exception {
            script.work();
        }

        @LeaderOnly(job = "retried", fenced = true)
        @Scheduled(cron = RARELY)
        @Retryable(delay = 0)
        @Transactional
        void retried() throws Exception {
            script.work();
        }

        @LeaderOnly(job = "lenient", fenced = true)
        @Scheduled(cron = RARELY)
        @Transactional(noRollbackFor = Exception.class)
        void lenient() throws Exception {
            script.work();
        }

        @LeaderOnly(job = "loop", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = RARELY)
        void loop() throws Exception {
            script.work();
        }

        @LeaderOnly(job = "reactive", rerunInterrupted = true)
        @Scheduled(cron = RARELY)
        Mono<Boolean> reactive() {
            return Mono.fromCallable(() -> {
                script.work();
                return true;
            });
        }

        @RunOnce(value = "seed", fenced = true, waitFor = "1m")
        @Transactional
        void seed() throws Exception {
            script.work();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({OmniPaxosAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
    @Import({Jobs.class, Work.class})
    @EnableTransactionManagement(proxyTargetClass = true, order = 0)
    @EnableScheduling
    @EnableResilientMethods(proxyTargetClass = true)
    static class Application {

        @Bean
        @LeadershipScope
        Ledger ledger() {
            return new Ledger();
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor outsideTransaction(Script script) {
            return advisor(-1, call -> script.outside.invoke(call));
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor insideTransaction(Script script) {
            return advisor(1, call -> script.inside.invoke(call));
        }

        private static Advisor advisor(int order, MethodInterceptor advice) {
            NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(advice);
            advisor.setMappedNames("bill", "seed");
            advisor.setOrder(order);
            return advisor;
        }
    }
}
