package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.spring.StartupFault;
import java.util.Arrays;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What database mode does on a server. The tests start their own, and are skipped if it is not installed. */
@Tag("long")
abstract class DatabaseServerContract extends DatabaseModeContract {

    abstract DatabaseServer server();

    @Override
    String url() {
        return server().url(server().administrator());
    }

    @Test
    void missingTablesAndPermissionsFailWithStatementsThatFixThem() {
        server().createUser(prefix);
        String[] restricted = {"url=" + server().url(prefix), "omnipaxos.database.initialize-schema=embedded"};

        runAction(faultOf(restricted));
        jdbc().execute("REVOKE DELETE ON " + prefix + "session FROM " + prefix);
        StartupFault denied = faultOf(restricted);
        runAction(denied);

        assertThat(denied.description()).contains(prefix + "session", "denied");
        Instance granted = start(restricted);
        assertThat(granted.lockOnce()).isPositive();
        await().until(() -> granted.node().status().orElseThrow().features().level() == 5);
    }

    @Test
    void replicaThatMayNotUseTheClustersTicketTableLeadsButRefusesLocks() {
        Instance first = start();
        first.lockOnce();
        await().until(() -> first.node().status().orElseThrow().features().level() == 5);
        stopAll();
        server().createUser(prefix);
        for (Table table : Table.REQUIRED) {
            jdbc().execute("GRANT SELECT, INSERT, UPDATE, DELETE ON " + prefix
                    + table.name().toLowerCase(Locale.ROOT) + " TO " + prefix);
        }

        Instance restricted = start("url=" + server().url(prefix));

        assertThat(restricted.awaitToken()).isPositive();
        assertThatThrownBy(restricted::lockOnce).hasMessageContaining("has started without it");
        assertThat(restricted.context().getBean(Coordinator.class).status().problem())
                .contains("locks are refused", "has started without it");
    }

    private void runAction(StartupFault fault) {
        Arrays.stream(fault.action()
                        .substring(fault.action().indexOf("CREATE"))
                        .strip()
                        .split(";"))
                .forEach(jdbc()::execute);
    }

    @Test
    void outageSuspendsTheLeaseAndWorkResumesWithTheSameToken() throws Exception {
        Instance only = start("omnipaxos.lease.duration=2s");
        long token = only.awaitToken();
        only.map().put("key", "acknowledged");

        server().stop();
        try {
            await().until(() -> !only.node().isInSync());
            assertThat(only.status().isLeader()).isFalse();
            assertThatThrownBy(() -> only.map().put("key", "refused")).hasMessageContaining("Nothing was sent");
        } finally {
            server().start();
        }

        assertThat(only.awaitToken()).isEqualTo(token);
        assertThat(only.map().get("key")).contains("acknowledged");
    }
}
