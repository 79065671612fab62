package io.omnipaxos.internal.jdbc.fencing.protocol;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;

/** The databases whose transactions can be fenced. Others are refused, because safety depends on what a locking read sees. */
public enum SqlDialect {
    /** Has no shared row locks, so the commits of one holder take turns. */
    H2(" FOR UPDATE"),
    POSTGRESQL(" FOR SHARE"),
    MYSQL(" LOCK IN SHARE MODE");

    /** How long PostgreSQL waits for the commit of a transaction that has verified its marks. */
    public static final int SILENCE_SECONDS = 10;

    public final String lockingRead;

    SqlDialect(String lockingRead) {
        this.lockingRead = lockingRead;
    }

    /** Returns null for an unsupported database. */
    public static @Nullable SqlDialect of(Connection connection) throws SQLException {
        return switch (String.valueOf(connection.getMetaData().getDatabaseProductName())
                .toLowerCase(Locale.ROOT)) {
            case "h2" -> H2;
            case "postgresql" -> POSTGRESQL;
            case "mysql", "mariadb" -> MYSQL;
            default -> null;
        };
    }

    public String script() {
        return "io/omnipaxos/spring/jdbc/schema-" + name().toLowerCase(Locale.ROOT) + ".sql";
    }

    public String createTable(String table) {
        try {
            return new ClassPathResource(script(), SqlDialect.class.getClassLoader())
                    .getContentAsString(StandardCharsets.UTF_8)
                    .replaceAll("--.*|;", "")
                    .strip()
                    .replace(FencingSettings.DEFAULT_TABLE, table);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
