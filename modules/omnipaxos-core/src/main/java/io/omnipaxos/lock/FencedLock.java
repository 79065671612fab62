package io.omnipaxos.lock;

import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * One acquisition of a lock. Any thread may use and release it.
 *
 * <h2>Transactions</h2>
 *
 * <p>A lock from the {@link FencedLocks} bean protects the Spring transaction in which it is requested, those in which it is
 * released (one for each transaction manager), and those that the releasing thread has suspended in between.
 *
 * <ul>
 *   <li>The key stays taken until all of them have committed or rolled back. {@link #release()} and {@link #close()} return at
 *       once, and {@link #isHeld()} is false from then on.
 *   <li>Meanwhile, the thread of those transactions can acquire the key again, also in an inner transaction, unless it is
 *       {@linkplain #keepUntil kept}. It gets the same token. A lock that is still open is not reentrant.
 *   <li>Transactions that use the same keys in different orders can deadlock. So a thread whose transaction holds a released
 *       lock waits for another key for one minute at most, and then gets a {@link LockException}.
 *   <li>If the lock has been lost or {@linkplain #releaseAfter has expired} just before a commit, the transaction is rolled back
 *       with a {@code LockLostException}. Only fencing also covers a pause between this check and the commit.
 * </ul>
 *
 * <p>Locks do not take part in reactive transactions: release the lock after the transaction has completed.
 *
 * <p>A lock that is acquired and released under {@code REQUIRES_NEW} ends with that transaction. Under {@code NESTED},
 * or in an inner transaction of another manager, it ends with the outer one. The check before the commit also covers a
 * lock that the transaction has acquired and not released. It follows the JPA flush and all synchronizations, if the
 * transaction manager is a bean.
 *
 * <h2>What was read before the lock</h2>
 *
 * <p>Once {@code tryLock} has the lock, it clears the local cache of the thread's MyBatis session, and reads again the entities and
 * collections that its Hibernate session has loaded. It replaces what has changed in the database, except a {@code @Version}, and calls
 * {@code @PostLoad} for those entities. Detached entities, values that were copied into variables, and the remaining rows of an open stream
 * stay as they are. A later change of an object that was replaced, such as an element of a collection, fails the flush.
 *
 * <p>The lock is released again, with an {@code OptimisticLockingFailureException} and all entities unchanged, if the session differs from
 * the database and cannot be updated for certain:
 *
 * <ul>
 *   <li>the value has also changed in the session, or any value of an entity with {@code @PostLoad} has;
 *   <li>the value of a loaded entity is a mutable object, such as an array, a JSON object or an embeddable that is no record;
 *   <li>the row is gone, is hidden by a restriction, or has no table;
 *   <li>a query or a batch has fetched the collection, which may therefore be incomplete on purpose, or the caller has left elements out of
 *       an inverse one;
 *   <li>the entity is read-only, or comes from a native query or a stream, and no earlier lock has found it equal to its row.
 * </ul>
 *
 * <p>Each lock reads all entities of the session, so a lock for each of them takes quadratic time. Select only their ids, load each under
 * its lock, and clear the session after its flush.
 *
 * <p>A request fails with {@link IllegalStateException}:
 *
 * <ul>
 *   <li>on MariaDB and MySQL, in a repeatable-read transaction that has already used a table, unless it is that of a
 *       {@code @Transactional} test;
 *   <li>if entities are loaded, and the request is made with {@code acquire}, with EclipseLink, or with an incompatible version of
 *       Hibernate.
 * </ul>
 *
 * <h2>Lost locks</h2>
 *
 * <p>Close a lock even if it was lost with its session. Other callers in the same process cannot acquire its key until the lock is closed,
 * its {@link #releaseAfter} has passed, or an operator releases it. A thread that has seen {@link #isHeld()} return false and requests the
 * key again releases its lost lock.
 */
public interface FencedLock extends AutoCloseable {

    String key();

    /** Returns the token of this acquisition, which is above those of all earlier holders of any key. */
    long fencingToken();

    /**
     * Returns whether the lock is held at this instant. Each call compares the session's lease with the clock. If an
     * operator releases the lock, the result becomes false before another holder gets it.
     *
     * <p>False is final: a {@linkplain LeaseState#SUSPENDED suspended} lock that has returned it is not held again. Its key stays
     * taken until the lock is released or its session ends. The {@link FencedLocks} bean releases it after 45 seconds.
     */
    boolean isHeld();

    /** Returns the state of this acquisition. Unlike {@link #isHeld()}, calling it does not end a suspended lock. */
    default LeaseState leaseState() {
        return isHeld() ? LeaseState.HELD : LeaseState.ENDED;
    }

    /**
     * Binds the lock to the calling thread, until that thread closes the scope. Writes to replicated maps and other appends
     * within the scope are rejected with {@code STALE_TOKEN} once the lock has been released or lost. Enclosing leaderships and
     * locks fence those writes too. Other threads inherit the binding with the {@link io.omnipaxos.leadership.WorkContext}.
     *
     * <p>With a lock of the {@link FencedLocks} bean, database writes are fenced as in an {@code @Exclusive} method, including those of a
     * transaction that is already running.
     *
     * <p>A coroutine must not suspend within the scope. It uses {@code withContext(lock.bind().use { WorkContextElement() })} instead.
     */
    Admission.Scope bind();

    /**
     * Keeps the key taken until an instant, even if the lock is released or its process shuts down or crashes before. Nobody
     * holds the lock during the remaining time. The instant replaces an earlier one, and is compared with the wall clocks of the
     * nodes; mutual exclusion does not depend on them.
     *
     * @return completes with whether the change is committed and the lock was still held; never fails
     */
    CompletableFuture<Boolean> keepUntil(Instant instant);

    /**
     * Releases the lock after a delay from now, unless it is released before. Replaces an earlier delay. The delay also ends a
     * lock that a transaction still needs, whose commit then fails.
     *
     * @return false if the lock is no longer held
     */
    boolean releaseAfter(Duration delay);

    /**
     * Releases the lock without blocking: {@link #isHeld()} is false from now on. Further calls have no effect.
     *
     * @return completes with true once the release is committed. Completes with false if the lock had been lost, or if the log
     *     is unavailable, in which case the release is retried in the background. If a transaction still needs the lock,
     *     completes at once with whether it is held. Never fails
     */
    CompletableFuture<Boolean> release();

    /** Releases the lock and waits for the result of {@link #release()}, at most for the append timeout. */
    @Override
    default void close() {
        ClusterWaits.confirm(release());
    }
}
