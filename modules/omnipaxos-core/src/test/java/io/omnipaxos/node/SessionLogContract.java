package io.omnipaxos.node;

import static io.omnipaxos.internal.node.apply.Journal.bytes;
import static io.omnipaxos.node.NodeCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.locks.LockRelease;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.node.apply.Journal;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.internal.node.runtime.ServiceLogContract;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** What every log must do for the service that keeps sessions. */
@SuppressWarnings("try")
public abstract class SessionLogContract extends ServiceLogContract {

    private final Journal journal = new Journal(Services.APPLICATION, 1);
    private final Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
    private final FencedLocks locks = coordinator.locks();

    private ServiceLog open() {
        return open(new Services(journal, List.of(coordinator), null));
    }

    @Test
    void opensNoSessionUntilOneIsNeeded() {
        ServiceLog log = open();
        log.append(Services.APPLICATION, bytes("a")).join();
        assertThat(coordinator.status().openSessions()).isZero();

        locks.tryLock("key").orElseThrow().close();

        assertThat(coordinator.status().openSessions()).isOne();
        assertThat(coordinator.countLocks()).isZero();
    }

    @Test
    void releasesALockByForceWithoutKeepingIt() {
        open();
        FencedLock lock =
                locks.acquire("key", Duration.ZERO, Instant.MAX).join().orElseThrow();
        CompletableFuture<Optional<FencedLock>> next = locks.acquire("key", Duration.ofMinutes(1));

        LockRelease release = coordinator
                .releaseLock("key", lock.fencingToken(), Duration.ofMinutes(1))
                .join();

        assertThat(release.outcome()).isEqualTo(LockRelease.Outcome.RELEASED);
        assertThat(lock.isHeld()).isFalse();
        assertThat(lock.release().join()).isFalse();
        assertThat(next.join().orElseThrow().isHeld()).isTrue();
    }

    @Test
    void renewsASessionWithoutAppending() {
        ServiceLog log = open();
        assertThat(locks.tryLock("key")).isPresent();
        long index = log.readBarrier().join();
        AtomicReference<Duration> shortest = new AtomicReference<>(Duration.ofDays(1000));

        await(
                () -> {
                    Duration remaining = coordinator.status().leaseRemaining();
                    return remaining.compareTo(shortest.getAndSet(remaining)) > 0 || remaining.toDays() > 0;
                },
                "the lease was not extended");

        assertThat(log.readBarrier().join()).isEqualTo(index);
    }

    @Test
    void grantsALockInTheOrderOfArrival() throws InterruptedException {
        open();
        FencedLock first = locks.tryLock("key").orElseThrow();
        CompletableFuture<Optional<FencedLock>> second = locks.acquire("key", Duration.ofMinutes(1));
        CompletableFuture<Optional<FencedLock>> third = locks.acquire("key", Duration.ofMinutes(1));
        assertThat(locks.tryLock("key")).isEmpty();
        assertThat(locks.tryLock("key", Duration.ofMillis(20))).isEmpty();

        first.close();
        FencedLock next = second.join().orElseThrow();

        assertThat(first.isHeld()).isFalse();
        assertThat(third).isNotDone();
        assertThat(next.release().join()).isTrue();
        assertThat(third.join().orElseThrow().fencingToken())
                .isGreaterThan(next.fencingToken())
                .isGreaterThan(first.fencingToken());
    }

    @Test
    void fencesCommandsByTheirLockAndNotByTheLeader() {
        ServiceLog log = open();
        FencedLock lock = locks.tryLock("key").orElseThrow();

        try (Admission.Scope scope = lock.bind()) {
            lead().close();
            log.append(Services.APPLICATION, bytes("held")).join();
            lock.close();
            assertThat(outcome(log.append(Services.APPLICATION, bytes("released"))))
                    .isEqualTo(AppendException.Outcome.STALE_TOKEN);
        }

        assertThat(journal.text()).isEqualTo("held");
        assertThat(journal.lastToken()).isEqualTo(lock.fencingToken());
    }

