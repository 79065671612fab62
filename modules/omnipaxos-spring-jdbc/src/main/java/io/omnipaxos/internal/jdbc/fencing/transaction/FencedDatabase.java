package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.AbortedTransactions;
import io.omnipaxos.internal.jdbc.Aborts;
import io.omnipaxos.internal.jdbc.AutoCommit;
import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.SideConnections;
import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.jdbc.fencing.eviction.LockedRows;
import io.omnipaxos.internal.jdbc.fencing.eviction.NonBlockingRows;
import io.omnipaxos.internal.jdbc.fencing.eviction.NonBlockingRows.LockedException;
import io.omnipaxos.internal.jdbc.fencing.eviction.OpenTransactions;
import io.omnipaxos.internal.jdbc.fencing.eviction.SessionNames;
import io.omnipaxos.internal.jdbc.fencing.eviction.SessionTags;
import io.omnipaxos.internal.jdbc.fencing.protocol.Disruptions;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceProtocol;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows.TimeRow;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.jdbc.fencing.protocol.StaleGrantException;
import io.omnipaxos.internal.jdbc.fencing.protocol.StoredTimes;
import io.omnipaxos.internal.jdbc.fencing.protocol.TicketFence;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.internal.support.prose.Sentences;
import io.omnipaxos.spring.StartupFault;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.util.function.SingletonSupplier;

/**
 * The statements that run outside the application's transactions, each on a connection that is borrowed for the moment. A mark
 * is remembered only if the data source cannot route a call to another database or schema. Thread-safe.
 */
public final class FencedDatabase implements Grant.Database {

    private static final Logger LOGGER = LoggerFactory.getLogger(FencedDatabase.class);

    private static final SecureRandom INCARNATIONS = new SecureRandom();
    private static final int MAX_ATTEMPTS = 20;
    private static final int RAISES_PER_SWEEP = 1024;
    private static final int MAX_CHECKED_MARKS = 10_000;
    private static final int STATEMENT_SECONDS = 10;

    /** Rows that are not deleted in time are deleted later. */
    private static final int CLEAN_UP_SECONDS = 1;

    /** A timeout costs all work of the application's transaction. */
    private static final int IN_TRANSACTION_SECONDS = 30;

    final SessionNames sessionNames = new SessionNames();
    private final String beanName;
    private final DataSource dataSource;
    private final boolean isLazy;
    private final boolean isPlain;
    private final boolean routesLate;
    private final OpenTransactions openTransactions = new OpenTransactions();
    private final LockedRows lockedRows = new LockedRows();
    private final AtomicBoolean tagsSessions = new AtomicBoolean(true);
    private final SideConnections sideConnections = new SideConnections(Duration.ZERO);
    private final AtomicLong lockRaises = new AtomicLong();

    /** The mark that each leadership has checked last. One that a commit still finds has never left its row, so no read need precede. */
    private final Map<Resource, Mark> checkedMarks = new ConcurrentHashMap<>();

    private volatile boolean needsTags;
    private volatile boolean lacksTable;
    private volatile boolean hasClaimedRows;

    /** The database is not one whose transactions can be fenced. */
    public static final class UnsupportedException extends SQLException {

        private static final long serialVersionUID = 1L;

        UnsupportedException(String product) {
            super("fenced transactions support PostgreSQL, MariaDB, MySQL and H2, but not " + product);
        }
    }

    /** The table is missing, or cannot be written. */
    public static class UnusableTableException extends SQLException {

        private static final long serialVersionUID = 1L;

        private final boolean isReadOnly;
        private final String action;

        UnusableTableException(String beanName, JdbcRows rows, SQLException cause) {
            this(
                    "Fencing needs the table " + rows.table() + " in the database of the bean '" + beanName
                            + "' to refuse the writes of a former leader or lock holder, but cannot use it: "
                            + cause.getMessage(),
                    "Set omnipaxos.fencing.initialize-schema=always, or add classpath:"
                            + rows.dialect().script()
                            + " to the migrations of that database. A transaction that only reads needs no table: give it readOnly = true."
                            + " To run a method without fencing, give it @Unfenced. The application needs SELECT, INSERT, UPDATE and DELETE on this table:\n\n"
                            + rows.dialect().createTable(rows.table()) + ";",
                    cause);
        }

