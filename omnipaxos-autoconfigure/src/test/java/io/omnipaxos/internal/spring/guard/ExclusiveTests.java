package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.Exclusive.Otherwise;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.jdbc.FencingToken;
import io.omnipaxos.spring.observation.ExclusiveContext;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Calls of blocking exclusive methods, on a real node that is a cluster of one. */
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("try")
class ExclusiveTests {

    private static final String KEY = "order-1";

    private static ConfigurableApplicationContext context;
    private static Orders orders;
    private static RecordedLocks locks;
    private static JdbcTemplate jdbc;
    private static AsyncTaskExecutor executor;

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "omnipaxos.storage.type=memory",
                        "omnipaxos.single-node=true",
                        "omnipaxos.session.duration=1m",
                        "omnipaxos.names.excluded=excluded",
                        "orders.wait=30s")
                .run();
        orders = context.getBean(Orders.class);
        locks = (RecordedLocks) context.getBean(FencedLocks.class);
        executor = context.getBean("applicationTaskExecutor", AsyncTaskExecutor.class);
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("create table stock (n int); insert into stock values (0)");
        await().until(context.getBean(Leadership.class)::isLeader);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @AfterEach
    void noLockIsLeft() {
        assertThat(isTaken()).isFalse();
        jdbc.update("update stock set n = 0");
        locks.requests.clear();
    }

    @Test
    @Tag("feature")
    void noUpdateIsLost() {
        IntStream.range(0, 200)
                .mapToObj(each -> executor.submitCompletable(() -> orders.transactional(1, ExclusiveTests::increment)))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(stock()).isEqualTo(200);
    }

    @Test
    void theLockIsHeldUntilTheTransactionHasCompleted() {
        List<Boolean> taken = new CopyOnWriteArrayList<>();

        orders.transactional(
                1,
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        taken.add(locks.latest.get(KEY).isHeld());
                    }
                }));

        assertThat(taken).containsExactly(true);
    }

    @Test
    void theLockIsHeldUntilTheTransactionOfTheCallerHasCompleted() {
        new TransactionTemplate(context.getBean(PlatformTransactionManager.class)).executeWithoutResult(status -> {
            orders.transactional(1, ExclusiveTests::increment);
            orders.transactional(1, ExclusiveTests::increment);

            assertThat(CompletableFuture.supplyAsync(ExclusiveTests::isTaken).join())
                    .isTrue();
        });

        assertThat(stock()).isEqualTo(2);
    }

    @Test
    void aTakenLockRejectsOrSkips() {
        try (FencedLock other = locks.tryLock(KEY).orElseThrow()) {
            assertThatExceptionOfType(LockTakenException.class)
                    .isThrownBy(() -> orders.call(1, () -> "ran"))
                    .withMessage("ExclusiveTests.Orders.call() did not run: lock 'order-1' is taken");
            assertThat(orders.skipped(1)).isEmpty();
            assertThat(orders.skipped(2)).contains("ran");
        }
    }

    @Test
    void anUnavailableLockIsNeverSkipped() {
        assertThatExceptionOfType(LockException.class).isThrownBy(() -> orders.skipped(RecordedLocks.UNAVAILABLE));
    }

    @Test
    void anInterruptEndsTheWaitAndIsKept() {
        try (FencedLock other = locks.tryLock(KEY).orElseThrow()) {
            Thread.currentThread().interrupt();
            Throwable failure = catchThrowable(() -> orders.transactional(1, () -> {}));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(failure).isInstanceOf(LockException.class).hasCauseInstanceOf(InterruptedException.class);
        }
    }

    @Test
    void aFailureOfTheMethodReleasesTheLock() {
        assertThatIllegalStateException()
                .isThrownBy(() -> orders.call(1, () -> {
                    throw new IllegalStateException();
                }));
    }

    @Test
    void aKeyThatIsTooLongNamesTheMethod() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.composed("x".repeat(100_000)))
                .withMessageContainingAll("Orders.composed()", "but has 100000");
    }

    @Test
    void theDefaultKeyIsTheMethodWhateverTheProxy() {
        orders.whole();
        context.getBean(Client.class).send();
        context.getBean(Task.class).run();
        orders.composed("composed");

        assertThat(locks.requests)
                .containsExactly(
                        "io.omnipaxos.internal.spring.guard.ExclusiveTests$Orders.whole",
                        "io.omnipaxos.internal.spring.guard.ExclusiveTests$Client.send",
                        "io.omnipaxos.internal.spring.guard.ExclusiveTests$Task.run",
                        "composed");
    }

    @Test
    void nestedCallsShareTheLockAndItsToken() {
        orders.call(1, () -> {
            long token = token();
            assertThat(orders.call(2, () -> orders.call(1, ExclusiveTests::token)))
                    .isEqualTo(token);
            assertThat(orders.call(1, () -> orders.call(1, ExclusiveTests::token)))
                    .isEqualTo(token);
            assertThat(locks.latest.get(KEY))
                    .matches(FencedLock::isHeld)
                    .extracting(FencedLock::fencingToken)
                    .isEqualTo(token);
            return true;
        });

        assertThat(locks.requests).containsExactly(KEY, "order-2");
    }

    @Test
    void aTaskThatInheritsTheTokenDoesNotInheritTheLock() {
        Throwable failure = orders.call(
                1,
                () -> executor.submitCompletable(() -> catchThrowable(() -> orders.call(1, () -> true)))
                        .join());

        assertThat(failure).isInstanceOf(LockTakenException.class);
    }

    @Test
    void anAsyncMethodWaitsForItsCallerAndWritesUnderItsOwnToken() {
        record Started(long token, CompletableFuture<Long> later) {}

        Started started = orders.call(
                1,
                () -> new Started(token(), orders.async(1, () -> {
                    context.getBean(ReplicatedMaps.class).get("orders").put(KEY, "shipped");
                    return token();
                })));

        assertThat(started.later().join()).isGreaterThan(started.token());
    }

    @Test
    void aReturnedStageHoldsTheLockAndCompletesAfterTheRelease() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<Boolean> takenAfterwards = orders.stage(1, work).thenApply(value -> isTaken());
        assertThatExceptionOfType(LockTakenException.class).isThrownBy(() -> orders.call(1, () -> true));

        work.complete("done");

        assertThat(takenAfterwards.join()).isFalse();
    }

    @Test
    void aNestedCallThatOutlivesItsCallerKeepsTheLock() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> nested =
                orders.call(1, () -> List.of(orders.stage(1, work))).get(0);
        assertThat(isTaken()).isTrue();

        work.complete("done");

        assertThat(nested.join()).isEqualTo("done");
    }

    @Test
    void aLostLockRollsTheTransactionBack(CapturedOutput output) {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.transactional(1, () -> {
                    increment();
                    locks.lose();
                }));

        assertThat(stock()).isZero();
        assertThat(output).contains("Orders.transactional() lost lock 'order-1'");
    }

    @Test
    void aLostLockAlsoRollsBackWhatACheckedExceptionOrAPendingStageWouldCommit() {
        IOException checked = new IOException("no label");
        List<Callable<CompletableFuture<String>>> endings = List.of(CompletableFuture::new, () -> {
            throw checked;
        });

        List<Throwable> failures = endings.stream()
                .map(ending -> catchThrowable(() -> orders.transactionalStage(1, () -> {
                    increment();
                    locks.lose();
                    return ending.call();
                })))
                .toList();

        assertThat(stock()).isZero();
        assertThat(failures).hasOnlyElementsOfType(LockLostException.class);
        assertThat(failures.get(1)).hasSuppressedException(checked);
    }

    @Test
    void aLockThatIsLostAfterTheCommitIsReportedWithoutFailingTheCall(CapturedOutput output) {
        orders.transactional(
                1,
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        CompletableFuture.runAsync(locks::lose).join();
                    }
                }));

        assertThat(output).contains("Orders.transactional() lost lock 'order-1'");
    }

    @Test
    void aLostLockFailsAReturnedStage() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = orders.stage(1, work);
        locks.lose();

        work.complete("done");

        assertThat(catchThrowable(result::join)).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aLostLockIsNotEnteredAgain() {
        AtomicInteger runs = new AtomicInteger();

        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.call(1, () -> {
                    locks.lose();
                    return orders.call(1, runs::incrementAndGet);
                }));

        assertThat(runs).hasValue(0);
    }

    @Test
    void theLeaderCheckAndMethodSecurityComeBeforeTheLock() {
        assertThatExceptionOfType(NotLeaderException.class).isThrownBy(orders::ofAnotherLeader);
        assertThatExceptionOfType(AccessDeniedException.class).isThrownBy(orders::denied);

        assertThat(locks.requests).isEmpty();
    }

    @Test
    void theCacheIsReadUnderTheLock() {
        assertThat(orders.cached(1, () -> "first")).isEqualTo("first");
        assertThat(orders.cached(1, () -> "second")).isEqualTo("first");

        assertThat(locks.requests).containsExactly(KEY, KEY);
    }

    @Test
    void eachAttemptOfARetryableMethodTakesTheLock() {
        orders.retried(1, () -> {
            if (locks.requests.size() == 1) {
                locks.lose();
            }
        });

        assertThat(locks.requests).containsExactly(KEY, KEY);
    }

    @Test
    void adviceThatRepeatsTheMethodKeepsTheTokenOfTheLockAndStopsWhenItIsLost() {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        orders.twice(1, () -> tokens.add(token()));
        long token = locks.latest.get(KEY).fencingToken();
        assertThat(tokens).containsExactly(token, token);

        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.twice(1, () -> {
                    tokens.add(token());
                    locks.lose();
                }));
        assertThat(tokens).hasSize(3);
    }

    @Test
    void callsAreObservedByMethodAndOutcome() {
        ObservationRegistry observations = context.getBean(ObservationRegistry.class);
        Observation.createNotStarted("caller", observations)
                .observe(() -> orders.observed(1, () -> {
                    Observation.Context call =
                            observations.getCurrentObservation().getContext();
                    assertThat(call).isInstanceOf(ExclusiveContext.class);
                    assertThat(call.getParentObservation().getContextView().getName())
                            .isEqualTo("caller");
                }));
        try (FencedLock other = locks.tryLock(KEY).orElseThrow()) {
            assertThat(catchThrowable(() -> orders.observed(1, () -> {}))).isNotNull();
        }
        assertThat(catchThrowable(() -> orders.observed(1, locks::lose))).isNotNull();
        assertThat(catchThrowable(() -> orders.observed(1, () -> List.of().get(0))))
                .isNotNull();
        assertThat(catchThrowable(() -> orders.observed(RecordedLocks.UNAVAILABLE, () -> {})))
                .isNotNull();

        MeterRegistry meters = context.getBean(MeterRegistry.class);
        String method = Orders.class.getName() + ".observed";
        assertThat(meters.get("omnipaxos.exclusive").tag("method", method).timers())
                .allMatch(timer -> timer.count() == 1)
                .map(timer -> timer.getId().getTag("outcome"))
                .containsExactlyInAnyOrder("success", "taken", "lost", "failure", "unavailable");
        assertThat(meters.get("omnipaxos.exclusive.wait").tag("method", method).timers())
                .map(Timer::count)
                .containsExactly(5L);
    }

    private static boolean isTaken() {
        Optional<FencedLock> lock = locks.tryLock(KEY);
        lock.ifPresent(FencedLock::close);
        return lock.isEmpty();
    }

    private static long token() {
        return context.getBean(FencingToken.class).value();
    }

    private static int stock() {
        return jdbc.queryForObject("select n from stock", Integer.class);
    }

    private static void increment() {
        jdbc.update("update stock set n = ?", stock() + 1);
    }

    static class Orders {

        @Exclusive(key = "'order-' + #id")
        <T> T call(long id, Supplier<T> work) {
            return work.get();
        }

        @Exclusive(key = "'order-' + #id")
        void observed(long id, Runnable work) {
            work.run();
        }

        @Exclusive(key = "'order-' + #id", waitFor = "${orders.wait}")
        @Transactional
        void transactional(long id, Runnable work) {
            work.run();
        }

        @Exclusive(key = "'order-' + #id", waitFor = "${orders.wait}")
        @Transactional
        CompletableFuture<String> transactionalStage(long id, Callable<CompletableFuture<String>> work)
                throws Exception {
            return work.call();
        }

        @Exclusive(key = "'order-' + #id", otherwise = Otherwise.SKIP)
        Optional<String> skipped(long id) {
            return Optional.of("ran");
        }

        @Exclusive(key = "'order-' + #id")
        CompletableFuture<String> stage(long id, CompletableFuture<String> work) {
            return work;
        }

        @Async
        @Exclusive(key = "'order-' + #id", waitFor = "30s")
        CompletableFuture<Long> async(long id, Supplier<Long> work) {
            return CompletableFuture.completedFuture(work.get());
        }

        @Exclusive
        void whole() {}

        @Serialized("#p0")
        void composed(String key) {}

        @Exclusive
        @LeaderOnly(name = "excluded")
        void ofAnotherLeader() {}

        @Exclusive
        @PreAuthorize("false")
        void denied() {}

        @Exclusive(key = "'order-' + #id")
        @Cacheable(cacheNames = "orders", key = "#id")
        String cached(long id, Supplier<String> load) {
            return load.get();
        }

        @Exclusive(key = "'order-' + #id")
        @Retryable(delay = 1)
        void retried(long id, Runnable work) {
            work.run();
        }

        @LeaderOnly
        @Exclusive(key = "'order-' + #id")
        void twice(long id, Runnable work) {
            work.run();
        }
    }

    @Exclusive
    @Retention(RetentionPolicy.RUNTIME)
    @interface Serialized {

        @AliasFor(annotation = Exclusive.class, attribute = "key")
        String value();
    }

    interface Client {

        @Exclusive
        void send();
    }

    interface Task extends Runnable {

        @Exclusive
        @Override
        void run();
    }

    /** Records the requests, and lets a test take a lock away from its holder. */
    static final class RecordedLocks implements FencedLocks {

        static final long UNAVAILABLE = 503;

        final List<String> requests = new CopyOnWriteArrayList<>();
        final Map<String, FencedLock> latest = new ConcurrentHashMap<>();

        private final FencedLocks locks;

        RecordedLocks(FencedLocks locks) {
            this.locks = locks;
        }

        @Override
        public Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil)
                throws InterruptedException {
            requests.add(key);
            if (key.equals("order-" + UNAVAILABLE)) {
                throw new LockException(LockException.Reason.UNAVAILABLE, "no quorum", null);
            }
            Optional<FencedLock> lock = locks.tryLock(key, timeout, keepUntil);
            lock.ifPresent(held -> latest.put(key, held));
            return lock;
        }

        @Override
        public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
            return locks.acquire(key, timeout, keepUntil);
        }

        void lose() {
            latest.get(KEY).close();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableAsync
    @EnableCaching
    @EnableMethodSecurity
    @EnableResilientMethods
    @Import(Orders.class)
    static class Application {

        @Bean
        static BeanPostProcessor recordLocks() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String beanName) {
                    return bean instanceof FencedLocks real ? new RecordedLocks(real) : bean;
                }
            };
        }

        /** Stands for advice that retries inside the guards. */
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor repeat() {
            NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> {
                Throwable unused = catchThrowable(((ProxyMethodInvocation) call).invocableClone()::proceed);
                return call.proceed();
            });
            advisor.setMappedName("twice");
            return advisor;
        }

        @Bean
        Client client() {
            return ProxyFactory.getProxy(Client.class, (MethodInterceptor)
                    call -> call.getMethod().getName().equals("toString") ? "client" : null);
        }

        @Bean
        Task task() {
            return new Task() {
                @Override
                public void run() {}
            };
        }

        @Bean
        DataSource dataSource() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }

        @Bean
        CacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }
}