    @Test
    void fencesCommandsByEveryEnclosingName() {
        ServiceLog log = open();
        Leadership invoices = coordinator.leaderships().get("invoices");
        await(invoices::isLeader, "the name was not assigned");

        try (FencedLock lock = locks.tryLock("key").orElseThrow();
                Admission work = invoices.admit();
                Admission.Scope outer = work.bind();
                Admission.Scope inner = lock.bind()) {
            log.append(Services.APPLICATION, bytes("both")).join();
            coordinator.revoke("invoices", "test");
            await(invoices::isLeader, "the name was not assigned again");

            assertThat(outcome(log.append(Services.APPLICATION, bytes("stale"))))
                    .isEqualTo(AppendException.Outcome.STALE_TOKEN);
        }
        assertThat(journal.text()).isEqualTo("both");
    }

    @Test
    void inheritedContextKeepsItsFencesAfterTheirScopesCloseInAnyOrder() {
        ServiceLog log = open();
        Leadership invoices = coordinator.leaderships().get("invoices");
        await(invoices::isLeader, "the name was not assigned");
        Admission work = invoices.admit();
        Admission.Scope outer = work.bind();
        Admission.Scope inner = locks.tryLock("key").orElseThrow().bind();
        WorkContext inherited = WorkContext.current();
        outer.close();
        inner.close();
        work.close();
        assertThat(WorkContext.current().isEmpty()).isTrue();

        try (Admission.Scope scope = inherited.bind()) {
            assertThat(coordinator.leaderships().currentFence())
                    .map(Fence::name)
                    .contains("key");
            log.append(Services.APPLICATION, bytes("inherited")).join();
            coordinator.revoke("invoices", "test");
            await(invoices::isLeader, "the name was not assigned again");

            assertThat(outcome(log.append(Services.APPLICATION, bytes("stale"))))
                    .isEqualTo(AppendException.Outcome.STALE_TOKEN);
        }
    }

    @Test
    void keepsAKeyTakenAcrossASnapshotAndRaisesTokens() throws InterruptedException {
        ServiceLog log = open();
        FencedLock kept = locks.tryLock("kept", Duration.ZERO, Instant.MAX).orElseThrow();
        kept.close();
        log.snapshot().join();

        reload();

        assertThat(locks.tryLock("kept")).isEmpty();
        assertThat(locks.tryLock("other").orElseThrow().fencingToken()).isGreaterThan(kept.fencingToken());
    }

    @Test
    void aWithdrawnNameIsVacantUntilItIsReinstated() {
        open();
        Leadership invoices = coordinator.leaderships().get("invoices");
        await(invoices::isLeader, "the name was not assigned");
        long token = coordinator.leaderships().status().get(0).fencingToken();

        coordinator.leaderships().withdraw("invoices");
        await(() -> coordinator.leaderships().status().get(0).holder() == null, "the name was not released");
        assertThat(coordinator.leaderships().get("invoices").isLeader()).isFalse();
        assertThat(coordinator.leaderships().status().get(0).candidates()).isEmpty();

        coordinator.leaderships().reinstate("invoices");
        await(invoices::isLeader, "the name was not assigned again");
        assertThat(coordinator.leaderships().status().get(0).fencingToken()).isGreaterThan(token);
    }

    @Test
    void losesLocksAndNamesWhenClosed() {
        open();
        Leadership invoices = coordinator.leaderships().get("invoices");
        await(invoices::isLeader, "the name was not assigned");
        FencedLock lock = locks.tryLock("key").orElseThrow();
        CompletableFuture<Optional<FencedLock>> waiting = locks.acquire("key", Duration.ofMinutes(1));

        close();

        assertThat(invoices.isLeader()).isFalse();
        assertThat(lock.isHeld()).isFalse();
        assertThat(lock.release().join()).isFalse();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(LockException.class);
        assertThatThrownBy(() -> locks.tryLock("key")).hasMessageContaining("not running");
    }
}
