package com.example.reactor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.CallbackError;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureTestLeadership
@Timeout(60)
class ReactiveTests {

    private final Sinks.One<String> response = Sinks.one();

    @Autowired
    TestLeadership leadership;

    @Autowired
    Jobs jobs;

    @Autowired
    ReplicatedMaps maps;

    @Autowired
    LeaderOnlyCalls calls;

    @Autowired
    ScheduledTaskHolder scheduled;

    @AfterAll
    static void resetReactor() {
        Hooks.disableAutomaticContextPropagation();
    }

    @Test
    void eachSubscriptionIsAdmittedAndInvokesTheMethod() {
        Mono<Long> work = jobs.mono(() -> Mono.just(leadership.fencingToken()));
        long runs = calls.count(LeaderOnlyCalls.Outcome.RUN);

        assertThatThrownBy(work::block).isInstanceOf(NotLeaderException.class).hasMessageContaining("Jobs.mono()");
        assertThat(leadership.elect().fencingToken()).isEqualTo(work.block());
        assertThat(leadership.elect().fencingToken()).isEqualTo(work.block());
        assertThat(calls.count(LeaderOnlyCalls.Outcome.RUN)).isEqualTo(runs + 2);
    }

    @Test
    void operatorsHaveTheTokenOnAnyThreadButTheSubscriberDoesNot() {
        long token = leadership.elect().fencingToken();

        List<String> seen = jobs.flux(
                        () -> Flux.range(0, 2).publishOn(Schedulers.single()).map(number -> leadership.fencingToken()))
                .map(inside -> inside + " " + leadership.findFencingToken().isPresent())
                .collectList()
                .block();

        assertThat(seen).containsExactly(token + " false", token + " false");
        CompletableFuture<OptionalLong> kept = new CompletableFuture<>();
        Schedulers.single().schedule(() -> kept.complete(leadership.findFencingToken()));
        assertThat(kept.join()).isEmpty();
    }

    @Test
    void lateResponseIsWrittenWithTheOriginalToken() {
        leadership.elect();
        CompletableFuture<?> work = jobs.mono(() -> response.asMono()
                        .flatMap(value -> Mono.fromFuture(maps.get("progress").putAsync("key", value))))
                .toFuture();
        leadership.elect();

        response.tryEmitValue("old");

        assertThatThrownBy(work::join).hasCauseInstanceOf(AppendException.class);
        assertThat(maps.get("progress").get("key")).isEmpty();
    }

    @Test
    void nestedCallOfEarlierWorkIsRejected() {
        leadership.elect();
        Mono<String> nested = jobs.mono(() -> Mono.just("nested"));
        CompletableFuture<String> work =
                jobs.mono(() -> response.asMono().then(nested)).toFuture();
        Mono<String> assembled = leadership.call(token -> jobs.mono(() -> Mono.just("assembled")));
        leadership.elect();

        response.tryEmitValue("old");

        assertThatThrownBy(work::join).hasMessageContaining("earlier leadership");
        assertThatThrownBy(assembled::block).hasMessageContaining("earlier leadership");
    }

    @Test
    void handoverWaitsForCompletion() {
        leadership.elect();
        CompletableFuture<Boolean> stillHeld = jobs.mono(
                        () -> response.asMono().map(value -> leadership.holdsLease(leadership.fencingToken())))
                .toFuture();
        CompletableFuture<Boolean> handover = leadership.resign();
        await().until(() -> !leadership.isLeader());

        response.tryEmitValue("done");

        assertThat(stillHeld.join()).isTrue();
        assertThat(handover.join()).isTrue();
    }

    /** The test kit reports work that is still admitted at the drain timeout. */
    @Test
    void cancellationAndFailureReleaseTheAdmission() {
        leadership.elect();
        jobs.flux(Flux::never).subscribe().dispose();
        assertThatThrownBy(jobs.mono(() -> Mono.error(new IllegalStateException("signalled")))::block)
                .hasMessage("signalled");
        assertThatThrownBy(jobs.mono(() -> {
                    throw new IllegalStateException("thrown");
                })::block)
                .hasMessage("thrown");

        assertThat(leadership.resign().join()).isTrue();

        leadership.revoke();
    }

