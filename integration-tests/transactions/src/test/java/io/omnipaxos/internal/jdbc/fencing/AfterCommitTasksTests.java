package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What the tasks of a guarded method inherit before and after its commit, on a real node in database mode. */
@Timeout(60)
class AfterCommitTasksTests {

    private static ConfigurableApplicationContext context;
    private static Orders orders;
    private static JdbcTemplate jdbc;
    private static TransactionTemplate transaction;
    private static Executor executor;
    private static ReplicatedMap<String> map;

    private final CompletableFuture<Void> methodEnded = new CompletableFuture<>();
    private final CompletableFuture<Void> task = new CompletableFuture<>();

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run("--spring.main.banner-mode=off", "--omnipaxos.mode=database", "--omnipaxos.lease.duration=30s");
        orders = context.getBean(Orders.class);
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        transaction = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
        executor = context.getBean("taskExecutor", Executor.class);
        map = context.getBean(ReplicatedMaps.class).get("invoices");
        jdbc.execute("create table invoice (n int)");
        await().pollDelay(Duration.ZERO).until(context.getBean(Leadership.class)::isLeader);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void reset() {
        jdbc.update("delete from invoice");
    }

    @Test
    void asynchronousListenerWritesAfterTheRelease() {
        orders.ship(() -> context.publishEvent(new Shipped(writeLater())));

        assertWritten();
    }

    @Test
    void asynchronousListenerOfRunOnceWorkWritesAfterTheRelease() {
        orders.once(() -> context.publishEvent(new Shipped(writeLater())));

        assertWritten();
    }

    @Test
    void listenerCannotAlterTheOutcomeOfItsRun() {
        orders.migrate(() -> context.publishEvent(new Shipped(reporting(
                () -> assertThat(WorkContext.current().values(Object.class)).isEmpty()))));

        task.join();
    }

    @Test
    void taskOfAfterCommitCallbackWritesAfterTheRelease() {
        orders.ship(() -> afterCommit(() -> executor.execute(writeLater())));

        assertWritten();
    }

    @Test
    void taskThatFollowsFailedCommitWritesAfterTheRelease() {
        TransactionSynchronization failing = new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                throw new IllegalStateException("violated constraint");
            }