        UnusableTableException(String description, String action, @Nullable SQLException cause) {
            super(description, cause);
            this.isReadOnly = cause != null && SqlErrors.isReadOnly(cause);
            this.action = action;
        }

        /** Whether the server accepts no writes at all, as a standby does. */
        public boolean isReadOnly() {
            return isReadOnly;
        }

        public StartupFault fault() {
            return new StartupFault(String.valueOf(getMessage()), action);
        }
    }

    /** The rows of the default cluster id belong to another application, whose tokens and times would refuse those of this one. */
    public static final class ForeignRowsException extends UnusableTableException {

        private static final long serialVersionUID = 1L;

        ForeignRowsException(FencingSettings settings, String owner) {
            super(
                    "The default cluster-id in the table " + settings.table() + " belongs to application '" + owner
                            + "', but this is '" + settings.application() + "'",
                    "If it was only renamed, or is a node of the same cluster, set omnipaxos.cluster-id="
                            + settings.clusterId()
                            + ". Give another application its own omnipaxos.cluster-id or, if it has stored data already,"
                            + " its own omnipaxos.fencing.table-name.",
                    null);
        }
    }

    public interface Statements<T> {
        T run(JdbcRows rows) throws SQLException;
    }

    /** @param beanName that of the data source, or of its user */
    public FencedDatabase(String beanName, DataSource dataSource) {
        this.beanName = beanName;
        this.dataSource = dataSource;
        DataSource target = Pools.behindLazyProxy(dataSource);
        this.isLazy = target != null;
        this.isPlain = Pools.isPlain(dataSource);
        this.routesLate = target != null && !Pools.isPlain(target);
    }

    @Override
    public DataSource dataSource() {
        return dataSource;
    }

    /** Whether all connections are known to reach the same database and schema. */
    public boolean isPlain() {
        return isPlain;
    }

    /** Whether a transaction takes its connection only for its first statement. */
    boolean isLazy() {
        return isLazy;
    }

    /** Whether the application can still select the database after the transaction has begun. No statement of ours may come first. */
    boolean routesLate() {
        return routesLate;
    }

    /** Whether an abort can end a running statement only by a tag. Known after a raise, so without a transaction's connection. */
    boolean needsTags() {
        return needsTags;
    }

    SessionTags newTags() {
        return new SessionTags(tagsSessions);
    }

    /** Returns the entry through which the transaction on a connection is aborted. */
    OpenTransactions.Entry abortable(Connection connection, Supplier<@Nullable Runnable> cancelRequest) {
        // An abort would make the proxy take a connection that is never returned.
        BooleanSupplier isConnected = () -> !isLazy || Pools.hasTarget(connection);
        return openTransactions.entry(isConnected, () -> {
            Runnable request = cancelRequest.get();
            Aborts.abort(connection);
            // The abort cannot cancel the statement of a connection that was already closed.
            if (request != null) {
                request.run();
            }
        });
    }

    /** Returns what ends a running statement even after its connection has been closed, or null if nothing can. */
    @Nullable
    Runnable cancelRequest(Connection connection, SessionTags tags, @Nullable FencingSettings settings) {
        String tag = tags.anyName();
        if (tag == null || settings == null) {
            return Aborts.postgresCancellation(connection);
        }
        // On another thread, a router does not select the server or user of the transaction.
        Supplier<Connection> connector = isPlain ? null : Aborts.connector(connection);
        return () -> endSession(tag, connector, settings);
    }

    private void endSession(String tag, @Nullable Supplier<Connection> connector, FencingSettings settings) {
        try (Connection direct = connector == null ? null : connector.get()) {
            if (direct != null) {
                SessionTags.endSession(rows(direct, settings, STATEMENT_SECONDS), tag);
            } else {
                // Callers that wait for this transaction may have exhausted the pool.
                execute(settings, null, true, STATEMENT_SECONDS, rows -> SessionTags.endSession(rows, tag));
            }
        } catch (SQLException failure) {
            throw translate(failure);
        }
    }

