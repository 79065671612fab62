package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import reactor.core.publisher.Mono;

/** An application that starts or stops a job without {@link ScheduledJobs}. */
class JobControlTests {

    private static final Duration A_MOMENT = Duration.ofMillis(300);
    private static final String RARELY = "0 0 0 29 2 *";

    private ConfigurableApplicationContext context;
    private Imports imports;

    @BeforeEach
    void start() {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run("--omnipaxos.storage.type=memory");
        imports = context.getBean(Imports.class);
        await().until(context.getBean(Leadership.class)::isLeader);
    }

    @AfterEach
    void close() {
        imports.finish();
        context.close();
    }

    @Test
    void directCallsWaitForARun() {
        beginRun("imports.load");

        CompletableFuture<?> first = imports.load().toFuture();
        CompletableFuture<?> second = imports.load().toFuture();
        await().during(A_MOMENT).until(() -> imports.calls() == 1);
        imports.finish();

        CompletableFuture.allOf(first, second).join();
        assertThat(imports.calls()).isEqualTo(3);
    }

    @Test
    void aRunWaitsForADirectCall() {
        imports.load().subscribe();

        context.getBean(ScheduledJobs.class).requestRun("imports.load").join();
        await().during(A_MOMENT).until(() -> imports.calls() == 1);
        imports.finish();

        await().until(() -> imports.calls() == 2);
    }

    @Test
    void aCancelledCallGivesUpItsTurn() {
        imports.load().subscribe();
        imports.load().subscribe().dispose();
        imports.finish();

        beginRun("imports.load");

        assertThat(imports.calls()).isEqualTo(2);
    }

    @Test
    void aMethodWithALockDoesNotWait() {
        beginRun("imports.locked");

        imports.locked();

        assertThat(imports.calls()).isOne();
    }

    @Test
    void theTimesOfStoppedTimersAreSkipped() {
        var processor = context.getBean(ScheduledAnnotationBeanPostProcessor.class);
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        Feed feed = context.getBean(Feed.class);
        await().until(() -> !feed.times().isEmpty());

        processor.postProcessBeforeDestruction(feed, "feed");
        Instant stopped = Instant.now();
        await().until(() -> Instant.now().isAfter(stopped.plusSeconds(4)));
        Instant started = Instant.now();
        processor.postProcessAfterInitialization(feed, "feed");

        await().until(() -> feed.times().stream().anyMatch(started::isBefore));
        assertThat(feed.times()).noneMatch(time -> time.isAfter(stopped.plusSeconds(1)) && time.isBefore(started));
        assertThat(jobs.record("feed.poll").totals().skipped()).isPositive();
    }

    private void beginRun(String job) {
        int before = imports.calls();
        context.getBean(ScheduledJobs.class).requestRun(job).join();
        await().until(() -> imports.calls() > before);
    }

    static class Imports {

        private final AtomicInteger calls = new AtomicInteger();
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        @LeaderOnly
        @Scheduled(cron = RARELY)
        Mono<Void> load() {
            return Mono.fromRunnable(calls::incrementAndGet).then(Mono.fromFuture(result));
        }

        @LeaderOnly
        @Exclusive(otherwise = Exclusive.Otherwise.SKIP)
        @Scheduled(cron = RARELY)
        void locked() {
            calls.incrementAndGet();
            result.join();
        }

        int calls() {
            return calls.get();
        }

        void finish() {
            result.complete(null);
        }
    }

    static class Feed {

        private final List<Instant> times = new CopyOnWriteArrayList<>();

        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        void poll() {
            times.add(ScheduledRun.current().orElseThrow().scheduledTime());
        }

        List<Instant> times() {
            return times;
        }
    }

    @EnableScheduling
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Application {

        @Bean
        Imports imports() {
            return new Imports();
        }

        @Bean
        Feed feed() {
            return new Feed();
        }

        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setPoolSize(2);
            return scheduler;
        }
    }
}
