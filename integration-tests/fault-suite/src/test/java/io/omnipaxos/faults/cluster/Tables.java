package io.omnipaxos.faults.cluster;

import io.omnipaxos.faults.workload.Effects;
import io.omnipaxos.faults.workload.FencedCounter;
import io.omnipaxos.faults.workload.SparseLocks;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The tables of a run.
 *
 * @param platform selects the library's schema script
 */
public record Tables(String platform, String prefix) {

    List<String> names() {
        return Stream.concat(withKeys().stream(), Stream.of(prefix + "effect")).toList();
    }

    public List<String> withKeys() {
        return Stream.of("cluster", "log", "session", "snapshot", "lock", "ticket", "fence", "claim", "counter")
                .map(table -> prefix + table)
                .toList();
    }

    /** Returns the statements that create the tables, as an application's migration would. */
    String[] definitions(Release release) {
        return Stream.of(
                        release.statements("database/schema-" + platform + ".sql", prefix),
                        release.statements("database/schema-lock-" + platform + ".sql", prefix),
                        Release.current().statements("database/schema-ticket-" + platform + ".sql", prefix),
                        release.statements("jdbc/schema-" + platform + ".sql", prefix),
                        FencedCounter.schema(prefix),
                        Effects.schema(prefix),
                        SparseLocks.schema(prefix))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    Tables inSchema(String schema) {
        return new Tables(platform, schema + "." + prefix);
    }

    public static int primaryKeyColumns(Connection connection, String table) throws SQLException {
        try (ResultSet columns =
                connection.getMetaData().getPrimaryKeys(connection.getCatalog(), connection.getSchema(), table)) {
            int count = 0;
            while (columns.next()) {
                count++;
            }
            return count;
        }
    }
}
