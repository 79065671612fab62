package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.StaleTokenException;
import java.sql.Connection;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.dao.InvalidDataAccessApiUsageException;

@Tag("long")
class MariaDbDefaultFencingTests extends DefaultFencingContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    @Test
    void rowCountOfAWriteOutsideATransactionIsRefusedInsteadOfBeingZero() {
        String counted = "insert into note values (row_count() + 10)";

        assertThatExceptionOfType(InvalidDataAccessApiUsageException.class)
                .isThrownBy(() -> work.leader(() -> execute("insert into note values (1)", counted)))
                .withMessageContaining("one transaction");
        // MySQL's driver sends a query of its own before Statement.execute, but not before an update.
        work.leaderInTransaction(() -> {
            jdbc.update("insert into note values (2)");
            jdbc.update(counted);
        });

        assertThat(notes()).containsExactly(1, 2, 11);
    }

    @Test
    void warningsOfAWriteOutlastItsVerification() {
        insert(1);

        work.leader(() -> jdbc.execute((Statement statement) -> {
            statement.execute("insert ignore into note values (1)");
            assertThat((Throwable) statement.getWarnings()).hasMessageContaining("Duplicate");
            return null;
        }));
    }

    @Test
    void tableLocksGetACheckOfTheLeaseAndAreAlwaysReleased() {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leader(() -> jdbc.execute((Connection connection) -> {
                    try (Statement statement = connection.createStatement()) {
                        connection.setAutoCommit(false);
                        statement.execute("lock tables note write");
                        statement.execute("insert into note values (1)");
                        connection.commit();
                        statement.execute("insert into note values (2)");
                        elect();
                        return statement.execute("unlock tables");
                    }
                })));

        assertThat(jdbc.queryForList(
                        "show open tables where in_use > 0 and `table` = 'note' and `database` = database()"))
                .isEmpty();
        assertThat(notes()).containsExactly(1);
    }

    @Test
    void lockThatIsBoundAfterTheSnapshotCommitsWithSnapshotIsolation() {
        assumeFalse(jdbc.queryForList("show variables like 'innodb_snapshot_isolation'")
                .isEmpty());

        try (FencedLock lock = takeLock()) {
            transactions.executeWithoutResult(_ -> {
                jdbc.execute("set innodb_snapshot_isolation = on");
                assertThat(notes()).isEmpty();
                try (Admission.Scope _ = lock.bind()) {
                    insert(1);
                }
            });
        }
        // No connection of the pool keeps the setting.
        jdbc.execute("set innodb_snapshot_isolation = default");

        assertThat(notes()).containsExactly(1);
    }
}