    public void close() {
        openTransactions.close();
        sideConnections.close();
    }

    public static RuntimeException translate(SQLException failure) {
        if (failure instanceof UnusableTableException unusable) {
            return new IllegalStateException(unusable.getMessage() + "\n" + unusable.action, failure.getCause());
        }
        if (AbortedTransactions.isAborted(failure)) {
            return new InvalidDataAccessApiUsageException(AbortedTransactions.message("A fenced transaction"), failure);
        }
        DataAccessException translated = new SQLExceptionSubclassTranslator().translate("Fencing", null, failure);
        return translated != null ? translated : new UncategorizedSQLException("Fencing", null, failure);
    }

    /** Creates the table if the settings allow it, and checks that the application may use it. */
    public void check(FencingSettings settings) throws SQLException {
        execute(settings, null, rows -> {
            rows.probe();
            if (rows.dialect() == SqlDialect.H2 && createsTable(rows, settings)) {
                // H2 shows a table that another node is creating before it has its key. The definition waits for that.
                var _ = create(rows);
            }
            rows.verifyKey();
            claimRows(rows, settings);
            return true;
        });
    }

    /** Records the application of the default cluster id once, and throws if it is another. */
    private void claimRows(JdbcRows rows, FencingSettings settings) throws SQLException {
        String application = settings.application();
        if (!hasClaimedRows && application != null && settings.clusterId().equals(settings.configuredId())) {
            Resource own = Resource.ofOwner(settings.clusterId(), application);
            String owner = rows.claim(own);
            if (!owner.equals(own.storedName())) {
                throw new ForeignRowsException(settings, owner);
            }
            hasClaimedRows = true;
        }
    }

    /** What a transaction verifies before its commit: the mark in the fencing table, or else the ticket. */
    public record Fence(Grant grant, Mark mark, @Nullable TicketFence ticket) {}

    /**
     * Puts the mark of a grant on its row, so that no former holder can commit.
     *
     * @param busy the connection of a transaction that the calling thread has open
     */
    public Fence raise(Grant grant, @Nullable Connection busy) throws SQLException {
        return raise(grant, mayHoldConnection(), () -> execute(grant.settings, busy, rows -> raise(grant, rows)));
    }

    /** Uses a connection of the application that is between two transactions. */
    public Fence raiseOn(Connection idle, Grant grant) throws SQLException {
        FencingSettings settings = grant.settings;
        return Bypass.run(() -> raise(
                grant,
                false,
                () -> inAutoCommit(
                        rows(idle, settings, STATEMENT_SECONDS).despiteSession(),
                        settings,
                        rows -> raise(grant, rows))));
    }

    private Fence raise(Grant grant, boolean isUrgent, Bypass.Call<Fence, SQLException> attempt) throws SQLException {
        FencingSettings settings = grant.settings;
        long start = System.nanoTime();
        try {
            while (true) {
                grant.requireNotStopped();
                if (grant.hasEnded()) {
                    throw StaleGrantException.ended(grant.resource, grant.token);
                }
                try {
                    Fence known = withoutStatement(grant);
                    return known != null ? known : attempt.run();
                } catch (LockedException locked) {
                    lockedRows.await(grant, locked, start, isUrgent);
                } catch (StaleGrantException stale) {
                    // A new mark cannot be used until the grant has resumed.
                    if (stale.newestToken() > grant.token || !grant.awaitResumption()) {
                        grant.requireNotStopped();
                        throw stale;
                    }
                }
            }
        } catch (StaleGrantException stale) {
            boolean isForeign =
                    stale.newestToken() > grant.token && grant.isHolder() && grant.resource.kind() != Resource.Kind.JOB;
            throw grant.refuse(isForeign ? stale.withAdvice(foreignTokenAdvice(settings)) : stale);
        } catch (SQLException failure) {
            // A former holder that is paused in its commit blocks the row. That is no failure of the job.
            if (grant.run != null
                    && (SqlErrors.isConflict(failure)
                            || SqlErrors.isTimeout(failure)
                            || Disruptions.isConnectionFailure(failure))) {
                grant.run.progress().disrupted(failure);
            }
            throw failure;
        }
    }

