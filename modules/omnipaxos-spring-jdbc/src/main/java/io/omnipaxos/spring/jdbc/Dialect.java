package io.omnipaxos.spring.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;

/** The differences between databases that affect the fencing table. */
enum Dialect {
    STANDARD,

    POSTGRESQL,

    /** Also MariaDB. */
    MYSQL,

    /** {@code resource} is a reserved word. */
    ORACLE,

    /** Has no {@code select ... for update}, and needs none: a read is never older than a preceding update's view. */
    SQL_SERVER;

    private static final int FOR_UPDATE_NEEDS_CURSOR = 1003;

    static Dialect of(Connection connection) throws SQLException {
        String product = String.valueOf(connection.getMetaData().getDatabaseProductName());
        if (product.startsWith("Oracle")) {
            return ORACLE;
        }
        if (product.equals("PostgreSQL")) {
            return POSTGRESQL;
        }
        if (product.equals("MySQL") || product.equals("MariaDB")) {
            return MYSQL;
        }
        return product.contains("SQL Server") ? SQL_SERVER : STANDARD;
    }

    String resourceColumn() {
        return this == ORACLE ? "\"RESOURCE\"" : "resource";
    }

    /** Whether a failed {@code select ... for update} means that the database does not have that syntax. */
    static boolean rejectsLockingRead(DataAccessException failure) {
        return failure instanceof BadSqlGrammarException
                || (failure.getCause() instanceof SQLException cause
                        && cause.getErrorCode() == FOR_UPDATE_NEEDS_CURSOR
                        && "S0001".equals(cause.getSQLState()));
    }
}
