package io.omnipaxos.spring.jdbc;

import io.omnipaxos.internal.spring.names.CurrentWork;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.sql.Connection;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Provides the fencing token of the current leader-only work for SQL, either as a parameter
 * ({@code where token <= :token}) or as a guard for a whole transaction. Available as a bean. Thread-safe.
 *
 * <p>The statements for Oracle and SQL Server are tested with emulated drivers only. On Oracle, {@code resource} is a
 * reserved word, so create the table as
 * {@code fencing_token ("RESOURCE" varchar2(200) primary key, token number(19) not null)}.
 *
 * <p>To guard a transaction on any relational database, create the table
 * {@code fencing_token (resource varchar(200) primary key, token bigint not null)}, and call {@link #claim} before the first read.
 */
public final class FencingToken {

    /** The table that {@link #claim} uses unless another is named. */
    public static final String DEFAULT_TABLE = "fencing_token";

    private final LongSupplier tokens;
    private final JdbcOperations database;
    private final JdbcClient jdbc;
    private final String table;
    private final MissingRows missingRows;

    /**
     * Creates a guard without accessing the database.
     *
     * @param database the database that contains the table and whose transactions are guarded
     * @param table a table with the primary key {@code resource} and the 64-bit column {@code token}. The name is
     *     inserted into SQL unescaped, so it must not come from untrusted input
     */
    public FencingToken(Leadership leadership, JdbcOperations database, String table) {
        this(() -> leadership.fencingToken(), database, table);
    }

    /** Creates a guard that uses the token of the innermost leadership or bound lock, with or without a name. */
    public FencingToken(Leadership leadership, Leaderships leaderships, JdbcOperations database, String table) {
        this(new CurrentWork(leadership, leaderships)::fencingToken, database, table);
    }

    private FencingToken(LongSupplier tokens, JdbcOperations database, String table) {
        this.tokens = tokens;
        this.database = database;
        this.jdbc = JdbcClient.create(database);
        this.table = table;
        this.missingRows = new MissingRows(jdbc, table);
    }

    /**
     * Returns the token to send with a write.
     *
     * @throws io.omnipaxos.leadership.NotLeaderException outside leader-only work, or after the work has finished
     */
    public long value() {
        return tokens.getAsLong();
    }

    /**
     * Records the current token for a resource, and locks its row until the current transaction ends. The transaction
     * then either commits before a newer leadership can claim the resource, or does not commit at all.
     *
     * <p>Call this before any read. It uses the query timeout of the {@code JdbcTemplate}. It detects a JDBC, JPA or
     * JTA transaction from the connection's auto-commit mode, so it cannot detect a wrong transaction manager if the
     * pool has auto-commit switched off.
     *
     * <p>MariaDB, MySQL, Oracle and H2 commit at every DDL statement, including {@code truncate}, and MariaDB and MySQL
     * roll back on a deadlock. That releases the row, so it is locked again before the commit, which fails if a newer
     * leader has claimed it. Writes before the DDL statement remain, and writes before a deadlock are lost. For
     * atomicity, run no DDL after this call, and let deadlock exceptions propagate.
     *
     * <p>With repeatable read or serializable isolation, a call that waited for the row can fail even on the new
     * leader: always in PostgreSQL, and in MariaDB if the transaction has already read. It throws a
     * {@code TransientDataAccessException}. Retry the transaction, or use read committed.
     *
     * @param resource the key of a row, which is created if it is missing
     * @throws io.omnipaxos.spring.StaleTokenException if a newer leadership has claimed the resource; the caller must
     *     roll back
     * @throws IllegalStateException if no transaction of this database is running
     * @throws io.omnipaxos.leadership.NotLeaderException outside leader-only work, or after the work has finished
     */
    public void claim(String resource) {
        long token = value();
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalStateException(
                    "claim('" + resource + "') holds a row until the end of a transaction, and none"
                            + " is running here: make the leader-only method @Transactional");
        }
        if (commitsEachStatement()) {
            throw new IllegalStateException("claim('" + resource
                    + "') holds a row until the end of a transaction, and the transaction that is running"
                    + " here does not belong to the database of table " + table
                    + ": name the transaction manager of its DataSource in @Transactional");
        }
        Dialect dialect = Objects.requireNonNull(database.execute((ConnectionCallback<Dialect>) Dialect::of));
        Claim.hold(jdbc, dialect, table, missingRows, resource, token);
    }

    /** Whoever runs a transaction on a connection, JTA and JPA too, has taken it out of this mode. */
    private boolean commitsEachStatement() {
        return Boolean.TRUE.equals(database.execute((ConnectionCallback<Boolean>) Connection::getAutoCommit));
    }
}
