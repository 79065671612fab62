package io.omnipaxos.adapters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.shedlock.OmniPaxosLockProvider;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks that are still open when their node returns from an outage that has ended its session. */
@Tag("long")
class LostSessionTests {

    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void keysStayTakenUntilTheirHolderOrAnOperatorReleasesThem() throws InterruptedException {
        try (TestCluster cluster = Applications.cluster(Empty.class)
                .property("omnipaxos.session.duration", "3s")
                .start()) {
            long leader = cluster.awaitLeader();
            long follower = leader % 3 + 1;
            FencedLocks locks = cluster.bean(follower, FencedLocks.class);
            FencedLock closed = locks.tryLock("closed").orElseThrow();
            FencedLock stuck = locks.tryLock("stuck").orElseThrow();
            FencedLock polled = locks.tryLock("polled").orElseThrow();
            OmniPaxosLockProvider provider = new OmniPaxosLockProvider(locks);
            LockConfiguration job = new LockConfiguration(Instant.now(), "job", HOUR, Duration.ZERO);
            SimpleLock ofJob = provider.lock(job).orElseThrow();

            cluster.isolate(follower);
            assertThatExceptionOfType(LockException.class).isThrownBy(() -> ofJob.extend(HOUR, Duration.ZERO));
            cluster.bean(leader, FencedLocks.class)
                    .tryLock("closed", HOUR)
                    .orElseThrow()
                    .close();
            cluster.heal();
            await().until(() -> stuck.leaseState() == LeaseState.ENDED);
            locks.tryLock("other", HOUR).orElseThrow().close();

            assertThat(locks.tryLock("closed")).isEmpty();
            CompletableFuture<Optional<FencedLock>> waiting = locks.acquire("closed", HOUR);
            closed.close();
            waiting.join().orElseThrow().close();

            assertThat(locks.acquire("stuck", Duration.ZERO).join()).isEmpty();
            cluster.bean(leader, Coordinator.class)
                    .releaseLock("stuck", 0, HOUR)
                    .join();
            locks.tryLock("stuck", Duration.ofSeconds(30)).orElseThrow().close();

            assertThat(polled.isHeld()).isFalse();
            locks.tryLock("polled").orElseThrow().close();

            ofJob.unlock();
            await().until(() -> provider.lock(job), Optional::isPresent)
                    .orElseThrow()
                    .unlock();
        }
    }

    static class Empty {}
}
