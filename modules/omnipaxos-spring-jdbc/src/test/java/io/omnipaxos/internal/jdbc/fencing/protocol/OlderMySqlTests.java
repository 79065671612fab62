package io.omnipaxos.internal.jdbc.fencing.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.contains;
import static org.mockito.ArgumentMatchers.endsWith;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.omnipaxos.internal.jdbc.ConnectionHooks;
import io.omnipaxos.internal.jdbc.fencing.transaction.RollbackWatch;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import org.junit.jupiter.api.Test;

/** Servers and drivers that lack what the tested versions have. */
class OlderMySqlTests {

    private final Connection connection = mock(Connection.class, RETURNS_DEEP_STUBS);
    private final JdbcRows rows = new JdbcRows(connection, SqlDialect.MYSQL, "omnipaxos_fence", 10);

    @Test
    void aServerWithoutSkipLockedWaitsForTheRow() throws SQLException {
        when(connection.prepareStatement(endsWith("FOR UPDATE")).executeQuery().next())
                .thenReturn(true, false);
        when(connection.prepareStatement(contains("SKIP LOCKED")))
                .thenThrow(new SQLSyntaxErrorException("You have an error in your SQL syntax", "42000", 1064));

        assertThat(rows.isWritable("id")).isTrue();
    }

    @Test
    void aRollbackIsDetectedWithADriverThatIgnoresTheReleaseOfASavepoint() throws SQLException {
        when(connection.getMetaData().getDriverName()).thenReturn("MySQL Connector/J");
        when(connection.getMetaData().getDriverMajorVersion()).thenReturn(8);
        when(connection.getMetaData().getDriverMinorVersion()).thenReturn(0);
        when(connection.prepareStatement(contains("RELEASE SAVEPOINT")))
                .thenThrow(new SQLSyntaxErrorException("SAVEPOINT does not exist", "42000", 1305));

        RollbackWatch watch = RollbackWatch.begin(rows, mock(ConnectionHooks.class));

        assertThat(watch.wasRolledBack(rows, "job")).isTrue();
    }
}
