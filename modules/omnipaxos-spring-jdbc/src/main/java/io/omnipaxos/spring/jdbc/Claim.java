package io.omnipaxos.spring.jdbc;

import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.spring.StaleTokenException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A resource's row that a transaction holds. Before the commit it is locked once more: a database may have ended the
 * transaction early, and released the row with it, while the method went on. Many do so at a statement that changes a
 * table's definition, {@code truncate} included, and MariaDB and MySQL at a deadlock.
 */
final class Claim implements TransactionSynchronization {

    private final JdbcClient jdbc;
    private final Dialect dialect;
    private final String table;
    private final String resource;
    private final long token;
    private final Set<Object> laterSavepoints = new HashSet<>();
    private boolean isTakenBack;

    private Claim(JdbcClient jdbc, Dialect dialect, String table, String resource, long token) {
        this.jdbc = jdbc;
        this.dialect = dialect;
        this.table = table;
        this.resource = resource;
        this.token = token;
    }

    /**
     * Locks the row until the running transaction ends, and creates it if it is missing.
     *
     * @throws StaleTokenException if the row has a newer token
     */
    static void hold(JdbcClient jdbc, Dialect dialect, String table, MissingRows rows, String resource, long token) {
        Claim claim = new Claim(jdbc, dialect, table, resource, token);
        rows.createAhead(dialect, resource);
        if (!claim.lockIfPresent(true)) {
            rows.create(dialect, resource);
            claim.lock();
        }
        List<TransactionSynchronization> present = TransactionSynchronizationManager.getSynchronizations();
        if (present.stream().noneMatch(claim::isRepeated)) {
            TransactionSynchronizationManager.registerSynchronization(claim);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isRepeated(TransactionSynchronization other) {
        return other instanceof Claim claim
                && !claim.isTakenBack
                && claim.laterSavepoints.isEmpty()
                && claim.jdbc == jdbc
                && claim.resource.equals(resource)
                && claim.token == token;
    }

    private void lock() {
        if (!lockIfPresent(false)) {
            throw new IllegalStateException("the row for the resource '" + resource + "' in table " + table
                    + " was rolled back, or cannot be read: let deadlock exceptions propagate from the method, and check the"
                    + " length of the resource column and the table's row-level security");
        }
    }

    private boolean lockIfPresent(boolean mayRepeat) {
        int count = jdbc.sql("update " + table + " set token = :token" + whereResource() + " and token <= :token")
                .param("token", token)
                .param("resource", resource)
                .update();
        if (count > 0) {
            return true;
        }
        // Some drivers count only changed rows, and some report no count at all (SQL Server with NOCOUNT ON).
        Long stored = storedToken(count < 0).orElse(null);
        if (stored == null) {
            return false;
        }
        if (stored > token) {
            throw RunProgress.refuse(new StaleTokenException(resource, token, stored));
        }
        if (mayRepeat && (stored < token || count < 0 || dialect == Dialect.SQL_SERVER)) {
            // The row may have been created since the update.
            return lockIfPresent(false);
        }
        if (stored < token) {
            throw new IllegalStateException("resource '" + resource + "' in table " + table + " still has token "
                    + stored + " after an update to " + token + ": check the table's triggers and row-level security");
        }
        return true;
    }

    /**
     * A plain read may come from a snapshot that is older than the row, so it can only prove that the token is stale. Any
     * other result is confirmed by a locking read, if the database has one.
     */
    private Optional<Long> storedToken(boolean countIsUnknown) {
        Optional<Long> seen = read("");
        if (dialect == Dialect.SQL_SERVER
                || seen.filter(stored -> stored > token).isPresent()) {
            return seen;
        }
        try {
            return read(" for update");
        } catch (DataAccessException failure) {
            if (Dialect.rejectsLockingRead(failure) && (countIsUnknown || seen.isEmpty())) {
                return seen;
            }
            throw failure;
        }
    }

    private String whereResource() {
        return " where " + dialect.resourceColumn() + " = :resource";
    }

    private Optional<Long> read(String lock) {
        return jdbc.sql("select token from " + table + whereResource() + lock)
                .param("resource", resource)
                .query(Long.class)
                .optional();
    }

    @Override
    public void savepoint(Object savepoint) {
        laterSavepoints.add(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        isTakenBack |= !laterSavepoints.contains(savepoint);
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        if (isTakenBack) {
            return;
        }
        try {
            lock();
        } catch (StaleTokenException late) {
            late.initCause(new IllegalStateException("the database had ended the transaction before its method did, and"
                    + " released claim('" + resource
                    + "') with it; what was written after that is rolled back. Do not run DDL after claim,"
                    + " and let deadlock exceptions propagate from the method"));
            throw late;
        }
    }
}