    /** Returns null unless the former holder is known to be fenced out. A successor can end the transactions of a run only by their mark. */
    private @Nullable Fence withoutStatement(Grant grant) {
        if (!isPlain || grant.blocksSuccessor) {
            return null;
        }
        TicketFence ticket = ticketOf(grant);
        Mark mark = ticket != null ? ticket.inPlaceOfMark(grant.token) : checkedMarks.get(grant.resource);
        if (mark == null || mark.token() != grant.token) {
            return null;
        }
        if (!grant.marks.contains(mark) && !grant.isHeld()) {
            if (ticket == null) {
                return null;
            }
            throw StaleGrantException.ended(grant.resource, grant.token);
        }
        grant.marks.add(mark);
        return new Fence(grant, mark, ticket);
    }

    private @Nullable TicketFence ticketOf(Grant grant) {
        return grant.resource.kind() == Resource.Kind.LOCK
                ? grant.settings.locks().fenceOf(grant.resource.name(), grant.token, dataSource)
                : null;
    }

    /** A verification has failed, so the next transaction reads the row again. */
    void forgetMark(Grant grant) {
        checkedMarks.remove(grant.resource);
    }

    private Fence raise(Grant grant, JdbcRows table) throws SQLException {
        if (table.dialect() == SqlDialect.MYSQL) {
            needsTags = true;
        }
        if (grant.blocksSuccessor) {
            BestEffort.run("read the settings of the server", () -> sessionNames.prepare(table));
        }
        FenceRows rows = new NonBlockingRows(table, grant, lockedRows);
        boolean isLock = grant.resource.kind() == Resource.Kind.LOCK;
        if (isLock && !grant.databases.contains(this)) {
            sweepIfDue(rows, grant.settings);
        }
        claimRows(table, grant.settings);
        grant.databases.add(this);
        Mark mark = FenceProtocol.raise(
                rows,
                grant.resource,
                grant.token,
                rows.read(grant.resource),
                grant::isHeld,
                found -> grant.marks.contains(found) && !grant.hasEnded(),
                grant.settings.tokensRestart().getAsBoolean() && grant.isHolder(),
                INCARNATIONS::nextLong);
        TicketFence ticket = isPlain ? ticketOf(grant) : null;
        if (ticket != null) {
            ticket.lookForMarks(table, grant.settings.clusterId());
        } else if (isPlain && !isLock && !grant.blocksSuccessor && !mayBeEmptied(table, grant.settings)) {
            if (checkedMarks.size() >= MAX_CHECKED_MARKS) {
                checkedMarks.clear();
            }
            checkedMarks.put(grant.resource, mark);
        }
        grant.marks.add(mark);
        return new Fence(grant, mark, null);
    }

    /** Tests empty their tables while the node runs, which would cost the next transaction its commit. */
    private static boolean mayBeEmptied(JdbcRows table, FencingSettings settings) {
        return table.dialect() == SqlDialect.H2 || settings.tokensRestart().getAsBoolean();
    }

    /** Whether the default fencing has stopped looking for a table that this database is known not to have. */
    public boolean lacksTable() {
        return lacksTable;
    }

    /** Whether work can continue although its row could not be raised. */
    public boolean worksWithoutRow(Grant grant, SQLException failure, boolean onlyReads) {
        boolean isNotNeeded = !grant.isStrict
                && failure instanceof UnusableTableException
                && !(failure instanceof ForeignRowsException)
                && grant.settings.isAlone().getAsBoolean();
        if (isPlain && (isNotNeeded || failure instanceof UnsupportedException)) {
            lacksTable = true;
        }
        // Without a usable table no fenced transaction commits a write through this data source, so reading is safe.
        return isNotNeeded
                || failure instanceof UnsupportedException
                || (failure instanceof UnusableTableException unusable
                        && (onlyReads || (unusable.isReadOnly && !grant.isStrict)));
    }

