package com.example.exclusive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@SpringBootTest
@AutoConfigureTestLeadership
@Timeout(60)
class ReactiveExclusiveTests {

    private static final String KEY = "order-1";

    @Autowired
    Orders orders;

    @Autowired
    TestLeadership leadership;

    @Autowired
    Leaderships leaderships;

    @Autowired
    FencedLocks locks;

    @Autowired
    ApplicationContext context;

    @Autowired
    @Qualifier("applicationTaskExecutor")
    AsyncTaskExecutor executor;

    @Test
    void eachSubscriptionTakesTheLockAndReleasesItBeforeItsResult() {
        Mono<Long> call = orders.mono(1L, onAnotherThread(this::token))
                .doOnNext(token -> assertThat(leaderships.currentFence()).isEmpty());

        assertThat(call.repeat(50).collectList().block())
                .doesNotHaveDuplicates()
                .isSorted();
        assertThat(isTaken()).isFalse();
    }

    @Test
    void refusalsAreSignals() {
        leadership.lockElsewhere(KEY);
        Mono<String> taken = orders.mono(1L, Mono.just("ran"));
        Mono<String> withoutKey = orders.mono(null, Mono.just("ran"));

        assertThatExceptionOfType(LockTakenException.class).isThrownBy(taken::block);
        assertThatIllegalArgumentException().isThrownBy(withoutKey::block).withMessageContaining("#id is null");
        assertThat(orders.skipped(1).collectList().block()).isEmpty();
        WebTestClient.bindToApplicationContext(context)
                .build()
                .post()
                .uri("/ship")
                .exchange()
                .expectStatus()
                .isEqualTo(409);
    }

    @Test
    void waitingBlocksNoThread() {
        leadership.lockElsewhere(KEY);
        CompletableFuture<Long> waiting =
                orders.waiting(1, Mono.fromSupplier(this::token)).toFuture();
        assertThat(waiting).isNotDone();

        leadership.unlockElsewhere(KEY);

        assertThat(waiting.join()).isPositive();
    }

