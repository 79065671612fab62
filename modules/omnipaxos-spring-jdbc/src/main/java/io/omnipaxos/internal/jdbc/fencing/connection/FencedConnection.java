package io.omnipaxos.internal.jdbc.fencing.connection;

import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.protocol.Disruptions;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.jdbc.fencing.protocol.StaleGrantException;
import io.omnipaxos.internal.jdbc.fencing.transaction.Bypass;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase.Fence;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedTransaction;
import io.omnipaxos.internal.jdbc.fencing.transaction.LoanManager;
import io.omnipaxos.internal.jdbc.fencing.transaction.ManagerListener;
import io.omnipaxos.internal.jdbc.fencing.transaction.StatementObserver;
import io.omnipaxos.internal.spring.call.Continuation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;

/**
 * A connection whose transactions no {@link ManagerListener} fences. The rows are raised on it before the first statement of each. A
 * write with auto-commit gets a transaction, and any other is verified by its commit. Threads that share it take turns,
 * so that none joins the transaction of another.
 */
final class FencedConnection implements StatementObserver {

    private static final Logger LOGGER = LoggerFactory.getLogger(FencedConnection.class);

    /** What asks MariaDB or MySQL about the previous statement. */
    private static final Pattern DIAGNOSTICS = Pattern.compile(
            "(?i)\\b(row_count|found_rows)\\s*\\(|@@(session\\.)?warning_count|^\\s*(show\\s+warnings|get\\s+diagnostics)");

    private final Connection target;
    private final FencedDataSource source;

    // These describe the current transaction.
    private final List<Grant> grants = new ArrayList<>();
    private final List<Fence> fences = new ArrayList<>();
    private boolean hasBegun;
    private volatile boolean hasWritten;

    /** Whether JTA controls the transaction, although Spring does not know. Only the lease is checked then. */
    private volatile boolean isEnlisted;

    /** What a write gets, because the table cannot be used. */
    private @Nullable RuntimeException refusal;

    /** Whether SQL controls the transaction despite auto-commit. Only the lease is checked then. */
    private boolean isInSqlTransaction;

    /** Whether MariaDB or MySQL refuses access to other tables than the locked ones. Only the lease is checked then. */
    private boolean hasTableLocks;

    private boolean isInHiddenTransaction;
    private boolean followsOwnStatement;

    FencedConnection(Connection target, FencedDataSource source) {
        this.target = target;
        this.source = source;
    }

    /** Continues a method of the connection that ends a transaction, or reads or sets the auto-commit mode. */
    @Nullable
    Object control(String method, @Nullable Object argument, Continuation call) throws Throwable {
        if (method.equals("close")) {
            // Another thread may close the connection to end a statement.
            if (hasWritten && !isEnlisted && !target.isClosed() && !target.getAutoCommit()) {
                LOGGER.warn(
                        "Guarded work has closed a connection without auto-commit, and has not committed its writes. Give it a transaction");
            }
            return call.proceed();
        }
        synchronized (this) {
            if (method.equals("commit") || Objects.equals(argument, true)) {
                if (commitWrites() && argument == null) {
                    return null;
                }
            } else if (method.equals("rollback") && argument == null) {
                reset();
            }
            return call.proceed();
        }
    }

    /** Whether a statement of fencing follows the current one, and replaces what the server remembers of it. */
    boolean losesDiagnostics() throws SQLException {
        return isInHiddenTransaction && isMySql();
    }

    private boolean isMySql() throws SQLException {
        return SqlDialect.of(target) == SqlDialect.MYSQL;
    }

    /** Continues a call that sends these scripts. */
    @Nullable
    Object execute(List<String> scripts, @Nullable Statement statement, Continuation call) throws Throwable {
        if (Bypass.isActive()) {
            return call.proceed();
        }
        List<SqlKind> kinds = new ArrayList<>();
        scripts.forEach(sql -> kinds.addAll(SqlKind.of(sql)));
        synchronized (this) {
            return hasTableLocks && kinds.contains(SqlKind.UNLOCK_TABLES)
                    ? unlockTables(call)
                    : execute(scripts, kinds, statement, call);
        }
    }

