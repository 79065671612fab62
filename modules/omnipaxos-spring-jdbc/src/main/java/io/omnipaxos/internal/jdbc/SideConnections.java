package io.omnipaxos.internal.jdbc;

import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.internal.support.prose.Sentences;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * A few auto-commit connections beside the pools of one data source, for threads that must not wait for those pools.
 * Thread-safe.
 *
 * <p>They have the settings of the HikariCP, Tomcat JDBC or DBCP pool. Up to four are kept, and closed after 10 to 20
 * idle seconds. If all four stay busy for a second, each waiting thread opens another
 * one. A thread takes a second pooled connection instead if:
 *
 * <ul>
 *   <li>the pool is of another type, is a Tomcat JDBC pool behind a routing data source, or the database refuses the
 *       connection;
 *   <li>a proxy or subclass could change the pool's connections, and the method does not join a running transaction
 *       that shows its database and schema. {@code LazyConnectionDataSourceProxy} and {@code AbstractRoutingDataSource}
 *       do not count as such proxies.
 * </ul>
 */
public final class SideConnections {

    private static final Logger LOGGER = LoggerFactory.getLogger(SideConnections.class);

    private static final int SIZE = 4;
    private static final int WAIT_SECONDS = 1;
    private static final int VALIDATION_SECONDS = 2;
    private static final int CONNECT_SECONDS = 10;
    private static final int IDLE_SECONDS = 10;

    private final Semaphore permits = new Semaphore(SIZE, true);
    private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean isEvictionScheduled = new AtomicBoolean();
    private final long trustedNanos;
    private volatile boolean isClosed;

    private record Idle(DataSource pool, Connection connection, long sinceNanos) {}

    /** @param trusted for how long after its last use a connection is lent without a validation */
    public SideConnections(Duration trusted) {
        this.trustedNanos = trusted.toNanos();
    }

    /** A connection in use. Closing the loan keeps it only if {@link #keep} was called. */
    public final class Loan implements AutoCloseable {

        public final Connection connection;
        private final DataSource pool;
        private final boolean hasPermit;
        private boolean isSound;

        private Loan(DataSource pool, Connection connection, boolean hasPermit) {
            this.pool = pool;
            this.connection = connection;
            this.hasPermit = hasPermit;
        }

        public void keep() {
            isSound = true;
        }

        @Override
        public void close() {
            if (isSound && hasPermit) {
                idle.addFirst(new Idle(pool, connection, System.nanoTime()));
                evict(_ -> isClosed || idle.size() > SIZE);
                scheduleEviction();
            } else {
                JdbcUtils.closeConnection(connection);
            }
            if (hasPermit) {
                permits.release();
            }
        }
    }

    /**
     * Returns null if no connection can be opened beside the pool. If all stay in use, their statements may be waiting for a lock,
     * so the caller gets an extra one for this loan.
     *
     * @throws SQLTimeoutException if the server neither accepts nor refuses the connection
     */
    public @Nullable Loan borrow(DataSource pool) throws SQLTimeoutException {
        boolean hasPermit = awaitPermit();
        Loan loan = null;
        try {
            Connection connection = takeOrOpen(pool);
            loan = connection == null ? null : new Loan(pool, connection, hasPermit);
        } catch (TimeoutException late) {
            throw new SQLTimeoutException("No connection within " + CONNECT_SECONDS + " s", "08001", late);
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("Could not open a connection beside the pool", failure);
        } finally {
            if (loan == null && hasPermit) {
                permits.release();
            }
        }
        return loan;
    }

    /** A pooler has no server connection left if all belong to transactions that wait for a side connection. */
    public static SQLException withAdvice(SQLException timeout) {
        return new SQLTimeoutException(
                "Fencing has timed out on a connection beside the pool, which it uses because this thread may already hold one: "
                        + Sentences.clause(timeout.getMessage())
                        + ". Behind a pooler such as PgBouncer, allow more server connections than the pools of all replicas"
                        + " have together, or call the fenced method outside transactions and open-in-view",
                timeout.getSQLState(),
                timeout.getErrorCode(),
                timeout);
    }

    public void close() {
        isClosed = true;
        evict(_ -> true);
    }

    private boolean awaitPermit() {
        try {
            return permits.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private @Nullable Connection takeOrOpen(DataSource pool) throws SQLException, TimeoutException {
        for (Idle candidate : List.copyOf(idle)) {
            if (Objects.equals(candidate.pool(), pool) && idle.remove(candidate)) {
                if (System.nanoTime() - candidate.sinceNanos() < trustedNanos
                        || candidate.connection().isValid(VALIDATION_SECONDS)) {
                    return candidate.connection();
                }
                JdbcUtils.closeConnection(candidate.connection());
            }
        }
        DirectSource source = DirectSource.of(pool);
        return source == null ? null : open(source);
    }

    /** Uses a thread, because a driver may wait without a limit, and ignore interrupts. */
    private static Connection open(DirectSource source) throws TimeoutException {
        CompletableFuture<Connection> opened = new CompletableFuture<>();
        Thread thread = Daemons.thread("omnipaxos-side-connection", () -> {
            try {
                Connection connection = source.connect();
                if (!opened.complete(connection)) {
                    JdbcUtils.closeConnection(connection);
                }
            } catch (SQLException | RuntimeException failure) {
                opened.completeExceptionally(failure);
            }
        });
        thread.start();
        try {
            return opened.orTimeout(CONNECT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof TimeoutException late) {
                throw late;
            }
            throw failure;
        }
    }

    /** Closes idle connections, the oldest first, for as long as they match. */
    private void evict(Predicate<Idle> condition) {
        for (Idle oldest = idle.peekLast(); oldest != null && condition.test(oldest); oldest = idle.peekLast()) {
            if (idle.remove(oldest)) {
                JdbcUtils.closeConnection(oldest.connection());
            }
        }
    }

    private void scheduleEviction() {
        if (!idle.isEmpty() && isEvictionScheduled.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS).execute(() -> {
                isEvictionScheduled.set(false);
                evict(unused -> System.nanoTime() - unused.sinceNanos() >= TimeUnit.SECONDS.toNanos(IDLE_SECONDS));
                scheduleEviction();
            });
        }
    }
}