    private static String foreignTokenAdvice(FencingSettings settings) {
        return "This node is still the holder, so that token comes from another log. If another application uses this database, give each"
                + " its own omnipaxos.cluster-id. If the log was deleted or kept in memory, stop all nodes of the former cluster and run: DELETE FROM "
                + settings.table() + " WHERE cluster_id = '" + settings.clusterId() + "'";
    }

    /** Rows are left behind only by raises, so sweeping at their pace bounds the table without a thread or a clock. */
    private void sweepIfDue(FenceRows rows, FencingSettings settings) throws SQLException {
        if (lockRaises.getAndIncrement() % RAISES_PER_SWEEP == 0) {
            // Asked after the rows are read, so that it knows each of their locks.
            Supplier<LongPredicate> ended = SingletonSupplier.of(settings.locks()::ended);
            FenceProtocol.sweep(rows, settings.clusterId(), token -> ended.get().test(token));
        }
    }

    @Override
    public void delete(Grant grant) {
        cleanUp(grant, rows -> {
            rows.delete(grant.resource.id(), grant.token, true);
            return true;
        });
    }

    /** Deletes the times of a job that can no longer be repeated. A failure leaves them to the next run. */
    public void deleteOldTimes(Grant grant, JobRun run) {
        cleanUp(grant, rows -> {
            StoredTimes.deleteOld(rows, grant, run);
            return true;
        });
    }

    @Override
    public boolean deleteEnded(FencingSettings settings, List<Resource> resources) {
        try {
            return execute(settings, null, rows -> {
                for (Resource resource : resources) {
                    for (TimeRow stored : rows.all(resource)) {
                        if (settings.hasEnded().test(stored.token())) {
                            rows.delete(resource, stored);
                        }
                    }
                }
                return true;
            });
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("Could not delete the fencing rows of {}", resources, failure);
            // A routing data source may have no target outside the application's own calls.
            return !(failure instanceof SQLException)
                    || failure instanceof UnusableTableException
                    || failure instanceof UnsupportedException;
        }
    }

