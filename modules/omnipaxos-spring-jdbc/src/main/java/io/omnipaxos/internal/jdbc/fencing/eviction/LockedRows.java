package io.omnipaxos.internal.jdbc.fencing.eviction;

import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ConcurrentLruCache;

/**
 * Decides how long raises wait for a row that a former holder has locked for its commit. They wait here and not in the database,
 * where each would keep a connection. Thread-safe.
 */
public final class LockedRows {

    private static final Logger LOGGER = LoggerFactory.getLogger(LockedRows.class);

    /** A former holder has this long to finish a commit, before its successor ends the transaction. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** Longer than {@link SqlDialect#SILENCE_SECONDS}, so that a caller outlasts a holder that has vanished. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    /** For callers that keep a connection of the pool while they wait. */
    private static final Duration LIMIT_WITH_CONNECTION = Duration.ofSeconds(3);

    private static final long MAX_PAUSE_MILLIS = 250;

    private final ConcurrentLruCache<FenceRows.Mark, Lock> locks =
            new ConcurrentLruCache<>(256, mark -> new Lock(System.nanoTime(), new AtomicBoolean()));

    private record Lock(long seenAtNanos, AtomicBoolean hasWarned) {}

    /** Whether the row with this mark was already found locked so long ago that its transaction should have ended. */
    boolean isOverdue(FenceRows.Mark mark) {
        return since(locks.get(mark).seenAtNanos()).compareTo(GRACE) >= 0;
    }

    /**
     * Pauses before the next attempt. The limit counts from the first caller, so later ones fail at once and do not pile up. Only a
     * job counts from its own start, because it has few reruns.
     *
     * @throws SQLTimeoutException if the limit is reached
     */
    public void await(Grant grant, NonBlockingRows.LockedException locked, long startNanos, boolean holdsConnection)
            throws SQLException {
        Lock lock = locks.get(locked.mark());
        Duration waited = since(grant.run != null ? startNanos : lock.seenAtNanos());
        if (waited.compareTo(holdsConnection ? LIMIT_WITH_CONNECTION : LIMIT) < 0) {
            pause(Math.min(1 + since(startNanos).toMillis() / 2, MAX_PAUSE_MILLIS));
            return;
        }
        String message = "The row of '" + grant.resource + "' in " + grant.settings.table()
                + " is still locked by a transaction of its former holder with token "
                + locked.mark().token() + ", so fenced transactions cannot begin. " + locked.advice();
        if (lock.hasWarned().compareAndSet(false, true)) {
            LOGGER.warn(message);
        }
        throw new SQLTimeoutException(message, SqlErrors.LOCK_NOT_AVAILABLE);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** An interrupt does not end a wait in the database either. */
    private static void pause(long millis) {
        boolean interrupted = Thread.interrupted();
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException meanwhile) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
