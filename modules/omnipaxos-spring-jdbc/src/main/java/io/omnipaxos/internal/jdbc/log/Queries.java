package io.omnipaxos.internal.jdbc.log;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Statements that check or prepare a connection in auto-commit mode. */
final class Queries {

    private static final Logger LOG = LoggerFactory.getLogger(Queries.class);

    private Queries() {}

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the values that are not null. */
    static List<String> firstColumn(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        try {
            return new JdbcTemplate(new SingleConnectionDataSource(connection, true))
                    .query(sql, (row, number) -> row.getString(1), values).stream()
                            .filter(Objects::nonNull)
                            .toList();
        } catch (DataAccessException failure) {
            throw new SQLException(failure.getMostSpecificCause().getMessage(), failure);
        }
    }

    /** Returns no values if the query fails, as it may on another version of the server or without a permission. */
    static List<String> tryFirstColumn(Connection connection, String sql, @Nullable Object... values) {
        try {
            return firstColumn(connection, sql, values);
        } catch (SQLException failure) {
            LOG.debug("Could not run {}", sql, failure);
            return List.of();
        }
    }
}
