package io.omnipaxos.spring.cluster;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Exports tables as {@code INSERT} statements for H2. */
final class DatabaseRows {

    static final List<String> LOG_TABLES =
            List.of("omnipaxos_cluster", "omnipaxos_session", "omnipaxos_snapshot", "omnipaxos_log");

    static final List<String> LOG_AND_LOCK_TABLES =
            Stream.concat(LOG_TABLES.stream(), Stream.of("omnipaxos_ticket")).toList();

    private DatabaseRows() {}

    /** Returns one statement per row. Reads one consistent state, even while replicas write. */
    static List<String> export(DataSource database, List<String> tables) {
        TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(database));
        transaction.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
        JdbcTemplate jdbc = new JdbcTemplate(database);
        List<String> statements = new ArrayList<>();
        transaction.executeWithoutResult(status -> {
            for (String table : tables) {
                statements.addAll(
                        jdbc.query("SELECT * FROM " + table + " ORDER BY 2", (row, number) -> insert(table, row)));
            }
        });
        return statements;
    }

    private static String insert(String table, ResultSet row) throws SQLException {
        StringJoiner values = new StringJoiner(", ", "INSERT INTO " + table + " VALUES (", ");");
        for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
            values.add(literal(row.getObject(column)));
        }
        return values.toString();
    }

    private static String literal(Object value) {
        if (value instanceof byte[] bytes) {
            return "X'" + HexFormat.of().formatHex(bytes) + "'";
        }
        return value instanceof String text ? "'" + text.replace("'", "''") + "'" : value.toString();
    }
}
