package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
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
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Exclusive methods, the locks of transactions and fencing together, on a real node in database mode. */
@Timeout(120)
class ExclusiveTransactionTests {

    private static final String KEY = "order";

    private static ConfigurableApplicationContext context;
    private static Orders orders;
    private static JdbcTemplate jdbc;
    private static TransactionTemplate transaction;

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run("--spring.main.banner-mode=off", "--omnipaxos.mode=database", "--omnipaxos.lease.duration=30s");
        orders = context.getBean(Orders.class);
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        transaction = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
        jdbc.execute("create table stock (n int); insert into stock values (0)");
        orders.fenced(() -> {});
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void reset() {
        jdbc.update("update stock set n = 0");
    }

    @AfterEach
    void nothingIsLeft() {
        await().pollDelay(Duration.ZERO).until(ExclusiveTransactionTests::isFree);
        await().pollDelay(Duration.ZERO)
                .until(() -> jdbc.queryForList("select token from omnipaxos_fence"), List::isEmpty);
    }

    @Test
    void noUpdateIsLostWithOrWithoutAnOuterTransaction() {
        Runnable update = () -> orders.fenced(ExclusiveTransactionTests::increment);
        Runnable caller = () -> {
            for (int round = 0; round < 3; round++) {
                update.run();
                transaction.executeWithoutResult(status -> {
                    update.run();
                    update.run();
                });
            }
        };

        IntStream.range(0, 3).mapToObj(thread -> elsewhere(caller)).toList().forEach(CompletableFuture::join);

        assertThat(stock()).isEqualTo(27);
    }

    @Test
    void aKeyThatIsTakenAgainKeepsTheRowOfTheOuterTransaction() {
        transaction.executeWithoutResult(status -> {
            orders.fenced(() -> {});
            orders.requiresNew(ExclusiveTransactionTests::increment);
            orders.fenced(ExclusiveTransactionTests::increment);
        });

        assertThat(stock()).isEqualTo(2);
    }

    @Test
    void aTaskThatAcquiresTheKeyItselfIsNotFencedByTheLockThatItInherits() {
        AtomicReference<CompletableFuture<?>> task = new AtomicReference<>();

        orders.fenced(() -> task.set(orders.asyncWithLock(ExclusiveTransactionTests::increment)));
        task.get().join();

        assertThat(stock()).isOne();
    }

    @Test
    void aNestedCallThatOutlivesItsCallerCanCommit() {
        CompletableFuture<Void> callerEnded = new CompletableFuture<>();
        AtomicReference<CompletableFuture<?>> nested = new AtomicReference<>();

        orders.fenced(() -> nested.set(orders.stage(() -> orders.async(() -> {
            callerEnded.join();
            transaction.executeWithoutResult(status -> increment());
        }))));
        callerEnded.complete(null);
        nested.get().join();

        assertThat(stock()).isOne();
    }

    @Test
    void aTaskThatOutlivesTheLockIsRefused() {
        CompletableFuture<Void> callerEnded = new CompletableFuture<>();
        AtomicReference<CompletableFuture<?>> task = new AtomicReference<>();

        orders.fenced(() -> orders.fenced(() -> task.set(orders.async(() -> {
            callerEnded.join();
            assertThatExceptionOfType(StaleTokenException.class)
                    .isThrownBy(() -> transaction.executeWithoutResult(status -> increment()));
        }))));
        callerEnded.complete(null);

        task.get().join();
    }

    @Test
    void aCancellationDuringAReactiveCommitKeepsTheLockUntilItHasEnded() {
        ReactiveManager manager = context.getBean(ReactiveManager.class);

        Disposable call = orders.reactive(Mono.just("shipped")).subscribe();
        manager.committing.join();
        call.dispose();

        try {
            assertThat(isFree()).isFalse();
        } finally {
            manager.committed.complete(null);
        }
    }

    @Test
    void aCancellationBeforeAReactiveCommitEndsTheWork() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> cancelled = new CompletableFuture<>();

        Disposable call = orders.reactive(Mono.<String>never()
                        .doOnRequest(demand -> begun.complete(null))
                        .doOnCancel(() -> cancelled.complete(null)))
                .subscribe();
        begun.join();
        call.dispose();

        cancelled.join();
    }

    @Test
    void aManagerMayHaveAnImmutableListOfListeners() {
        ReactiveManager manager = new ReactiveManager();
        manager.setTransactionExecutionListeners(List.of());

        Applications.withoutManager(new FakeLeadership())
                .withBean(ReactiveManager.class, () -> manager)
                .run(started -> assertThat(started).hasNotFailed());
    }

    private static CompletableFuture<Void> elsewhere(Runnable task) {
        return CompletableFuture.runAsync(task, command -> new Thread(command).start());
    }

    private static boolean isFree() {
        Optional<FencedLock> lock = context.getBean(FencedLocks.class).tryLock(KEY);
        lock.ifPresent(FencedLock::close);
        return lock.isPresent();
    }

    private static int stock() {
        return jdbc.queryForObject("select n from stock", Integer.class);
    }

    private static void increment() {
        jdbc.update("update stock set n = ?", stock() + 1);
    }

    static class Orders {

        @Exclusive(key = "'order'", waitFor = "60s", fenced = true)
        @Transactional
        void fenced(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'order'", fenced = true)
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void requiresNew(Runnable body) {
            body.run();
        }

        @Exclusive(key = "'order'", fenced = true)
        CompletableFuture<?> stage(Supplier<CompletableFuture<?>> body) {
            return body.get();
        }

        @Async
        CompletableFuture<?> async(Runnable body) {
            body.run();
            return CompletableFuture.completedFuture(true);
        }

        @Async
        @Exclusive(key = "'order'", waitFor = "60s", fenced = true)
        @Transactional
        CompletableFuture<?> asyncWithLock(Runnable body) {
            body.run();
            return CompletableFuture.completedFuture(true);
        }

        @Exclusive(key = "'order'")
        @Transactional("reactiveManager")
        Mono<String> reactive(Mono<String> work) {
            return work;
        }
    }

    @SuppressWarnings("serial")
    static final class ReactiveManager extends AbstractReactiveTransactionManager {

        final CompletableFuture<Void> committing = new CompletableFuture<>();
        final CompletableFuture<Void> committed = new CompletableFuture<>();

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager,
                Object transaction,
                org.springframework.transaction.TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromFuture(committed, true).doOnRequest(demand -> committing.complete(null));
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @Import({Applications.Transactions.class, Orders.class})
    static class Application {

        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:exclusive-transactions");
            return pool;
        }

        @Bean
        @Primary
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        ReactiveManager reactiveManager() {
            return new ReactiveManager();
        }
    }
}
