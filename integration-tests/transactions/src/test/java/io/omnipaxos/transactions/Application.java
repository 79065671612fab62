package io.omnipaxos.transactions;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.transactions.Stack.Threads;
import jakarta.persistence.EntityManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.aop.framework.Advised;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/** A running application of one {@link Stack}, whose single node leads. */
final class Application implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final AtomicInteger STARTS = new AtomicInteger();

    /** Applications run in parallel, and must not wait for each other's rows. */
    final String fencingTable = Database.DEFAULT + ".fence_" + STARTS.incrementAndGet();

    final Stack stack;
    final Database database;
    final Access.Client client;
    final TransactionTemplate transactions;
    private final List<Pool.Started> pools = new ArrayList<>();
    private final ConfigurableApplicationContext context;
    private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
    private volatile MethodInterceptor aroundJob;

    static {
        // Applications that start in parallel would reset Logback at the same time.
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    @EnableAutoConfiguration
    @EnableScheduling
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Configuration {}

    Application(Stack stack, Database database, Class<?>... otherBeans) throws SQLException {
        this.stack = stack;
        this.database = database;
        DataSource pool = startPool(Database.DEFAULT);
        DataSource ofTenant = stack.access().routes() ? startPool(Database.TENANT) : null;
        this.client = stack.access().connect(pool, ofTenant, database.url(Database.DEFAULT, false));
        this.transactions = new TransactionTemplate(client.manager());
        this.context = start(otherBeans);
        threads.setVirtualThreads(stack.threads() == Threads.VIRTUAL);
        waitUntil(bean(Leadership.class)::isLeader);
        if (stack.work().isJob()) {
            MethodInterceptor outermost =
                    call -> call.getMethod().getName().equals("book") ? aroundJob.invoke(call) : call.proceed();
            ((Advised) annotated()).addAdvice(0, outermost);
            waitUntil(() -> bean(ScheduledJobs.class)
                    .find(Work.JOB)
                    .filter(job -> job.recorded() && job.nextRun() != null)
                    .isPresent());
        }
    }

    private DataSource startPool(String schema) throws SQLException {
        String url = database.url(schema, stack.work() == Work.JOINS_CALLER);
        Pool.Started started = stack.pool().start(url, !stack.access().delaysJpa());
        pools.add(started);
        return Access.asBean(started.source());
    }

    private ConfigurableApplicationContext start(Class<?>[] otherBeans) {
        ApplicationContextInitializer<GenericApplicationContext> beans = context -> {
            context.getBeanFactory().registerSingleton("dataSource", client.source());
            context.registerBean("transactionManager", PlatformTransactionManager.class, client::manager);
            context.registerBean("jdbcTemplate", JdbcTemplate.class, () -> new JdbcTemplate(client.source()));
            context.registerBean("control", Work.Plain.class);
            context.registerBean("annotated", stack.work().bean);
            Stream.of(otherBeans).forEach(context::registerBean);
        };
        UUID name = UUID.randomUUID();
        return new SpringApplicationBuilder(Configuration.class)
                .web(WebApplicationType.NONE)
                .initializers(beans)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.threads.virtual.enabled=" + (stack.threads() == Threads.VIRTUAL),
                        "spring.application.name=" + name,
                        "omnipaxos.cluster-id=" + name,
                        "omnipaxos.election-tick-timeout=200",
                        stack.usesDatabaseMode() ? "omnipaxos.mode=database" : "omnipaxos.storage.type=memory",
                        "omnipaxos." + (stack.usesDatabaseMode() ? "database" : "fencing")
                                + ".initialize-schema=always",
                        "omnipaxos.fencing.table-name=" + fencingTable)
                .run();
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    EntityManager entities() {
        return SharedEntityManagerCreator.createSharedEntityManager(
                ((JpaTransactionManager) client.manager()).getEntityManagerFactory());
    }

    Work.Plain control() {
        return context.getBean("control", Work.Plain.class);
    }

    Work.Plain annotated() {
        return context.getBean("annotated", Work.Plain.class);
    }

    /** Calls a step on a new thread of the stack's kind. */
    void call(Runnable step) {
        join(step, threads);
    }

    /** Calls a step within the leader task or the elected callback. */
    void callInTask(Runnable step) {
        join(step, ((Work.Runner) annotated())::submit);
    }

    private static void join(Runnable step, Executor executor) {
        CompletableFuture.runAsync(step, executor)
                .orTimeout(2 * PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Runs the job with these statements, and returns whether the run is recorded as succeeded. */
    boolean runJob(Runnable statements) {
        annotated().prepare(statements);
        return runJobWithin(MethodInvocation::proceed);
    }

    /** Runs the job with advice around all of the library's, and returns whether the run is recorded as succeeded. */
    boolean runJobWithin(MethodInterceptor around) {
        RunRecord previous = lastRun();
        aroundJob = around;
        bean(ScheduledJobs.class).requestRun(Work.JOB).join();
        waitUntil(() -> !Objects.equals(lastRun(), previous));
        return lastRun().outcome() == RunRecord.Outcome.SUCCEEDED;
    }

    private RunRecord lastRun() {
        return bean(ScheduledJobs.class).record(Work.JOB).runs().stream()
                .filter(run -> !run.isRunning())
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /** Database mode keeps one connection, and borrows others for a moment. */
    boolean hasReturnedAllConnections() {
        int kept = stack.usesDatabaseMode() ? 1 : 0;
        BooleanSupplier returned =
                () -> pools.stream().mapToInt(pool -> pool.lent().getAsInt()).sum() <= kept;
        if (returned.getAsBoolean()) {
            return true;
        }
        try {
            waitUntil(returned::getAsBoolean, Duration.ofSeconds(10));
            return true;
        } catch (ConditionTimeoutException leaked) {
            return false;
        }
    }

    private static void waitUntil(Callable<Boolean> condition) {
        waitUntil(condition, PATIENCE);
    }

    private static void waitUntil(Callable<Boolean> condition, Duration limit) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(limit)
                .until(condition);
    }

    @Override
    public void close() {
        context.close();
        for (Pool.Started pool : pools) {
            try {
                pool.closer().close();
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        }
    }
}