    /** It commits, but must not fail, because the pool would keep the locks. */
    private @Nullable Object unlockTables(Continuation call) throws Throwable {
        try {
            commitWrites();
        } catch (RuntimeException stale) {
            call.proceed();
            throw stale;
        } finally {
            hasTableLocks = false;
        }
        return call.proceed();
    }

    private @Nullable Object execute(
            List<String> scripts, List<SqlKind> kinds, @Nullable Statement statement, Continuation call)
            throws Throwable {
        boolean isAutoCommit = target.getAutoCommit();
        if (isAutoCommit && !isInSqlTransaction) {
            reset();
        }
        boolean isFirst = !hasBegun && !hasTableLocks;
        hasBegun = true;
        boolean mayWrite = kinds.contains(SqlKind.WRITE) || kinds.contains(SqlKind.OTHER);
        for (FencedTransaction managed : isAutoCommit ? List.<FencedTransaction>of() : ManagerListener.open()) {
            if (managed.runsOn(this)) {
                if (mayWrite) {
                    managed.requireTable();
                }
                return call.proceed();
            }
        }
        boolean needsTransaction = isAutoCommit
                && !isInSqlTransaction
                && kinds.contains(SqlKind.WRITE)
                && kinds.stream().allMatch(kind -> kind == SqlKind.WRITE || kind == SqlKind.READ);
        for (Grant grant : Grant.current()) {
            if (!grants.contains(grant)) {
                if (isFirst) {
                    raise(grant, isAutoCommit, needsTransaction);
                }
                grants.add(grant);
            }
        }
        if (refusal != null && (isAutoCommit ? kinds.contains(SqlKind.WRITE) : mayWrite)) {
            throw refusal;
        }
        if (followsOwnStatement && isMySql() && scripts.stream().anyMatch(DIAGNOSTICS.asPredicate())) {
            throw new InvalidDataAccessApiUsageException(
                    "Guarded work asks for the row count or the warnings of its previous statement,"
                            + " but fencing has run one in between. Put both statements into one transaction, or use @Unfenced");
        }
        followsOwnStatement = false;
        if (needsTransaction && !fences.isEmpty()) {
            try {
                return inTransaction(statement, call);
            } finally {
                // Spring only logs that it could not restore the mode. The next write would then be lost.
                if (!hasAutoCommit()) {
                    Pools.restoreAutoCommit(target, true);
                }
            }
        }
        followControl(kinds, isAutoCommit, mayWrite);
        return call.proceed();
    }

    /** Precedes statements that get no transaction of their own. */
    private void followControl(List<SqlKind> kinds, boolean isAutoCommit, boolean mayWrite) throws Throwable {
        boolean locksTables = kinds.contains(SqlKind.LOCK_TABLES) && isMySql();
        boolean commits = locksTables || kinds.contains(SqlKind.COMMIT);
        if (!isAutoCommit && kinds.equals(List.of(SqlKind.COMMIT))) {
            commitWrites();
        } else if ((mayWrite && (isAutoCommit || isEnlisted)) || (commits && (mayWrite || hasWritten))) {
            grants.forEach(Grant::requireLease);
        } else if (mayWrite) {
            // Without a raise, it is unknown whether JTA will commit this write.
            Grant.current().stream().filter(Grant::hasEnded).forEach(Grant::requireLease);
        }
        hasWritten |= mayWrite && !grants.isEmpty();
        hasTableLocks =
                locksTables ? !kinds.contains(SqlKind.UNLOCK_TABLES) : hasTableLocks && !kinds.contains(SqlKind.BEGIN);
        isInSqlTransaction &= !locksTables;
        for (SqlKind kind : kinds) {
            if (kind == SqlKind.BEGIN || kind == SqlKind.COMMIT || kind == SqlKind.ROLLBACK) {
                isInSqlTransaction = isAutoCommit && kind == SqlKind.BEGIN;
            }
        }
    }

