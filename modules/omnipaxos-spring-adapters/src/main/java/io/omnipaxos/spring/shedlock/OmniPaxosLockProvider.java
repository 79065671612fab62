package io.omnipaxos.spring.shedlock;

import io.omnipaxos.internal.integration.adapters.LockRequests;
import io.omnipaxos.internal.spring.names.ReservedNames;
import io.omnipaxos.internal.spring.node.NodeStart;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.springframework.context.SmartLifecycle;

/**
 * A ShedLock provider that stores its locks in the replicated log, under the key {@code shedlock:<name>}.
 *
 * <p>{@code lockAtMostFor} and {@code lockAtLeastFor} count from the acquisition or extension. A lock that is unlocked inside a
 * transaction stays taken until that completes, as {@link FencedLock} describes.
 *
 * <p>ShedLock's jobs are not fenced and continue when their node loses its session. So a lock that is not unlocked stays taken
 * for all of {@code lockAtMostFor}, as with other providers. At shutdown, the node waits for running jobs to unlock;
 * the lifecycle methods of this class have no effect on locks.
 *
 * <p>An extension replaces both limits, and fails once the lock has expired or the session is lost. It throws
 * {@link LockException} while the log is unavailable, and the lock then stays valid. An expired lock
 * becomes free one write after its limit, because its holder releases it through the log. ShedLock's {@code
 * ClockProvider} is ignored.
 *
 * <p>With ShedLock 5, 6 or 7, an application that has {@code @EnableSchedulerLock} and no {@code LockProvider} bean gets this provider.
 * Changing the provider in one rolling update is not safe; deploy a {@link MigratingLockProvider} in between.
 *
 * <p>Names are case-sensitive, and limited by {@code omnipaxos.locks.max-key-length}. If {@code lockAtMostFor} passes before a surrounding
 * transaction completes, its commit fails. In an outage, the job does not run, and an unlock takes effect when the outage ends. After a
 * crash, a lock stays taken until {@code lockAtMostFor} has passed by the nodes' wall clocks, or an operator releases it. These jobs have
 * no run record unless they are adopted.
 *
 * <p>Locks work during bean initialization. In embedded mode, that needs {@code omnipaxos.transport.port}, or nodes that start together
 * have no quorum yet. In database mode, the node starts after Flyway and Liquibase, so it cannot guard them. If the cluster is unavailable,
 * the exception fails the startup.
 */
public final class OmniPaxosLockProvider implements ExtensibleLockProvider, SmartLifecycle {

    private static final String KEY_PREFIX = ReservedNames.SHEDLOCK;

    /** A request carries its own limit. After a longer one, a second write moves the limit to count from the acquisition. */
    private static final Duration SLOW_REQUEST = Duration.ofMillis(100);

    private final FencedLocks locks;

    private volatile boolean running;

    public OmniPaxosLockProvider(FencedLocks locks) {
        this.locks = locks;
    }

    /**
     * Acquires a lock if it is free. An interrupt is preserved and does not end the request, because other nodes may already have
     * skipped the job for it.
     *
     * @throws LockException if the log is unavailable
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        Instant requested = Instant.now();
        Instant until = requested.plus(configuration.getLockAtMostFor());
        return LockRequests.join(locks, KEY_PREFIX + configuration.getName(), Duration.ZERO, until)
                .map(lock -> hold(lock, configuration, requested));
    }

    private static SimpleLock hold(FencedLock lock, LockConfiguration configuration, Instant requested) {
        HeldLock held = new HeldLock(lock, configuration);
        lock.releaseAfter(configuration.getLockAtMostFor());
        if (held.since.isAfter(requested.plus(SLOW_REQUEST))) {
            var _ = lock.keepUntil(held.since.plus(configuration.getLockAtMostFor()));
        }
        return held;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public void stop(Runnable callback) {
        stop();
        callback.run();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return NodeStart.PHASE + 1;
    }

    /** Ignores the configuration's time of creation, because a configuration can be kept and used many times. */
    private static final class HeldLock extends AbstractSimpleLock {

        private final FencedLock lock;
        private final Instant since = Instant.now();
        private final long sinceNanos = System.nanoTime();

        HeldLock(FencedLock lock, LockConfiguration configuration) {
            super(configuration);
            this.lock = lock;
        }

        @Override
        protected void doUnlock() {
            // Also frees the key after a lost session, but has no effect on a later holder.
            Duration atLeast = lockConfiguration.getLockAtLeastFor();
            ClusterWaits.confirm(lock.keepUntil(atLeast.isZero() ? Instant.EPOCH : since.plus(atLeast)));
            lock.close();
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            // The timer that releases an expired lock can be late.
            if (remaining().isNegative()) {
                lock.close();
                return Optional.empty();
            }
            HeldLock next = new HeldLock(lock, extended);
            if (lock.releaseAfter(extended.getLockAtMostFor())
                    && ClusterWaits.confirm(lock.keepUntil(next.since.plus(extended.getLockAtMostFor())))) {
                return Optional.of(next);
            }
            if (lock.releaseAfter(remaining())) {
                // After an empty result, the job could no longer unlock.
                throw new LockException(
                        LockException.Reason.UNAVAILABLE,
                        "Lock '" + lockConfiguration.getName() + "' was not extended: the log is unavailable",
                        null);
            }
            return Optional.empty();
        }

        private Duration remaining() {
            return lockConfiguration.getLockAtMostFor().minusNanos(System.nanoTime() - sinceNanos);
        }
    }
}
