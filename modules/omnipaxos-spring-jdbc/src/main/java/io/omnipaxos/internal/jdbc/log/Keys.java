package io.omnipaxos.internal.jdbc.log;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Verifies the unique keys. They decide every race between replicas: without them, two replicas could both win a position. */
final class Keys {

    static final String REPAIR_DUPLICATES =
            "stop all replicas, delete the cluster's rows from all its tables, add the primary keys, and restore a backup. To restore a dump of the database instead, keep the replicas stopped until it is complete";

    private Keys() {}

    /** Returns the quoted name of each table's key, or fails if one is missing. */
    static Map<Table, String> verify(Connection connection, TableNames names) throws SQLException {
        Map<Table, String> keys = new EnumMap<>(Table.class);
        StringBuilder missing = new StringBuilder();
        StringBuilder repair = new StringBuilder();
        for (Table table : Table.REQUIRED) {
            for (Map.Entry<String, Set<String>> index :
                    uniqueIndexes(connection, names, table).entrySet()) {
                if (index.getValue().equals(Set.copyOf(table.keyColumns()))) {
                    keys.putIfAbsent(table, TableNames.quote(connection.getMetaData(), index.getKey()));
                }
            }
            if (!keys.containsKey(table)) {
                missing.append(missing.isEmpty() ? "" : ", ").append(names.of(table));
                repair.append("ALTER TABLE " + names.of(table) + " ADD PRIMARY KEY (" + table.key + ");\n");
            }
        }
        if (!missing.isEmpty()) {
            throw Schema.fault(
                    "Database mode needs the primary key of " + missing + " to prevent a split brain",
                    "If the database is being restored, wait until that is complete. Otherwise run the statements below. If they report duplicate rows, "
                            + REPAIR_DUPLICATES + ".\n\n" + repair);
        }
        return keys;
    }

    static boolean exists(Connection connection, TableNames names, Table table) throws SQLException {
        return uniqueIndexes(connection, names, table).containsValue(Set.copyOf(table.keyColumns()));
    }

    private static Map<String, Set<String>> uniqueIndexes(Connection connection, TableNames names, Table table)
            throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        boolean hasSchemas = metaData.supportsSchemasInTableDefinitions();
        Map<String, Set<String>> indexes = new TreeMap<>();
        try (ResultSet columns = metaData.getIndexInfo(
                hasSchemas ? null : names.schema(), names.schema(), names.stored(metaData, table), true, true)) {
            while (columns.next()) {
                String index = columns.getString("INDEX_NAME");
                if (index != null && columns.getString("FILTER_CONDITION") == null) {
                    indexes.computeIfAbsent(index, first -> new HashSet<>())
                            .add(String.valueOf(columns.getString("COLUMN_NAME"))
                                    .toLowerCase(Locale.ROOT));
                }
            }
        }
        return indexes;
    }
}