    /** A read needs the row only once, so that no former holder can change what the work then relies on. That one may still read. */
    private void raise(Grant grant, boolean isAutoCommit, boolean writes) throws SQLException {
        FencedDatabase database = Objects.requireNonNull(source.listener().database());
        if (!source.listener().hasRowFor(grant)) {
            return;
        }
        Object place = database.isPlain() ? database : List.of(database, Pools.urlOf(target));
        if (!writes && (isAutoCommit ? !grant.isHeld() || grant.readers.contains(place) : grant.hasEnded())) {
            return;
        }
        grant.noteUse();
        followsOwnStatement = true;
        try {
            fences.add(database.raiseOn(target, grant));
        } catch (StaleGrantException stale) {
            if (!grant.isOutlived()) {
                hasBegun = false;
                throw stale;
            }
        } catch (SQLException failure) {
            isEnlisted = !isAutoCommit && refusesAutoCommit();
            if (isEnlisted) {
                return;
            }
            if (!database.worksWithoutRow(grant, failure, true)) {
                hasBegun = false;
                throw failure;
            }
            if (!database.worksWithoutRow(grant, failure, false)) {
                refusal = FencedDatabase.translate(failure);
            }
        }
        grant.readers.add(place);
    }

    /** Only an enlisted connection does that while it is open. */
    private boolean refusesAutoCommit() throws SQLException {
        try {
            target.setAutoCommit(true);
        } catch (SQLException refused) {
            return !Disruptions.isConnectionFailure(refused) && !target.isClosed();
        }
        target.setAutoCommit(false);
        return false;
    }

    /** Ends the current transaction, and returns whether that has taken a commit. */
    private boolean commitWrites() throws Throwable {
        try {
            if (!hasWritten || target.getAutoCommit()) {
                return false;
            }
            if (hasTableLocks) {
                requireLeaseOrRollBack();
            } else {
                inTransaction(() -> null);
            }
            return !hasTableLocks;
        } finally {
            reset();
        }
    }

    private void requireLeaseOrRollBack() throws SQLException {
        try {
            grants.forEach(Grant::requireLease);
        } catch (RuntimeException stale) {
            target.rollback();
            throw stale;
        }
    }

    /** With auto-commit, the drivers read all rows at once. A cursor would not outlast the commit. */
    private @Nullable Object inTransaction(@Nullable Statement statement, Continuation call) throws Throwable {
        int fetchSize = statement == null ? 0 : statement.getFetchSize();
        if (statement == null || fetchSize == 0) {
            return inTransaction(call);
        }
        statement.setFetchSize(0);
        try {
            return inTransaction(call);
        } finally {
            BestEffort.run("restore a fetch size", () -> statement.setFetchSize(fetchSize));
        }
    }

    /** Runs a statement, verifies the grants and commits. That keeps what auto-commit would keep of a failed call. */
    private @Nullable Object inTransaction(Continuation statement) throws Throwable {
        LoanManager transactions = source.transactions();
        source.listener();
        isInHiddenTransaction = true;
        try {
            return Bypass.proceed(() -> {
                TransactionStatus status = transactions.beginOn(target);
                Object result;
                try {
                    ManagerListener.open().getLast().adopt(grants, fences);
                    result = statement.proceed();
                } catch (Throwable failure) {
                    try {
                        if (failure instanceof SQLException failed && !isAborted(failed)) {
                            transactions.commit(status);
                        } else {
                            transactions.rollback(status);
                        }
                    } catch (RuntimeException incomplete) {
                        failure.addSuppressed(incomplete);
                    }
                    throw failure;
                }
                transactions.commit(status);
                return result;
            });
        } catch (TransactionException failure) {
            throw failure.getCause() instanceof SQLException ofDriver ? ofDriver : failure;
        } finally {
            isInHiddenTransaction = false;
            followsOwnStatement = true;
        }
    }

    private boolean hasAutoCommit() {
        try {
            return target.getAutoCommit();
        } catch (SQLException unknown) {
            return false;
        }
    }

    /** PostgreSQL keeps nothing after an error. The classes 01 and 02 are those of the driver for an unexpected result. */
    private boolean isAborted(SQLException failure) {
        try {
            return SqlDialect.of(target) == SqlDialect.POSTGRESQL
                    && !String.valueOf(failure.getSQLState()).matches("0[12].*");
        } catch (SQLException closed) {
            return true;
        }
    }

    private void reset() {
        grants.clear();
        fences.clear();
        refusal = null;
        hasBegun = false;
        hasWritten = false;
        isEnlisted = false;
    }
}