    @Test
    void aCancellationAtAnyMomentLeavesNoLock() {
        for (int round = 0; round < 300; round++) {
            Disposable call = orders.waiting(1, Mono.never()).subscribe();
            for (int turns = round % 10; turns > 0; turns--) {
                Thread.yield();
            }
            call.dispose();
        }

        assertThat(orders.waiting(1, Mono.just("free")).block()).isEqualTo("free");
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscribeOn", "publishOn", "subscriber", "periodic"})
    void aCancelledCallKeepsItsLockUntilItsBlockingCallHasEnded(String thread) {
        BlockingCall jdbc = new BlockingCall();
        Mono<?> work = switch (thread) {
            case "subscribeOn" -> onAnotherThread(jdbc);
            case "publishOn" ->
                Mono.just(1).hide().publishOn(Schedulers.boundedElastic()).map(any -> jdbc.get());
            case "periodic" ->
                Flux.interval(Duration.ZERO, Duration.ofDays(1), Schedulers.boundedElastic())
                        .map(tick -> jdbc.get())
                        .then();
            default -> Mono.fromSupplier(jdbc);
        };
        Disposable call =
                orders.mono(1L, work).subscribeOn(Schedulers.boundedElastic()).subscribe();
        jdbc.began.join();

        call.dispose();

        assertLockLastsUntilTheEndOf(jdbc);
    }

    @Test
    void aTimeoutWithinTheMethodKeepsTheLockUntilTheBlockingCallHasEnded() {
        BlockingCall jdbc = new BlockingCall();
        Mono<Boolean> timeout = Mono.fromFuture(jdbc.began).publishOn(Schedulers.parallel());

        assertThatExceptionOfType(RuntimeException.class)
                .isThrownBy(orders.mono(1L, onAnotherThread(jdbc).timeout(timeout))::block)
                .withCauseInstanceOf(TimeoutException.class);

        assertLockLastsUntilTheEndOf(jdbc);
    }

    @Test
    void aTaskThatHasNotStartedDoesNotKeepTheLock() {
        CompletableFuture<Boolean> scheduled = new CompletableFuture<>();
        Mono<Long> work = Flux.merge(
                        Flux.interval(Duration.ofDays(1)),
                        Mono.delay(Duration.ofDays(1)),
                        Mono.<Long>fromRunnable(() -> scheduled.complete(true)))
                .next();
        Disposable call = orders.mono(1L, work).subscribe();
        scheduled.join();

        call.dispose();

        assertThat(orders.waiting(1, Mono.just("free")).block()).isEqualTo("free");
    }

    @Test
    void aTaskThatIsCancelledAsItStartsDoesNotRunWithoutTheLock() {
        orders.mono(1L, Mono.empty()).block();
        BlockingCall start = new BlockingCall();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        AtomicBoolean ran = new AtomicBoolean();
        Mono<Boolean> work = onAnotherThread(() -> ran.getAndSet(true))
                .doFirst(() -> Schedulers.onScheduleHook("slow start", task -> {
                    Schedulers.resetOnScheduleHook("slow start");
                    return () -> {
                        start.get();
                        task.run();
                        ended.complete(true);
                    };
                }));
        Disposable call = orders.mono(1L, work).subscribe();
        start.began.join();

        call.dispose();
        orders.waiting(1, Mono.empty()).block();
        start.mayEnd.complete(true);

        ended.join();
        assertThat(ran).isFalse();
    }

    private void assertLockLastsUntilTheEndOf(BlockingCall jdbc) {
        try {
            assertThat(isTaken()).isTrue();
        } finally {
            jdbc.mayEnd.complete(true);
        }
        assertThat(orders.waiting(1, Mono.just("free")).block()).isEqualTo("free");
    }

    @Test
    void aFailureReleasesTheLock() {
        Mono<Object> failing = orders.mono(1L, Mono.error(new IllegalStateException()));

        assertThatExceptionOfType(IllegalStateException.class).isThrownBy(failing::block);
        assertThat(isTaken()).isFalse();
    }

    @Test
    void operatorsEnterTheLockAgainOnAnyThread() {
        leadership.elect();
        Flux<Long> tokens = Flux.concat(
                onAnotherThread(this::token),
                onAnotherThread(() -> true).flatMap(any -> orders.mono(1L, onAnotherThread(this::token))),
                onAnotherThread(() -> orders.blocking(1, this::token)),
                orders.onLeader(orders.mono(1L, onAnotherThread(() -> orders.blocking(1, this::token)))));

        assertThat(orders.mono(1L, tokens.distinct().collectList()).block()).hasSize(1);
    }

    @Test
    void aBlockingMethodCanWaitForAReactiveOne() {
        orders.blocking(
                1,
                () -> assertThat(orders.mono(1L, onAnotherThread(this::token))
                                .subscribeOn(Schedulers.boundedElastic())
                                .block())
                        .isEqualTo(token()));
    }

    @Test
    void parallelBranchesTakeTurns() {
        AtomicInteger running = new AtomicInteger();
        Mono<Integer> branch = onAnotherThread(running::incrementAndGet)
                .flatMap(seen -> onAnotherThread(running::decrementAndGet).thenReturn(seen));
        Flux<Integer> branches = Flux.range(0, 100).flatMap(each -> orders.waiting(1, branch));

        assertThat(orders.mono(1L, branches.collectList()).block()).hasSize(100).containsOnly(1);
        assertThatExceptionOfType(LockTakenException.class)
                .isThrownBy(
                        orders.mono(1L, Mono.when(orders.mono(1L, Mono.never()), orders.mono(1L, Mono.never())))
                                ::block);
    }

    @Test
    void aTaskOfAnExecutorIsNotPartOfTheChain() {
        leadership.elect();
        Stream.<Supplier<?>>of(
                        () -> orders.blocking(1, this::token),
                        () -> orders.mono(1L, Mono.just(true)).block(),
                        () -> orders.onLeader(onAnotherThread(() -> orders.blocking(1, this::token)))
                                .block())
                .forEach(task -> assertThatExceptionOfType(LockTakenException.class)
                        .isThrownBy(
                                orders.mono(1L, Mono.fromFuture(() -> executor.submitCompletable(task::get)))::block));
    }

    @Test
    void aLostLockFailsTheResultAndNestedCalls() {
        AtomicInteger nested = new AtomicInteger();
        Mono<Object> losing = Mono.fromRunnable(() -> leadership.loseLock(KEY));

        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(orders.mono(1L, losing.thenReturn("done"))::block);
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(
                        orders.mono(1L, losing.then(orders.mono(1L, Mono.fromSupplier(nested::incrementAndGet))))
                                ::block);
        assertThat(nested).hasValue(0);
    }

    private static <T> Mono<T> onAnotherThread(Supplier<T> work) {
        return Mono.fromSupplier(work).subscribeOn(Schedulers.boundedElastic());
    }

    private long token() {
        return leaderships.currentFence().map(Fence::token).orElseThrow();
    }

    private boolean isTaken() {
        Optional<FencedLock> lock = locks.tryLock(KEY);
        lock.ifPresent(FencedLock::close);
        return lock.isEmpty();
    }

    /** Ignores an interrupt, as a JDBC statement does. */
    private static final class BlockingCall implements Supplier<Boolean> {

        final CompletableFuture<Boolean> began = new CompletableFuture<>();
        final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

        @Override
        public Boolean get() {
            began.complete(true);
            return mayEnd.join();
        }
    }

    @RestController
    static class Orders {

        @Exclusive(key = "'order-' + #id")
        <T> Mono<T> mono(Long id, Mono<T> work) {
            return work;
        }

        @Exclusive(key = "'order-' + #id", waitFor = "30s")
        <T> Mono<T> waiting(long id, Mono<T> work) {
            return work;
        }

        @Exclusive(key = "'order-' + #id", otherwise = Exclusive.Otherwise.SKIP)
        Flux<String> skipped(long id) {
            return Flux.just("ran");
        }

        @Exclusive(key = "'order-' + #id")
        <T> T blocking(long id, Supplier<T> work) {
            return work.get();
        }

        @LeaderOnly
        <T> Mono<T> onLeader(Mono<T> work) {
            return work;
        }

        @Exclusive(key = "'order-1'")
        @PostMapping("/ship")
        Mono<String> ship() {
            return Mono.just("shipped");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Orders.class)
    static class Application {}
}
