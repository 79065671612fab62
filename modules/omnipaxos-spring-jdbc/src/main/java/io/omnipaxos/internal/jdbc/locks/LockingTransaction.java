package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.spring.call.Suspensions;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.internal.spring.transaction.OwnCallback;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.LockLostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A transaction and the locks that protect it. It verifies them before its commit, and gives them up when it has completed. */
final class LockingTransaction implements TransactionSynchronization, OwnCallback {

    /** Counts the acquisitions, which orders them with the suspensions of transactions. */
    private static final AtomicLong ACQUISITIONS = new AtomicLong();

    /** The known transactions of a thread, including the suspended ones, which Spring does not reveal. */
    private static final ThreadLocal<List<LockingTransaction>> OF_THREAD = new ThreadLocal<>();

    private static final long NOT_SUSPENDED = Long.MAX_VALUE;

    private static volatile boolean locksInUse;

    private final Thread thread = Thread.currentThread();
    private final List<HeldLock> grants = new ArrayList<>();

    private long suspendedAt = NOT_SUSPENDED;
    private volatile boolean completed;
    private BooleanSupplier hasItsResource = () -> false;

    private LockingTransaction() {}

    /** Returns the time of an acquisition, for {@link #activeSince}. */
    static long lockAcquired() {
        return ACQUISITIONS.incrementAndGet();
    }

    static void noteLocksInUse() {
        locksInUse = true;
    }

    static boolean areLocksInUse() {
        return locksInUse;
    }

    /** Returns the calling thread's transaction, or null if there is none or it has completed. */
    static @Nullable LockingTransaction current() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return null;
        }
        LockingTransaction known = registered();
        if (known != null) {
            return known;
        }
        LockingTransaction added = new LockingTransaction();
        TransactionSynchronizationManager.registerSynchronization(added);
        List<LockingTransaction> all = new ArrayList<>(ofThread());
        all.add(added);
        OF_THREAD.set(all);
        return added;
    }

    /** As {@link #current()}, but only if the transaction is known already. */
    static @Nullable LockingTransaction registered() {
        if (OF_THREAD.get() != null && TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof LockingTransaction transaction) {
                    return transaction;
                }
            }
        }
        return null;
    }

    /** Returns the calling thread's transactions that statements can reach, and those that it has suspended after an acquisition. */
    static List<LockingTransaction> activeSince(long acquiredAt) {
        LockingTransaction current = current();
        return ofThread().stream()
                .filter(each -> each.equals(current)
                        || each.hasItsResource.getAsBoolean()
                        || (each.suspendedAt != NOT_SUSPENDED && each.suspendedAt >= acquiredAt))
                .toList();
    }

    /** A JTA transaction can complete on another thread, which cannot remove it here. */
    private static List<LockingTransaction> ofThread() {
        List<LockingTransaction> all = OF_THREAD.get();
        return all == null
                ? List.of()
                : all.stream().filter(each -> !each.completed).toList();
    }

    /** An inner transaction of another manager suspends this synchronization, but statements still run in this transaction. */
    @SuppressWarnings("ReferenceEquality")
    void runsOn(Object resourceFactory) {
        Object resource = TransactionSynchronizationManager.getResource(resourceFactory);
        hasItsResource =
                () -> resource != null && resource == TransactionSynchronizationManager.getResource(resourceFactory);
    }

    boolean belongsTo(Thread candidate) {
        return thread.equals(candidate);
    }

    /** Returns false if the transaction has completed. */
    synchronized boolean add(HeldLock grant) {
        return !completed && grants.add(grant);
    }

    synchronized List<HeldLock> grants() {
        return List.copyOf(grants);
    }

    @Override
    public void suspend() {
        suspendedAt = ACQUISITIONS.get();
    }

    @Override
    public void resume() {
        suspendedAt = NOT_SUSPENDED;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        verify();
    }

    /** Not with a {@code TransactionException}, after which Spring would not roll back. */
    void verify() {
        for (HeldLock grant : grants()) {
            if (!Suspensions.confirm(grant.lock())) {
                throw RunProgress.refuse(new LockLostException(
                        grant.lock().key(),
                        "Lock '" + grant.lock().key() + "' was lost before its transaction could commit, so the"
                                + " transaction is rolled back. The lock's time limit has passed, it was released by"
                                + " force, or this node's session has ended"));
            }
        }
    }

    @Override
    public void afterCompletion(int status) {
        completed = true;
        if (ofThread().isEmpty()) {
            OF_THREAD.remove();
        }
        List<FencedLock> ended = new ArrayList<>();
        for (HeldLock grant : grants()) {
            if (grant.completed(this)) {
                ended.add(grant.lock());
            }
        }
        // All releases are sent before the first is awaited, so that they share a write.
        for (int index = 1; index < ended.size(); index++) {
            var _ = ended.get(index).release();
        }
        ended.forEach(FencedLock::close);
    }
}