    @Test
    void drainTimeoutCancelsTheWorkAndSignalsAnError() {
        leadership.elect();
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        CompletableFuture<?> work = jobs.flux(
                        () -> Flux.just(1).concatWith(Flux.never()).doOnCancel(() -> cancelled.complete(null)))
                .collectList()
                .toFuture();

        assertThat(leadership.resign().join()).isTrue();

        cancelled.join();
        assertThatThrownBy(work::join)
                .hasCauseInstanceOf(NotLeaderException.class)
                .hasMessageContaining("was cancelled");
        assertThatThrownBy(leadership::revoke).isInstanceOf(CallbackError.class);
    }

    @Test
    void scheduledMonoIsSkippedOnAFollowerAndRunsOnTheLeader() {
        Runnable trigger =
                scheduled.getScheduledTasks().iterator().next().getTask().getRunnable();
        long skipped = calls.count(LeaderOnlyCalls.Outcome.SKIPPED);

        trigger.run();
        long token = leadership.elect().fencingToken();
        trigger.run();

        assertThat(calls.count(LeaderOnlyCalls.Outcome.SKIPPED)).isEqualTo(skipped + 1);
        assertThat(jobs.runs()).containsExactly(token);
    }

    @Test
    void blockingMethodPassesItsTokenToReactorAndKeepsIt() {
        leadership.elect();
        List<Long> seen = new CopyOnWriteArrayList<>();

        leadership.run(token -> {
            seen.add(Mono.delay(Duration.ofMillis(1))
                    .map(tick -> leadership.fencingToken())
                    .block());
            Mono.just(1)
                    .map(one -> leadership.fencingToken())
                    .contextWrite(other -> other.put("a", "b"))
                    .subscribe(seen::add);

            assertThat(seen).containsExactly(token, token);
        });

        assertThat(leadership.findFencingToken()).isEmpty();
    }

    @Test
    void subscriptionThatOutlivesABlockingMethodKeepsItsToken() {
        long token = leadership.elect().fencingToken();
        CompletableFuture<OptionalLong> seen = new CompletableFuture<>();

        leadership.run(own -> Mono.delay(Duration.ofMillis(1))
                .map(tick -> leadership.findFencingToken())
                .contextCapture()
                .subscribe(seen::complete));

        assertThat(seen.join()).hasValue(token);
    }

    @Test
    void streamInsideTheResultFailsStartup() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.enabled=false")
                .withBean(Streaming.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("returns Flux"));
    }

    static class Streaming {

        @LeaderOnly
        Mono<ResponseEntity<Flux<String>>> body() {
            return Mono.empty();
        }
    }

    static class Jobs {

        private final List<Long> runs = new CopyOnWriteArrayList<>();

        @Autowired
        Leadership leadership;

        @LeaderOnly
        <T> Mono<T> mono(Supplier<Mono<T>> work) {
            return work.get();
        }

        @LeaderOnly
        <T> Flux<T> flux(Supplier<Flux<T>> work) {
            return work.get();
        }

        @LeaderOnly
        @Scheduled(initialDelayString = "1h", fixedDelayString = "1h")
        Mono<Void> job() {
            return Mono.delay(Duration.ofMillis(1))
                    .doOnNext(tick -> runs.add(leadership.fencingToken()))
                    .then();
        }

        List<Long> runs() {
            return runs;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @Import(Jobs.class)
    static class Application {

        @Bean
        NodeSettings shortDrain() {
            return NodeSettings.defaults("test", 1, new ClusterConfiguration(1, List.of(1L), Quorums.majority(1)))
                    .toBuilder()
                    .drainTimeout(Duration.ofSeconds(2))
                    .build();
        }
    }
}
