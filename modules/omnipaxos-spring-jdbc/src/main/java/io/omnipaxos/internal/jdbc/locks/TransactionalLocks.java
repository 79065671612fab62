package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.jdbc.fencing.Fencing;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Locks that take part in Spring's transactions, as {@link FencedLock} describes. */
public final class TransactionalLocks implements FencedLocks {

    /** Like a database's lock wait timeout, it ends a deadlock of transactions that use the same keys in different orders. */
    private static final Duration LONGEST_WAIT_WHILE_RETAINING = Duration.ofMinutes(1);

    private final FencedLocks locks;
    private final Fencing fencing;
    private final Duration longestWaitWhileRetaining;
    private final EarlyReleaseWarning reactive = new EarlyReleaseWarning();

    /** The locks that are closed, and held only for their transactions. */
    private final Map<String, HeldLock> retained = new ConcurrentHashMap<>();

    TransactionalLocks(FencedLocks locks, Fencing fencing, Duration longestWaitWhileRetaining) {
        this.fencing = fencing;
        LockingTransaction.noteLocksInUse();
        Grant.expect();
        this.locks = locks;
        this.longestWaitWhileRetaining = longestWaitWhileRetaining;
    }

    /** Returns the argument if the application has no transaction support. */
    public static FencedLocks of(FencedLocks locks, Fencing fencing) {
        return CurrentTransaction.SUPPORTED
                ? new TransactionalLocks(locks, fencing, LONGEST_WAIT_WHILE_RETAINING)
                : locks;
    }

    @Override
    public Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil) throws InterruptedException {
        HeldLock own = retainedByCaller(key);
        EarlierReads reads = own == null ? new EarlierReads(key) : own.reads();
        boolean isDeferred = reads.deferChecks();
        if (!isDeferred) {
            reads.refuseSnapshots();
        }
        UnaryOperator<FencedLock> checked = lock -> isDeferred ? lock : updateEntities(lock, reads);
        if (own != null || limitsWait(Thread.currentThread(), timeout).isPresent()) {
            FencedLocks blocking = (sameKey, wait, until) -> new Request(key, until, reads).start(own, wait);
            return blocking.tryLock(key, timeout, keepUntil).map(checked);
        }
        LockingTransaction transaction = LockingTransaction.current();
        return locks.tryLock(key, timeout, keepUntil)
                .map(lock -> open(checked.apply(lock), keepUntil, reads, transaction));
    }

    private static FencedLock updateEntities(FencedLock lock, EarlierReads reads) {
        try {
            reads.updateEntities();
            return lock;
        } catch (RuntimeException | Error failure) {
            OpenLocks.withdraw(lock);
            // A caller that tries again must not find the key taken by itself.
            lock.close();
            throw failure;
        }
    }

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        HeldLock own = retainedByCaller(key);
        EarlierReads reads = own == null ? new EarlierReads(key) : own.reads();
        if (!reads.deferChecks()) {
            reads.refuseSnapshots();
            reads.refuseEntities();
        }
        return new Request(key, keepUntil, reads).start(own, timeout);
    }

    private @Nullable HeldLock retainedByCaller(String key) {
        HeldLock grant = retained.get(key);
        return grant != null && grant.isRetainedFor(Thread.currentThread()) ? grant : null;
    }

    /** Returns a lock that is retained for the thread, if the thread must therefore not wait this long. */
    private Optional<HeldLock> limitsWait(Thread thread, Duration timeout) {
        return timeout.compareTo(longestWaitWhileRetaining) > 0
                ? retained.values().stream()
                        .filter(grant -> grant.isRetainedFor(thread))
                        .findAny()
                : Optional.empty();
    }

    private FencedLock open(
            FencedLock lock, Instant keepUntil, EarlierReads reads, @Nullable LockingTransaction transaction) {
        return new HeldLock(lock, keepUntil, reads, retained, reactive, fencing).open(transaction);
    }

    /** One call of {@link #acquire}. It belongs to the caller's transaction, whichever thread completes it. */
    private final class Request {

        private final CompletableFuture<Optional<FencedLock>> result = new CompletableFuture<>();
        private final Thread caller = Thread.currentThread();
        private final @Nullable LockingTransaction transaction = LockingTransaction.current();
        private final String key;
        private final Instant keepUntil;
        private final EarlierReads reads;

        Request(String key, Instant keepUntil, EarlierReads reads) {
            this.key = key;
            this.keepUntil = keepUntil;
            this.reads = reads;
        }

        CompletableFuture<Optional<FencedLock>> start(@Nullable HeldLock own, Duration timeout) {
            if (own != null) {
                reopenWhenFree(own, timeout);
            } else {
                send(timeout);
            }
            return result;
        }

        void send(Duration timeout) {
            Optional<HeldLock> blocking = limitsWait(caller, timeout);
            CompletableFuture<Optional<FencedLock>> sent =
                    locks.acquire(key, blocking.isPresent() ? longestWaitWhileRetaining : timeout, keepUntil);
            var _ = result.whenComplete((lock, failure) -> sent.cancel(false));
            var _ = sent.whenComplete((lock, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else if (lock.isPresent()) {
                    deliver(open(lock.get(), keepUntil, reads, transaction));
                } else if (blocking.isPresent()) {
                    result.completeExceptionally(deadlock(blocking.get()));
                } else {
                    result.complete(lock);
                }
            });
        }

        private LockException deadlock(HeldLock other) {
            return new LockException(
                    LockException.Reason.LIMIT,
                    "Lock '" + key + "' was not acquired within " + longestWaitWhileRetaining.toSeconds()
                            + " s, while the caller's transaction still holds the closed lock '"
                            + other.lock().key()
                            + "'. This may be a deadlock. Acquire keys in the same order everywhere, or use one"
                            + " transaction for each key",
                    null);
        }

        /** In the log, the thread would wait for itself. As for any caller, the key is taken until its {@code keepUntil}. */
        void reopenWhenFree(HeldLock own, Duration timeout) {
            Duration kept = own.remainingKeep();
            if (kept.isZero()) {
                reopen(own, timeout);
            } else if (kept.compareTo(timeout) <= 0) {
                after(kept, () -> reopen(own, timeout.minus(kept)));
            } else {
                after(timeout, () -> result.complete(Optional.empty()));
            }
        }

        private void after(Duration delay, Runnable step) {
            long nanos = TimeUnit.NANOSECONDS.convert(delay);
            if (nanos <= 0) {
                step.run();
                return;
            }
            CompletableFuture<?> timer =
                    new CompletableFuture<Boolean>().completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS);
            var _ = result.whenComplete((lock, failure) -> timer.cancel(false));
            var _ = timer.thenRunAsync(step);
        }

        private void reopen(HeldLock own, Duration timeout) {
            FencedLock lock = own.reopen(caller, transaction);
            if (lock == null) {
                send(timeout);
            } else if (!keepUntil.isAfter(Instant.now())) {
                deliver(lock);
            } else {
                var _ = lock.keepUntil(keepUntil).thenAccept(kept -> {
                    if (kept) {
                        deliver(lock);
                    } else {
                        OpenLocks.withdraw(lock);
                        result.completeExceptionally(new LockException(
                                LockException.Reason.UNAVAILABLE,
                                "Lock '" + key + "' was not acquired: it was lost, or the log is unavailable",
                                null));
                    }
                });
            }
        }

        private void deliver(FencedLock lock) {
            if (!result.complete(Optional.of(lock))) {
                OpenLocks.withdraw(lock);
            }
        }
    }
}