    private void cleanUp(Grant grant, Statements<Boolean> deletions) {
        // On a virtual thread, the interrupt status would close a connection of the pool.
        boolean interrupted = Thread.interrupted();
        try {
            execute(grant.settings, null, mayHoldConnection(), CLEAN_UP_SECONDS, deletions);
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("Fencing rows of '{}' will be deleted later", grant.resource, failure);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** An open entity manager keeps its connection between transactions, and so does a suspended transaction. */
    private static boolean mayHoldConnection() {
        return !ManagerListener.open().isEmpty() || CurrentTransaction.hasResources();
    }

    public <T> T execute(FencingSettings settings, @Nullable Connection busy, Statements<T> statements)
            throws SQLException {
        return execute(settings, busy, mayHoldConnection(), STATEMENT_SECONDS, statements);
    }

    /** Threads that each hold a pooled connection and wait for another would deadlock, so they use one beside the pool. */
    private <T> T execute(
            FencingSettings settings,
            @Nullable Connection busy,
            boolean mayHoldConnection,
            int seconds,
            Statements<T> statements)
            throws SQLException {
        return Bypass.run(() -> executeBypassed(settings, busy, mayHoldConnection, seconds, statements));
    }

    @SuppressWarnings("ReferenceEquality")
    private <T> T executeBypassed(
            FencingSettings settings,
            @Nullable Connection busy,
            boolean mayHoldConnection,
            int seconds,
            Statements<T> statements)
            throws SQLException {
        DataSource pool = mayHoldConnection ? Pools.find(dataSource) : null;
        // Only a running transaction shows which database and schema an unknown proxy selects.
        if (pool != null && (busy != null || Pools.leadsTo(dataSource, pool))) {
            try (SideConnections.Loan side = sideConnections.borrow(pool)) {
                if (side != null && (busy == null || Pools.urlOf(busy).equals(Pools.urlOf(side.connection)))) {
                    JdbcRows rows = rows(side.connection, settings, seconds);
                    try {
                        T result = attempt(busy == null ? rows : rows.inSchemaOf(busy), settings, statements);
                        side.keep();
                        return result;
                    } catch (LockedException locked) {
                        side.keep();
                        throw locked;
                    }
                }
            } catch (SQLException failure) {
                throw SqlErrors.isTimeout(failure) ? SideConnections.withAdvice(failure) : failure;
            }
        }
        try (Connection connection = borrowFromPool(mayHoldConnection)) {
            if (busy != null
                    && DataSourceUtils.getTargetConnection(connection) == DataSourceUtils.getTargetConnection(busy)) {
                throw new IllegalStateException(
                        "Fencing a running transaction needs a second connection, and the DataSource has only one");
            }
            return inAutoCommit(rows(connection, settings, seconds), settings, statements);
        }
    }

    private <T> T inAutoCommit(JdbcRows rows, FencingSettings settings, Statements<T> statements) throws SQLException {
        Connection connection = rows.connection();
        try (NetworkTimeout _ = rows.bound();
                AutoCommit _ = AutoCommit.enable(connection)) {
            try {
                return attempt(rows, settings, statements);
            } catch (SQLException failure) {
                // A pool discards a lost connection when a call fails, but HikariCP does not observe all calls.
                BestEffort.run("report a lost connection", () -> {
                    if (Pools.physical(connection).isClosed()) {
                        rows.query("SELECT 1", row -> true);
                    }
                });
                throw failure;
            }
        }
    }

    private Connection borrowFromPool(boolean mayHoldConnection) throws SQLException {
        try {
            return dataSource.getConnection();
        } catch (SQLException failure) {
            if (!mayHoldConnection) {
                throw failure;
            }
            throw new SQLTransientConnectionException(
                    Sentences.clause(failure.getMessage())
                            + ". Fencing needs a second connection from the pool, because this thread may already hold one and"
                            + " none could be opened beside the pool. Call the fenced method outside transactions and open-in-view,"
                            + " make the pool larger than the number of calling threads, or use HikariCP, Tomcat JDBC or DBCP without a proxy",
                    failure.getSQLState(),
                    failure.getErrorCode(),
                    failure);
        }
    }

    /** Returns the rows as an application's transaction sees them. */
    static JdbcRows rows(Connection connection, FencingSettings settings) throws SQLException {
        return rows(connection, settings, IN_TRANSACTION_SECONDS);
    }

    private static JdbcRows rows(Connection connection, FencingSettings settings, int seconds) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        if (dialect == null) {
            throw new UnsupportedException(connection.getMetaData().getDatabaseProductName());
        }
        return new JdbcRows(connection, dialect, settings.table(), seconds);
    }

    private <T> T attempt(JdbcRows rows, FencingSettings settings, Statements<T> statements) throws SQLException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(rows.timeoutSeconds());
        boolean mayCreate = true;
        Optional<SQLException> notCreated = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            try {
                return statements.run(rows);
            } catch (SQLException failure) {
                if (mayCreate && SqlErrors.isMissingTable(failure) && createsTable(rows, settings)) {
                    mayCreate = false;
                    notCreated = create(rows);
                } else if (SqlErrors.isUnusableTable(failure)) {
                    throw new UnusableTableException(beanName, rows, notCreated.orElse(failure));
                } else if (!SqlErrors.isConflict(failure)
                        || attempt >= MAX_ATTEMPTS
                        || System.nanoTime() - deadline > 0) {
                    throw failure;
                }
            }
        }
    }

    private static boolean createsTable(JdbcRows rows, FencingSettings settings) throws SQLException {
        return settings.createsTable().test(Pools.urlOf(rows.connection()));
    }

    /** Fails on PostgreSQL if another node creates the table at the same time, so the next attempt decides. */
    private static Optional<SQLException> create(JdbcRows rows) {
        try {
            rows.create();
            return Optional.empty();
        } catch (SQLException failure) {
            return Optional.of(failure);
        }
    }
}