            @Override
            public void afterCompletion(int status) {
                executor.execute(writeLater());
            }
        };

        assertThatThrownBy(() -> orders.ship(() -> TransactionSynchronizationManager.registerSynchronization(failing)))
                .hasMessage("violated constraint");

        assertWritten();
    }

    @Test
    void taskWithMicrometersSnapshotWritesAfterTheRelease() {
        orders.ship(() -> afterCommit(() -> new Thread(snapshot().wrap(writeLater())).start()));

        assertWritten();
    }

    @Test
    void taskThatLaterRunsOnTheThreadOfItsSubmitterHasNoLock() {
        CompletableFuture<Runnable> queued = new CompletableFuture<>();
        orders.ship(
                () -> afterCommit(() -> queued.complete(WorkContext.current().wrap(writeLater()))));

        methodEnded.complete(null);
        queued.join().run();

        assertWritten();
    }

    @Test
    void synchronousCallbackKeepsTheLockAlsoAfterRestoringSnapshot() {
        CompletableFuture<List<Grant>> grants = new CompletableFuture<>();

        orders.ship(() -> afterCommit(() -> {
            snapshot().wrap(() -> {}).run();
            grants.complete(Grant.current());
        }));

        assertThat(grants.join()).hasSize(1);
    }

    @Test
    void taskThatIsSubmittedBetweenTransactionsInheritsTheLock() {
        orders.withoutTransaction(() -> {
            transaction.executeWithoutResult(status -> {});

            assertThat(grantsOfTask()).hasSize(1);
        });
    }

    @Test
    void tasksOfFencedMethodThatCallbackCallsAreFenced() {
        CompletableFuture<List<Grant>> grants = new CompletableFuture<>();

        orders.ship(() -> afterCommit(() -> orders.invoice(() -> grants.complete(grantsOfTask()))));

        assertThat(grants.join()).hasSize(1);
    }

    @Test
    void listenerOfLeaderKeepsItsTokenButIsNotFenced() {
        Leadership leadership = context.getBean(Leadership.class);

        orders.lead(() -> {
            long token = leadership.fencingToken();
            context.publishEvent(new Shipped(reporting(() -> {
                assertThat(leadership.fencingToken()).isEqualTo(token);
                assertThat(Grant.current()).isEmpty();
            })));
        });

        task.join();
    }

    @Test
    void listenerThatTakesTheSameKeyWaitsForItsPublisher() {
        CompletableFuture<Thread> listener = new CompletableFuture<>();

        orders.withoutTransaction(() -> {
            transaction.executeWithoutResult(status -> context.publishEvent(new Shipped(reporting(() -> {
                listener.complete(Thread.currentThread());
                orders.invoice(AfterCommitTasksTests::write);
            }))));
            await().pollDelay(Duration.ZERO).until(() -> isRequestingLock(listener.join()) || task.isDone());
            // The log has decided the request once it has applied this later command.
            map.put("later", "command");
        });

        assertWritten();
    }

    @Test
    void transactionOfTaskThatOutlivesItsMethodIsRefusedWithTheRemedy() {
        orders.ship(() -> executor.execute(writeLater()));
        methodEnded.complete(null);

        assertThatThrownBy(task::join)
                .hasCauseInstanceOf(StaleTokenException.class)
                .hasMessageContaining("WorkContext.empty().wrap(task)");
    }

    @Test
    void mapWriteOfTaskThatOutlivesItsMethodIsRefusedWithTheRemedy() {
        orders.ship(() -> executor.execute(reporting(() -> {
            methodEnded.join();
            map.put("order", "invoiced");
        })));
        methodEnded.complete(null);

        assertThatThrownBy(task::join).hasMessageContaining("WorkContext.empty().wrap(task)");
    }

    private static boolean isRequestingLock(Thread thread) {
        return thread.getState() != Thread.State.RUNNABLE
                && List.of(thread.getStackTrace()).stream()
                        .anyMatch(frame -> frame.getMethodName().equals("tryLock"));
    }

    private static List<Grant> grantsOfTask() {
        return CompletableFuture.supplyAsync(Grant::current, executor).join();
    }

    private static ContextSnapshot snapshot() {
        return ContextSnapshotFactory.builder().build().captureAll();
    }

    private static void afterCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                callback.run();
            }
        });
    }

    private Runnable writeLater() {
        return reporting(() -> {
            methodEnded.join();
            transaction.executeWithoutResult(status -> write());
        });
    }

    private Runnable reporting(Runnable body) {
        return () -> {
            try {
                body.run();
                task.complete(null);
            } catch (RuntimeException | AssertionError failure) {
                task.completeExceptionally(failure);
            }
        };
    }

    private static void write() {
        jdbc.update("insert into invoice values (1)");
        map.put("order", "invoiced");
    }

    private void assertWritten() {
        methodEnded.complete(null);
        task.join();
        assertThat(jdbc.queryForList("select n from invoice")).hasSize(1);
    }

    record Shipped(Runnable reaction) {}

    static class Orders {

        @Exclusive(key = "'order'", waitFor = "60s", fenced = true)
        @Transactional
        void ship(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'order'", waitFor = "60s", fenced = true)
        void withoutTransaction(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'order'", fenced = true)
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void invoice(Runnable body) {
            body.run();
        }

        @LeaderOnly(fenced = true)
        @Transactional
        void lead(Runnable body) {
            body.run();
        }

        @RunOnce(value = "import", fenced = true)
        @Transactional
        void once(Runnable body) {
            body.run();
        }

        @RunOnce(value = "migration", fenced = true)
        @Transactional
        void migrate(Runnable body) {
            body.run();
        }

        @Async
        @TransactionalEventListener
        public void on(Shipped event) {
            event.reaction().run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @Import({Applications.Transactions.class, Orders.class})
    static class Application {

        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:after-commit-tasks");
            return pool;
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        SimpleAsyncTaskExecutor taskExecutor() {
            return new SimpleAsyncTaskExecutor();
        }
    }
}
