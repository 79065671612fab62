package io.omnipaxos.internal.locks;

import io.omnipaxos.internal.transaction.CurrentTransaction;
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
import org.jspecify.annotations.Nullable;

/** Locks that take part in Spring's transactions, as {@link FencedLock} describes. */
public final class TransactionalLocks implements FencedLocks {

    /** Like a database's lock wait timeout, it ends a deadlock of transactions that use the same keys in different orders. */
    private static final Duration LONGEST_WAIT_WHILE_RETAINING = Duration.ofMinutes(1);

    private final FencedLocks locks;
    private final Duration longestWaitWhileRetaining;
    private final StaleSnapshots staleSnapshots = new StaleSnapshots();
    private final ReactiveTransactions reactive = new ReactiveTransactions();

    /** The locks that are closed, and held only for their transactions. */
    private final Map<String, HeldLock> retained = new ConcurrentHashMap<>();

    TransactionalLocks(FencedLocks locks, Duration longestWaitWhileRetaining) {
        LockingTransaction.noteLocksInUse();
        this.locks = locks;
        this.longestWaitWhileRetaining = longestWaitWhileRetaining;
    }

    /** Returns the argument if the application has no transaction support. */
    public static FencedLocks of(FencedLocks locks) {
        return CurrentTransaction.SUPPORTED ? new TransactionalLocks(locks, LONGEST_WAIT_WHILE_RETAINING) : locks;
    }

    @Override
    public Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil) throws InterruptedException {
        if (retainedByCaller(key) != null
                || limitsWait(Thread.currentThread(), timeout).isPresent()) {
            return FencedLocks.super.tryLock(key, timeout, keepUntil);
        }
        LockingTransaction transaction = LockingTransaction.current();
        staleSnapshots.check(key, transaction != null);
        return locks.tryLock(key, timeout, keepUntil).map(lock -> open(lock, keepUntil, transaction));
    }

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        Request request = new Request(key, keepUntil);
        HeldLock own = retainedByCaller(key);
        if (own != null) {
            request.reopenWhenFree(own, timeout);
        } else {
            staleSnapshots.check(key, request.transaction != null);
            request.send(timeout);
        }
        return request.result;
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

    private FencedLock open(FencedLock lock, Instant keepUntil, @Nullable LockingTransaction transaction) {
        return new HeldLock(lock, keepUntil, retained, reactive).open(transaction);
    }

    /** One call of {@link #acquire}. It belongs to the caller's transaction, whichever thread completes it. */
    private final class Request {

        private final CompletableFuture<Optional<FencedLock>> result = new CompletableFuture<>();
        private final Thread caller = Thread.currentThread();
        private final @Nullable LockingTransaction transaction = LockingTransaction.current();
        private final String key;
        private final Instant keepUntil;

        Request(String key, Instant keepUntil) {
            this.key = key;
            this.keepUntil = keepUntil;
        }

        void send(Duration timeout) {
            Optional<HeldLock> blocking = limitsWait(caller, timeout);
            CompletableFuture<Optional<FencedLock>> sent =
                    locks.acquire(key, blocking.isPresent() ? longestWaitWhileRetaining : timeout, keepUntil);
            CompletableFuture<?> unused = result.whenComplete((lock, failure) -> sent.cancel(false));
            unused = sent.whenComplete((lock, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else if (lock.isPresent()) {
                    deliver(open(lock.get(), keepUntil, transaction));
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
            CompletableFuture<?> unused = result.whenComplete((lock, failure) -> timer.cancel(false));
            unused = timer.thenRunAsync(step);
        }

        private void reopen(HeldLock own, Duration timeout) {
            FencedLock lock = own.reopen(caller, transaction);
            if (lock == null) {
                send(timeout);
            } else if (!keepUntil.isAfter(Instant.now())) {
                deliver(lock);
            } else {
                CompletableFuture<?> unused = lock.keepUntil(keepUntil).thenAccept(kept -> {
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
