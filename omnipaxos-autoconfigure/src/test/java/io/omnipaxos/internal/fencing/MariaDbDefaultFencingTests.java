package io.omnipaxos.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.omnipaxos.fixtures.MariaDbServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
@Tag("gate")
class MariaDbDefaultFencingTests extends DefaultFencingContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    @Test
    void lockThatIsBoundAfterTheSnapshotCommitsWithSnapshotIsolation() {
        assumeFalse(jdbc.queryForList("show variables like 'innodb_snapshot_isolation'")
                .isEmpty());

        transactions.executeWithoutResult(_ -> {
            jdbc.execute("set innodb_snapshot_isolation = on");
            assertThat(notes()).isEmpty();
            withBoundLock(() -> insert(1));
        });
        // No connection of the pool keeps the setting.
        jdbc.execute("set innodb_snapshot_isolation = default");

        assertThat(notes()).containsExactly(1);
    }
}
