package io.omnipaxos.internal.jdbc.fencing.eviction;

import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.spring.call.Suspensions;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the fenced transactions of one database whose grant has ended or stays suspended, so that they keep no locks on the
 * server. A lease ends without an event, so a thread checks the grants for as long as transactions are open. Thread-safe.
 */
public final class OpenTransactions {

    private static final Logger LOGGER = LoggerFactory.getLogger(OpenTransactions.class);

    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** A transaction of a stopped run or a lost lock cannot commit. It has this long to roll back and keep its connection. */
    private static final Duration TIME_TO_ROLL_BACK = Duration.ofSeconds(1);

    /** A transaction of a former leader can still commit until a successor has begun one. */
    private static final Duration TIME_TO_COMMIT = Duration.ofSeconds(10);

    private static final int CLOSE_SECONDS = 3;

    /** Each abort has a thread of its own, because a driver may block. */
    static final Executor ABORT_THREADS = threads("omnipaxos-transaction-abort");

    private final Executor watcher;
    private final Executor aborts;
    private final Set<Entry> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isWatching = new AtomicBoolean();

    public OpenTransactions() {
        this(threads("omnipaxos-transaction-watch"), ABORT_THREADS);
    }

    OpenTransactions(Executor watcher, Executor aborts) {
        this.watcher = watcher;
        this.aborts = aborts;
    }

    private static Executor threads(String name) {
        return task -> Daemons.isolatedThread(name, task).start();
    }

    /**
     * Returns the entry of one transaction, which watches no grant yet.
     *
     * @param isConnected whether there is anything to abort yet
     * @param abort ends the transaction on the server, and is never called after a release of the entry has returned
     */
    public Entry entry(BooleanSupplier isConnected, Runnable abort) {
        return new Entry(isConnected, abort);
    }

    /** A pool that closes its connections would leave their statements running on the server. */
    public void close() {
        CompletableFuture<?>[] aborted =
                open.stream().map(entry -> entry.check(System.nanoTime(), true)).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(aborted)
                .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    void check(long nowNanos) {
        for (Entry entry : open) {
            var _ = entry.check(nowNanos, false);
        }
    }

    private void startWatching() {
        if (!open.isEmpty() && !isWatching.get() && isWatching.compareAndSet(false, true)) {
            watcher.execute(this::watch);
        }
    }

    private void watch() {
        try {
            do {
                LockSupport.parkNanos(INTERVAL.toNanos());
                check(System.nanoTime());
            } while (!open.isEmpty());
        } finally {
            isWatching.set(false);
            startWatching();
        }
    }

    /** One grant of a transaction. */
    private static final class Watch {

        private final Grant grant;
        private final boolean isJoined;
        private volatile Suspensions.@Nullable Timer lapse;

        Watch(Grant grant, boolean isJoined) {
            this.grant = grant;
            this.isJoined = isJoined;
        }

        /** Returns whether the grant is not held, and its transaction has had time to complete. */
        boolean isOverdue(long nowNanos, boolean atOnce) {
            LeaseState state = grant.stateOfTransaction(isJoined);
            if (state == LeaseState.HELD) {
                lapse = null;
                return false;
            }
            Suspensions.Timer timer = lapse;
            if (timer == null) {
                timer = new Suspensions.Timer(nowNanos);
                lapse = timer;
            }
            return atOnce
                    || (state == LeaseState.SUSPENDED
                            ? timer.hasExpired(nowNanos)
                            : nowNanos - timer.startNanos >= timeToComplete().toNanos());
        }

        private Duration timeToComplete() {
            return grant.isStopped() || grant.resource.kind() == Resource.Kind.LOCK
                    ? TIME_TO_ROLL_BACK
                    : TIME_TO_COMMIT;
        }
    }

    /** One transaction. A release waits for an abort in progress, so an abort never reaches the next user of the connection. */
    public final class Entry {

        private final BooleanSupplier isConnected;
        private final Runnable abort;
        private final Queue<Watch> watches = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean isAborting = new AtomicBoolean();
        private volatile @Nullable RuntimeException refusal;

        private Entry(BooleanSupplier isConnected, Runnable abort) {
            this.isConnected = isConnected;
            this.abort = abort;
        }

        /** The caller must release the entry before the commit or rollback. */
        public void watch(Grant grant, boolean isJoined) {
            watches.add(new Watch(grant, isJoined));
            resume();
        }

        /** Watches the grants again after a release. */
        public void resume() {
            if (refusal == null) {
                open.add(this);
                startWatching();
            }
        }

        public synchronized void release() {
            open.remove(this);
        }

        /** Returns why the transaction was aborted, or null if it was not. */
        public @Nullable RuntimeException refusal() {
            return refusal;
        }

        private CompletableFuture<?> check(long nowNanos, boolean atOnce) {
            for (Watch watch : watches) {
                try {
                    if (watch.isOverdue(nowNanos, atOnce) && isAborting.compareAndSet(false, true)) {
                        return CompletableFuture.runAsync(() -> abort(watch.grant), aborts);
                    }
                } catch (RuntimeException failure) {
                    LOGGER.debug("Could not check the grant of '{}'", watch.grant.resource, failure);
                }
            }
            return CompletableFuture.completedFuture(true);
        }

        private synchronized void abort(Grant grant) {
            if (!isConnected.getAsBoolean() || !open.remove(this)) {
                isAborting.set(false);
                return;
            }
            refusal = grant.reasonForAbort();
            LOGGER.warn(
                    "Aborted the connection of a transaction of '{}' with token {}, because {}",
                    grant.run == null ? grant.resource : grant.job(grant.run),
                    grant.token,
                    grant.isStopped()
                            ? "its run was stopped"
                            : "its leadership or lock has ended, or was suspended for too long");
            try {
                abort.run();
            } catch (RuntimeException failure) {
                LOGGER.warn("The aborted transaction of '{}' may keep its locks", grant.resource, failure);
            }
        }
    }
}
