package io.omnipaxos.spring.shedlock;

import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.node.NodeStart;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.springframework.context.SmartLifecycle;

/**
 * A ShedLock provider that stores its locks in the replicated log, under the key {@code shedlock:<name>}.
 *
 * <p>ShedLock's jobs are not fenced and continue when their node loses its session. So a lock that is not unlocked stays taken
 * for all of {@code lockAtMostFor}, as with other providers. At shutdown, the node waits for running jobs to unlock;
 * the lifecycle methods of this class have no effect on locks.
 */
public final class OmniPaxosLockProvider implements ExtensibleLockProvider, SmartLifecycle {

    private static final String KEY_PREFIX = "shedlock:";

    private final FencedLocks locks;

    private volatile boolean running;

    public OmniPaxosLockProvider(FencedLocks locks) {
        this.locks = locks;
    }

    /**
     * Acquires a lock if it is free.
     *
     * @throws LockException if the log is unavailable
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        try {
            return locks.tryLock(
                            KEY_PREFIX + configuration.getName(), Duration.ZERO, configuration.getLockAtMostUntil())
                    .map(lock -> hold(lock, configuration));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LockException(
                    LockException.Reason.UNAVAILABLE,
                    "Interrupted while acquiring lock '" + configuration.getName() + "'",
                    interrupted);
        }
    }

    private SimpleLock hold(FencedLock lock, LockConfiguration configuration) {
        lock.releaseAfter(remaining(configuration));
        return new HeldLock(lock, configuration);
    }

    private static Duration remaining(LockConfiguration configuration) {
        Duration remaining = Duration.between(ClockProvider.now(), configuration.getLockAtMostUntil());
        return remaining.isNegative() ? Duration.ZERO : remaining;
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

    private final class HeldLock extends AbstractSimpleLock {

        private final FencedLock lock;

        HeldLock(FencedLock lock, LockConfiguration configuration) {
            super(configuration);
            this.lock = lock;
        }

        @Override
        protected void doUnlock() {
            // Has no effect if the lock has expired, so the next holder is not disturbed.
            lock.keepUntil(lockConfiguration.getLockAtLeastUntil()).join();
            lock.close();
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            boolean isExtended = lock.releaseAfter(remaining(extended))
                    && lock.keepUntil(extended.getLockAtMostUntil()).join();
            return isExtended ? Optional.of(new HeldLock(lock, extended)) : Optional.empty();
        }
    }
}
