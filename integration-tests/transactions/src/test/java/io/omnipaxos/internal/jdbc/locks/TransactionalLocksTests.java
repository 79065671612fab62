package io.omnipaxos.internal.jdbc.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.jdbc.fencing.Fencing;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import io.omnipaxos.spring.shedlock.OmniPaxosLockProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Locks inside transactions, on a real node that is a cluster of one. */
@ExtendWith(OutputCaptureExtension.class)
class TransactionalLocksTests {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration WAIT = Duration.ofSeconds(30);

    private static ConfigurableApplicationContext context;
    private static ExecutorService threads;
    private static FencedLocks locks;
    private static JdbcTemplate jdbc;

    private String key;

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "omnipaxos.storage.type=memory", "omnipaxos.single-node=true", "omnipaxos.session.duration=1m")
                .run();
        threads = Executors.newFixedThreadPool(4);
        locks = context.getBean(FencedLocks.class);
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("create table stock (n int); insert into stock values (0)");
    }

    @AfterAll
    static void stop() {
        threads.shutdownNow();
        context.close();
    }

    @BeforeEach
    void reset(TestInfo test) {
        key = test.getTestMethod().orElseThrow().getName();
        jdbc.update("update stock set n = 0");
    }

    @AfterEach
    void noLockIsLeft() {
        assertThat(isFree(key)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "registry", "shedlock"})
    void noUpdateIsLost(String api) {
        OmniPaxosLockRegistry registry = new OmniPaxosLockRegistry(locks);
        Runnable update = () -> inTransaction(() -> {
            AutoCloseable lock = switch (api) {
                case "locks" -> locks.tryLock(key, WAIT).orElseThrow();
                case "registry" -> {
                    Lock obtained = registry.obtain(key);
                    obtained.lock();
                    yield obtained::unlock;
                }
                default -> {
                    Optional<SimpleLock> acquired = Optional.empty();
                    while (acquired.isEmpty()) {
                        acquired = shedLock(Duration.ZERO);
                    }
                    yield acquired.get()::unlock;
                }
            };
            increment();
            lock.close();
        });

        IntStream.range(0, 400)
                .mapToObj(each -> CompletableFuture.runAsync(update, threads))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(stock()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback", "read-only"})
    void aReleasedLockIsTakenUntilItsTransactionCompletes(String kind) {
        TransactionTemplate template = template(PROPAGATION_REQUIRED);
        template.setReadOnly(kind.equals("read-only"));
        template.executeWithoutResult(status -> {
            FencedLock lock = lock();
            assertThat(lock.release()).isCompletedWithValue(true);
            lock.close();

            assertThat(lock.isHeld()).isFalse();
            assertThat(lock.releaseAfter(Duration.ZERO)).isFalse();
            assertThat(lock.keepUntil(Instant.now().plus(HOUR))).isCompletedWithValue(false);
            assertThat(isFree(key)).isFalse();
            if (kind.equals("rollback")) {
                status.setRollbackOnly();
            }
        });
    }

    @Test
    void theThreadTakesAClosedLockAgainButNotAnOpenOne() {
        inTransaction(() -> {
            FencedLock first = lock();
            assertThat(locks.tryLock(key)).isEmpty();
            first.close();

            FencedLock second = locks.acquire(key, Duration.ZERO).join().orElseThrow();
            first.close();

            assertThat(second.isHeld()).isTrue();
            assertThat(second.fencingToken()).isEqualTo(first.fencingToken());
            assertThat(first.isHeld()).isFalse();
            assertThat(locks.tryLock(key)).isEmpty();
            second.close();
        });
    }

    @Test
    void anOpenLockOutlastsItsTransaction() {
        FencedLock lock = template(PROPAGATION_REQUIRED).execute(status -> {
            lock().close();
            return lock();
        });

        assertThat(lock.isHeld()).isTrue();
        assertThat(isFree(key)).isFalse();
        lock.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NESTED, PROPAGATION_NOT_SUPPORTED})
    void anInnerScopeTakesTheLockOfTheOuterTransactionAndLeavesItTaken(int propagation) {
        inTransaction(() -> {
            lock().close();
            in(propagation, () -> lock().close());

            assertThat(isFree(key)).isFalse();
        });
    }

    @Test
    void aLockOfAnIndependentTransactionEndsWithItAndThatOfANestedOneDoesNot() {
        inTransaction(() -> {
            in(PROPAGATION_REQUIRES_NEW, () -> lock().close());
            assertThat(isFree(key)).isTrue();

            in(PROPAGATION_NESTED, () -> lock().close());
            assertThat(isFree(key)).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED})
    void aLockFromBeforeTheOuterTransactionProtectsItWhenClosedInAnInnerScope(int propagation) {
        FencedLock lock = lock();
        inTransaction(() -> {
            in(propagation, lock::close);

            assertThat(isFree(key)).isFalse();
        });
    }

    /** A Kafka transaction has no synchronization. */
    @ParameterizedTest
    @ValueSource(
            ints = {
                DataSourceTransactionManager.SYNCHRONIZATION_ALWAYS,
                DataSourceTransactionManager.SYNCHRONIZATION_NEVER
            })
    void anInnerTransactionOfAnotherManagerDoesNotEndTheLockOfTheOuterOne(int synchronization) {
        DataSourceTransactionManager other =
                new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        other.setTransactionSynchronization(synchronization);

        inTransaction(() -> {
            new TransactionTemplate(other).executeWithoutResult(status -> {
                FencedLock lock = lock();
                increment();
                lock.close();
            });
            assertThat(isFree(key)).isFalse();
        });
    }

    @Test
    void withoutAnActualTransactionALockIsReleasedAtOnce() {
        in(PROPAGATION_SUPPORTS, () -> {
            lock().close();

            assertThat(isFree(key)).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void locksOfCompletionCallbacksDoNotLeak(boolean usedBefore) {
        List<String> phases = new ArrayList<>();
        inTransaction(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    lock().close();
                    phases.add("commit");
                }

                @Override
                public void afterCompletion(int status) {
                    lock().close();
                    in(PROPAGATION_REQUIRES_NEW, () -> lock().close());
                    in(PROPAGATION_REQUIRED, () -> lock().close());
                    phases.add("completion");
                }
            });
            if (usedBefore) {
                lock().close();
            }
        });

        assertThat(phases).containsExactly("commit", "completion");
    }

    @Test
    void aLockThatAnotherThreadClosesStillProtectsTheTransactionThatRequestedIt() {
        inTransaction(() -> {
            FencedLock lock = locks.acquire(key, WAIT).join().orElseThrow();
            CompletableFuture.runAsync(lock::close, threads).join();

            assertThat(isFree(key)).isFalse();
        });
    }

    @Test
    void aCancelledRequestIsWithdrawn() {
        Coordinator coordinator = context.getBean(Coordinator.class);
        FencedLock holder = lock();
        inTransaction(() -> {
            assertThat(locks.acquire(key, HOUR).cancel(false)).isTrue();

            assertThat(coordinator.status().locksWaiting()).isZero();
        });
        holder.close();
        await().until(() -> isFree(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"open", "closed", "closed and acquired anew", "in a later synchronization"})
    void aLostLockFailsTheCommit(String state) {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> inTransaction(() -> {
                    FencedLock lock = lock();
                    increment();
                    if (state.startsWith("in a later")) {
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCommit(boolean readOnly) {
                                expire(lock);
                            }
                        });
                        return;
                    }
                    expire(lock);
                    if (state.startsWith("closed")) {
                        assertThat(lock.release()).isCompletedWithValue(false);
                    }
                    if (state.endsWith("anew")) {
                        lock().close();
                    }
                }))
                .withMessageContaining("Lock '" + key + "' was lost");

        assertThat(stock()).isZero();
    }

    @Test
    void aLockThatIsLostDuringASynchronizationFailsTheCommit() {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> inTransaction(() -> {
                    FencedLock lock = lock();
                    increment();
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCompletion() {
                            expire(lock);
                        }
                    });
                }));

        assertThat(stock()).isZero();
    }

    @Test
    void aTransactionManagerThatIsNoBeanAlsoKeepsAndVerifiesLocks() {
        TransactionTemplate own = new TransactionTemplate(new DataSourceTransactionManager(jdbc.getDataSource()));

        own.executeWithoutResult(status -> {
            lock().close();
            assertThat(isFree(key)).isFalse();
        });
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> own.executeWithoutResult(status -> expire(lock())));
    }

    @Test
    void aKeptKeyIsRefusedToItsOwnTransactionUntilThatTime() {
        inTransaction(() -> {
            shedLock(Duration.ZERO).orElseThrow().unlock();
            shedLock(HOUR).orElseThrow().unlock();
            assertThat(shedLock(Duration.ZERO)).isEmpty();

            Instant until = Instant.now().plusMillis(200);
            locks.tryLock(key, Duration.ZERO, until).orElseThrow().close();
            locks.tryLock(key, WAIT).orElseThrow().close();
            assertThat(Instant.now()).isAfterOrEqualTo(until);
        });
        assertThat(shedLock(Duration.ZERO)).isEmpty();
        await().until(() -> isFree(key));
    }

    @Test
    void theDelayOfAClosedLockDoesNotEndTheNextOne() {
        inTransaction(() -> {
            FencedLock first = lock();
            FencedLock clock = CompletableFuture.supplyAsync(
                            () -> locks.tryLock("clock").orElseThrow(), threads)
                    .join();
            first.releaseAfter(Duration.ofSeconds(1));
            clock.releaseAfter(Duration.ofSeconds(1));
            first.close();

            try (FencedLock second = lock()) {
                await().until(() -> !clock.isHeld());
                assertThat(second.isHeld()).isTrue();
            }
        });
    }

    @Test
    void aLockInsideAReactiveTransactionIsReportedAndOneAroundItIsNot(CapturedOutput output) {
        TransactionalOperator operator =
                TransactionalOperator.create(context.getBean(ReactiveTransactionManager.class));
        Disposable unrelated = operator.transactional(Mono.never()).subscribe();
        FencedLock around = lock();
        operator.transactional(Mono.just("work")).block();
        around.close();
        unrelated.dispose();
        assertThat(output).doesNotContain("reactive transaction");

        operator.transactional(Mono.fromRunnable(() -> lock().close()))
                .repeat(1)
                .blockLast();

        assertThat(output.getAll()).containsOnlyOnce("was released while a reactive transaction was open");
    }

    @Test
    void aTransactionThatHoldsAClosedLockDoesNotWaitForAnotherOneForever() {
        FencedLocks impatient = new TransactionalLocks(
                context.getBean(Coordinator.class).locks(), Fencing.of(context), Duration.ofMillis(50));
        Lock taken = new OmniPaxosLockRegistry(impatient, "").obtain("taken");

        try (FencedLock other = locks.tryLock("taken").orElseThrow()) {
            inTransaction(() -> {
                assertThat(impatient.tryLock(other.key(), Duration.ofMillis(100)))
                        .isEmpty();
                impatient.tryLock(key).orElseThrow().close();

                assertThat(impatient.tryLock(other.key(), Duration.ofMillis(50)))
                        .isEmpty();
                assertThatExceptionOfType(LockException.class)
                        .isThrownBy(taken::lock)
                        .withMessageContaining("still holds the closed lock '" + key + "'");
                assertThatExceptionOfType(LockException.class).isThrownBy(taken::lockInterruptibly);
            });
        }
    }

    private FencedLock lock() {
        return locks.tryLock(key).orElseThrow();
    }

    private Optional<SimpleLock> shedLock(Duration atLeast) {
        return new OmniPaxosLockProvider(locks).lock(new LockConfiguration(Instant.now(), key, HOUR, atLeast));
    }

    private void expire(FencedLock lock) {
        lock.releaseAfter(Duration.ZERO);
        await().pollInterval(Duration.ofMillis(5)).until(() -> isFree(key));
    }

    private static boolean isFree(String key) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            Optional<FencedLock> lock = locks.tryLock(key);
                            lock.ifPresent(FencedLock::close);
                            return lock.isPresent();
                        },
                        threads)
                .join();
    }

    private static int stock() {
        return jdbc.queryForObject("select n from stock", Integer.class);
    }

    private static void increment() {
        jdbc.update("update stock set n = ?", stock() + 1);
    }

    private static void inTransaction(Work work) {
        in(PROPAGATION_REQUIRED, work);
    }

    private static void in(int propagation, Work work) {
        template(propagation).executeWithoutResult(status -> {
            try {
                work.run();
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        });
    }

    private static TransactionTemplate template(int propagation) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    private interface Work {

        void run() throws Exception;
    }

    private static final class ReactiveManager extends AbstractReactiveTransactionManager {

        private static final long serialVersionUID = 1L;

        @Override
        protected Object doGetTransaction(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager,
                Object transaction,
                TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager,
                GenericReactiveTransaction status) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doRollback(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager,
                GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Application {

        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:transactional-locks");
            return pool;
        }

        @Bean
        ReactiveTransactionManager reactiveTransactionManager() {
            return new ReactiveManager();
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }
    }
}
