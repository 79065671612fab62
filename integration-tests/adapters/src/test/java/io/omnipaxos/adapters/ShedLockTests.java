package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.shedlock.OmniPaxosLockProvider;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

/** ShedLock's documented contract, with the providers of different nodes. */
class ShedLockTests {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(400);

    private static TestCluster cluster;

    private String name;

    @BeforeAll
    static void startCluster() {
        cluster = Applications.cluster(Jobs.class).start();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void chooseName(TestInfo test) {
        name = test.getDisplayName();
        cluster.awaitLeader();
    }

    @Test
    void aLockExcludesAllNodesUntilItIsUnlocked() {
        SimpleLock lock = lock(1, HOUR, Duration.ZERO).orElseThrow();
        assertThat(isFree(1)).isFalse();
        assertThat(isFree(2)).isFalse();

        lock.unlock();

        assertThat(isFree(2)).isTrue();
        assertThatIllegalStateException().isThrownBy(lock::unlock);
    }

    @Test
    void oneOfManyConcurrentAttemptsSucceeds() {
        var threads = Executors.newCachedThreadPool();
        List<CompletableFuture<Optional<SimpleLock>>> attempts = LongStream.range(0, 12)
                .mapToObj(each -> CompletableFuture.supplyAsync(() -> lock(1 + each % 3, HOUR, Duration.ZERO), threads))
                .toList();

        List<SimpleLock> acquired =
                attempts.stream().flatMap(attempt -> attempt.join().stream()).toList();

        threads.shutdown();
        acquired.forEach(SimpleLock::unlock);
        assertThat(acquired).hasSize(1);
    }

    @Test
    void lockAtLeastForOutlastsTheUnlock() {
        LockConfiguration configuration = configuration(HOUR, SHORT);
        provider(1).lock(configuration).orElseThrow().unlock();

        assertThat(awaitFree(2)).isAfterOrEqualTo(configuration.getLockAtLeastUntil());
    }

    @Test
    void lockAtMostForEndsALockWhoseUnlockThenHasNoEffect() {
        LockConfiguration configuration = configuration(SHORT, Duration.ZERO);
        SimpleLock expired = provider(1).lock(configuration).orElseThrow();

        assertThat(awaitFree(2)).isAfterOrEqualTo(configuration.getLockAtMostUntil());

        SimpleLock next = lock(1, HOUR, Duration.ZERO).orElseThrow();
        expired.unlock();
        assertThat(isFree(3)).isFalse();
        next.unlock();
    }

    @Test
    void anExtensionReplacesLockAtMostForAndTheLockObject() {
        SimpleLock lock = lock(1, HOUR, Duration.ZERO).orElseThrow();
        Instant before = ClockProvider.now();

        assertThat(lock.extend(SHORT, Duration.ZERO)).isPresent();

        assertThatIllegalStateException().isThrownBy(lock::unlock);
        assertThat(awaitFree(2)).isAfterOrEqualTo(before.plus(SHORT));
    }

    @Test
    @Tag("long")
    @Tag("gate")
    void anExtendedLockOutlastsItsFirstLimit() {
        LockConfiguration first = configuration(Duration.ofSeconds(2), Duration.ZERO);
        SimpleLock extended = provider(1)
                .lock(first)
                .orElseThrow()
                .extend(HOUR, Duration.ZERO)
                .orElseThrow();

        await().until(() -> Instant.now().isAfter(first.getLockAtMostUntil().plus(SHORT)));
        assertThat(isFree(2)).isFalse();

        extended.unlock();
        assertThat(isFree(2)).isTrue();
    }

    @Test
    void anExtensionReplacesLockAtLeastFor() {
        lock(1, HOUR, Duration.ZERO)
                .orElseThrow()
                .extend(HOUR, HOUR)
                .orElseThrow()
                .unlock();

        assertThat(isFree(2)).isFalse();
    }

    @Test
    void anExpiredLockCannotBeExtended() {
        SimpleLock lock = lock(1, SHORT, Duration.ZERO).orElseThrow();
        awaitFree(2);

        assertThat(lock.extend(HOUR, Duration.ZERO)).isEmpty();
        assertThat(isFree(2)).isTrue();
    }

    @Test
    void aLockCannotBeExtendedAfterItsLimitEvenIfItsReleaseIsLate() {
        for (int attempt = 0; attempt < 20; attempt++) {
            SimpleLock lock = lock(1, Duration.ofNanos(1), Duration.ZERO).orElseThrow();

            assertThat(lock.extend(HOUR, Duration.ZERO)).isEmpty();
            assertThat(isFree(2)).isTrue();
        }
    }

    @Test
    void theLimitsOfAReusedConfigurationCountFromEachAcquisition() {
        Instant created = Instant.now().minus(HOUR.multipliedBy(2));
        LockConfiguration reused = new LockConfiguration(created, name, HOUR, Duration.ZERO);
        for (long pid = 1; pid <= 3; pid++) {
            SimpleLock lock = provider(pid).lock(reused).orElseThrow();
            assertThat(provider(pid).lock(reused)).isEmpty();
            assertThat(isFree(pid % 3 + 1)).isFalse();
            lock.unlock();
        }

        provider(1)
                .lock(new LockConfiguration(created, name, HOUR, HOUR))
                .orElseThrow()
                .unlock();
        assertThat(isFree(2)).isFalse();
    }

    @Test
    void namesAreIndependentAndCaseSensitive() {
        SimpleLock lock = lock(1, HOUR, Duration.ZERO).orElseThrow();

        name = name.toUpperCase(Locale.ROOT);

        assertThat(isFree(1)).isTrue();
        lock.unlock();
    }

    @Test
    void onlyTheLatestExtensionIsValidAndOnlyUntilItIsUnlocked() {
        SimpleLock first = lock(1, HOUR, Duration.ZERO).orElseThrow();
        SimpleLock last = first.extend(HOUR, HOUR)
                .flatMap(second -> second.extend(HOUR, Duration.ZERO))
                .orElseThrow();
        assertThatIllegalStateException().isThrownBy(() -> first.extend(HOUR, Duration.ZERO));
        assertThat(isFree(2)).isFalse();

        last.unlock();

        assertThatIllegalStateException().isThrownBy(() -> last.extend(HOUR, Duration.ZERO));
        assertThat(isFree(2)).isTrue();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void anExecutorWithoutAProviderFailsTheStartupWithTheFix(CapturedOutput output) {
        SpringApplicationBuilder application =
                new SpringApplicationBuilder(DefaultExecutor.class).web(WebApplicationType.NONE);

        assertThatException().isThrownBy(application::run);

        assertThat(output).contains("Declare new OmniPaxosLockProvider(fencedLocks) as a bean");
    }

    @Test
    @Tag("long")
    @Tag("gate")
    void aLockOutlastsTheSessionOfItsNodeBecauseItsJobMayStillRun() {
        try (TestCluster own = Applications.cluster(Jobs.class)
                .property("omnipaxos.session.duration", "3s")
                .start()) {
            long leader = own.awaitLeader();
            long follower = leader % 3 + 1;
            assertThat(own.bean(follower, LockProvider.class).lock(configuration(HOUR, Duration.ZERO)))
                    .isPresent();
            assertThat(own.bean(follower, FencedLocks.class).tryLock("session")).isPresent();

            own.isolate(follower);
            await().until(() ->
                    own.bean(leader, FencedLocks.class).tryLock("session").isPresent());

            assertThat(own.bean(leader, LockProvider.class).lock(configuration(HOUR, Duration.ZERO)))
                    .isEmpty();
        }
    }

    @Test
    @Tag("long")
    @Tag("gate")
    void aShutdownWaitsUntilRunningJobsHaveUnlocked() {
        OmniPaxosLockProvider provider = cluster.bean(3, OmniPaxosLockProvider.class);
        SimpleLock lock = lock(3, HOUR, Duration.ZERO).orElseThrow();

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> cluster.stop(3));
        await().until(() -> !provider.isRunning());
        assertThat(stopped).isNotDone();
        lock.unlock();
        stopped.join();

        cluster.restart(3);
        cluster.awaitLeader();
        assertThat(isFree(1)).isTrue();
    }

    @Test
    void annotatedJobsNeedNoProviderBean() {
        Jobs first = cluster.bean(1, Jobs.class);
        Jobs second = cluster.bean(2, Jobs.class);
        StringBuilder runs = new StringBuilder();

        first.run(() -> {
            runs.append("first");
            CompletableFuture.runAsync(() -> second.run(() -> runs.append(", overlapping")))
                    .join();
        });
        second.run(() -> runs.append(", second"));

        assertThat(runs).hasToString("first, second");
    }

    @Test
    void theProviderOfTheApplicationWins() {
        LockProvider own = configuration -> Optional.empty();
        Applications.withTestLeadership(Jobs.class)
                .withBean(LockProvider.class, () -> own)
                .run(context -> assertThat(context).getBean(LockProvider.class).isSameAs(own));
    }

    @Test
    void thereIsNoProviderUnlessShedLockIsEnabled() {
        Applications.withTestLeadership().run(context -> assertThat(context).doesNotHaveBean(LockProvider.class));
        Applications.withTestLeadership(Jobs.class)
                .run(context -> assertThat(context).hasSingleBean(LockProvider.class));
    }

    private LockConfiguration configuration(Duration atMost, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), name, atMost, atLeast);
    }

    private static LockProvider provider(long pid) {
        return cluster.bean(pid, LockProvider.class);
    }

    private Optional<SimpleLock> lock(long pid, Duration atMost, Duration atLeast) {
        return provider(pid).lock(configuration(atMost, atLeast));
    }

    private boolean isFree(long pid) {
        Optional<SimpleLock> lock = lock(pid, HOUR, Duration.ZERO);
        lock.ifPresent(SimpleLock::unlock);
        return lock.isPresent();
    }

    private Instant awaitFree(long pid) {
        await().until(() -> isFree(pid));
        return Instant.now();
    }

    static class DefaultExecutor {

        @Bean
        LockingTaskExecutor executor(LockProvider provider) {
            return new DefaultLockingTaskExecutor(provider);
        }
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Jobs {

        @SchedulerLock(name = "job")
        public void run(Runnable work) {
            LockAssert.assertLocked();
            LockExtender.extendActiveLock(HOUR, Duration.ZERO);
            work.run();
        }
    }
}
