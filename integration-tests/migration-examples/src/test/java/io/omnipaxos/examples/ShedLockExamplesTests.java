package io.omnipaxos.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.shedlock.MigratingLockProvider;
import io.omnipaxos.spring.shedlock.OmniPaxosLockProvider;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.inmemory.InMemoryLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.TaskScheduler;

/** Docs: migration from ShedLock. */
class ShedLockExamplesTests {

    private final LockProvider locks = new InMemoryLockProvider();
    private final AtomicInteger written = new AtomicInteger();
    private final Reports reports = written::incrementAndGet;

    @Test
    void theReportIsWrittenUnderTheLockOfTheConfiguration() {
        try (ExampleNode node = ExampleNode.old(
                context -> {
                    context.registerBean(Reports.class, () -> reports);
                    context.registerBean(TaskScheduler.class, () -> mock(TaskScheduler.class)); // no time passes here
                },
                ShedLockConfiguration.class,
                ReportWithShedLock.class)) {
            node.get(ReportWithShedLock.class).write();
            node.get(ReportWithShedLock.class).write(); // within lockAtLeastFor

            assertThat(written).hasValue(1);
        }
    }

    @Test
    void withBothTheLeaderLeavesARunToAnOldNodeThatHoldsTheLock() {
        try (ExampleNode leader = leaderWithBoth()) {
            Runnable meanwhile = () -> runElsewhere(leader.get(ReportWithShedLockOnLeader.class)::write);
            try (ExampleNode old = ExampleNode.old(
                    context -> sharing(context, meanwhile::run), SharedLocks.class, ReportWithShedLock.class)) {
                old.get(ReportWithShedLock.class).write();
            }
        }

        assertThat(written).hasValue(0);
    }

    @Test
    void withBothTheLeaderWritesWhereNobodyElseDoes() {
        try (ExampleNode leader = leaderWithBoth()) {
            leader.get(ReportWithShedLockOnLeader.class).write();
        }

        assertThat(written).hasValue(1);
    }

    @Test
    void withBothANodeThatDoesNotLeadTakesNoLockFromTheOthers() {
        try (ExampleNode follower = ExampleNode.neverLeading(
                        context -> sharing(context, reports), SharedLocks.class, ReportWithShedLockOnLeader.class);
                ExampleNode old = ExampleNode.old(
                        context -> sharing(context, reports), SharedLocks.class, ReportWithShedLock.class)) {
            assertThatThrownBy(follower.get(ReportWithShedLockOnLeader.class)::write)
                    .isInstanceOf(NotLeaderException.class);
            assertThat(written).hasValue(0);

            old.get(ReportWithShedLock.class).write();
            assertThat(written).hasValue(1);
        }
    }

    @Test
    void afterwardsTheLeaderWritesAndNobodyElse() {
        try (ExampleNode leader = ExampleNode.leading(context -> sharing(context, reports), ReportOnLeader.class);
                ExampleNode follower =
                        ExampleNode.neverLeading(context -> sharing(context, reports), ReportOnLeader.class)) {
            assertThatThrownBy(follower.get(ReportOnLeader.class)::write).isInstanceOf(NotLeaderException.class);
            assertThat(written).hasValue(0);

            leader.get(ReportOnLeader.class).write();
            assertThat(written).hasValue(1);
        }
    }

    @Test
    void theControllerRequestsARunOfTheJob() throws InterruptedException {
        CountDownLatch ran = new CountDownLatch(1);
        try (ExampleNode leader = ExampleNode.leading(
                context -> {
                    context.registerBean(Reports.class, () -> ran::countDown);
                    context.registerBean("report", ReportWithShedLockOnLeader.class);
                },
                ShedLockConfiguration.class,
                ReportController.class)) {
            leader.get(ReportController.class).write();

            assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void bothProvidersWorkWhileBeansAreInitialized() {
        try (ExampleNode node = ExampleNode.leading(context -> sharing(context, reports), LocksAtStartup.class)) {
            assertThat(node.get(LocksAtStartup.class).locked).isTrue();
        }
    }

    @Test
    void bothProvidersExcludeTheReleasesBeforeAndAfter() {
        try (ExampleNode node = ExampleNode.leading(context -> {})) {
            LockProvider next = new OmniPaxosLockProvider(node.get(FencedLocks.class));
            LockProvider both = new MigratingLockProvider(locks, node.get(FencedLocks.class));
            LockConfiguration job =
                    new LockConfiguration(ClockProvider.now(), "job", Duration.ofHours(1), Duration.ZERO);

            for (LockProvider other : List.of(locks, next)) {
                SimpleLock ofOther = other.lock(job).orElseThrow();
                assertThat(both.lock(job)).isEmpty();
                ofOther.unlock();

                SimpleLock ofBoth = both.lock(job).orElseThrow();
                assertThat(other.lock(job)).isEmpty();
                ofBoth.unlock();
            }
        }
    }

    @Test
    void bothProvidersExtendTheirLocks() {
        try (ExampleNode node = ExampleNode.leading(context -> {})) {
            LockProvider next = new OmniPaxosLockProvider(node.get(FencedLocks.class));
            LockProvider both = new MigratingLockProvider(locks, node.get(FencedLocks.class));
            LockConfiguration job =
                    new LockConfiguration(ClockProvider.now(), "job", Duration.ofHours(1), Duration.ZERO);

            both.lock(job)
                    .orElseThrow()
                    .extend(Duration.ofHours(2), Duration.ofHours(2))
                    .orElseThrow()
                    .unlock();

            assertThat(locks.lock(job)).as("within the new lockAtLeastFor").isEmpty();
            assertThat(next.lock(job)).isEmpty();
        }
    }

    @Test
    void aFailedExtensionLeavesBothLocksToBeUnlocked() {
        try (ExampleNode node = ExampleNode.leading(context -> {})) {
            LockProvider unextensible = job -> locks.lock(job).map(lock -> lock::unlock);
            LockProvider both = new MigratingLockProvider(unextensible, node.get(FencedLocks.class));
            LockConfiguration job =
                    new LockConfiguration(ClockProvider.now(), "job", Duration.ofHours(1), Duration.ZERO);
            SimpleLock lock = both.lock(job).orElseThrow();

            assertThatThrownBy(() -> lock.extend(Duration.ofHours(2), Duration.ZERO))
                    .isInstanceOf(UnsupportedOperationException.class);
            lock.unlock();

            both.lock(job).orElseThrow().unlock();
        }
    }

    private ExampleNode leaderWithBoth() {
        return ExampleNode.leading(
                context -> sharing(context, reports), SharedLocks.class, ReportWithShedLockOnLeader.class);
    }

    private void sharing(AnnotationConfigApplicationContext context, Reports reportsOfNode) {
        context.registerBean(LockProvider.class, () -> locks);
        context.registerBean(Reports.class, () -> reportsOfNode);
    }

    /** As on another node: ShedLock lets the thread that holds a lock pass. */
    private static void runElsewhere(Runnable work) {
        Thread thread = new Thread(work, "another node");
        thread.start();
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class SharedLocks {}

    static class LocksAtStartup {

        final boolean locked;

        LocksAtStartup(LockProvider former, FencedLocks locks) {
            Optional<SimpleLock> lock = new MigratingLockProvider(former, locks)
                    .lock(new LockConfiguration(ClockProvider.now(), "seed", Duration.ofHours(1), Duration.ZERO));
            locked = lock.isPresent();
            lock.ifPresent(SimpleLock::unlock);
        }
    }
}
