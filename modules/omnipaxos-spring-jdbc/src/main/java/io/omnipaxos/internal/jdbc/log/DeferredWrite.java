package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.log.database.DatabaseException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;

/**
 * Sends a write and the poll that reads it back to PostgreSQL in one round trip, as two transactions. They then share a timeout, so
 * after a slow or failed write the statements are sent separately. The statements of other threads than the replica's pass through.
 */
final class DeferredWrite {

    /** Turns the write's implicit transaction into one that can be committed. An error in the write leaves none open. */
    static final String BEGIN = ";BEGIN";

    /** A wrapper of the driver may refuse several statements in one. */
    private static final int MAX_FAILURES = 3;

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ReservedConnection connection;
    private final BiConsumer<String, Object[]> writer;
    private final Consumer<DatabaseException> failed;
    private final String commit;

    private volatile @Nullable Thread owner;
    private int failuresInARow;
    private boolean defers;
    private boolean wasFast;
    private @Nullable String pending;
    private Object[] pendingValues = {};

    /** @param prefix that of the tables, by which other replicas recognize an abandoned write */
    DeferredWrite(
            ReservedConnection connection,
            String prefix,
            BiConsumer<String, Object[]> writer,
            Consumer<DatabaseException> failed) {
        String comment = " /* " + prefix.replace('*', '_') + " */;";
        this.connection = connection;
        this.writer = writer;
        this.failed = failed;
        this.commit = BEGIN + comment + "COMMIT" + comment;
    }

    /** Defers writes until the next query. One that is still pending belongs to a step that has failed. */
    void begin() {
        owner = Thread.currentThread();
        defers = failuresInARow < MAX_FAILURES;
        pending = null;
    }

    void write(String statement, Object... values) {
        if (!Thread.currentThread().equals(owner)) {
            writer.accept(statement, values);
            return;
        }
        flush();
        if (defers && wasFast) {
            pending = statement;
            pendingValues = values;
        } else {
            send(statement, values);
        }
    }

    private void flush() {
        String write = pending;
        pending = null;
        if (write != null) {
            send(write, pendingValues);
        }
    }

    private void send(String statement, Object[] values) {
        long start = System.nanoTime();
        wasFast = false;
        writer.accept(statement, values);
        wasFast = System.nanoTime() - start < SLOW_NANOS && connection.combinesStatements();
    }

    <T> List<T> query(String query, RowMapper<T> mapper, Object[] values) {
        if (!Thread.currentThread().equals(owner)) {
            return connection.query(query, mapper, values);
        }
        defers = false;
        if (pending == null || !connection.combinesStatements()) {
            flush();
            return connection.query(query, mapper, values);
        }
        String both = pending + commit + query;
        Object[] all = Arrays.copyOf(pendingValues, pendingValues.length + values.length);
        System.arraycopy(values, 0, all, pendingValues.length, values.length);
        long start = System.nanoTime();
        pending = null;
        wasFast = false;
        try {
            List<T> result = connection.run(both, all, statement -> {
                statement.execute();
                Platform.POSTGRESQL.requireDurable(statement);
                while (!statement.getMoreResults()) {
                    if (statement.getUpdateCount() == -1) {
                        throw new SQLException("The driver did not return the result of a query that follows a write");
                    }
                }
                try (ResultSet rows = statement.getResultSet()) {
                    return new RowMapperResultSetExtractor<>(mapper).extractData(rows);
                }
            });
            wasFast = System.nanoTime() - start < SLOW_NANOS;
            failuresInARow = 0;
            return result;
        } catch (DatabaseException failure) {
            failuresInARow++;
            failed.accept(failure);
            throw failure;
        }
    }
}
