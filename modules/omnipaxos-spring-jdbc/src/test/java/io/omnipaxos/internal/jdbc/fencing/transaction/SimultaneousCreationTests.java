package io.omnipaxos.internal.jdbc.fencing.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.LockState;
import io.omnipaxos.internal.jdbc.log.LogDatabase;
import io.omnipaxos.internal.log.database.LogTables;
import io.omnipaxos.spring.jdbc.SchemaInitialization;
import java.sql.Connection;
import java.time.Duration;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** H2 shows a table that another node is creating before it has its primary key. */
@Tag("long")
class SimultaneousCreationTests {

    private static final int NODES = 6;
    private static final int ROUNDS = 1000;

    @Test
    void allNodesCanUseTheTablesOfTheLog() throws Exception {
        startTogether(source -> {
            LogDatabase database = new LogDatabase(source, "omnipaxos_", SchemaInitialization.ALWAYS, "app");
            try (LogTables tables = database.open("app", "app", true, true, Duration.ofSeconds(10))) {
                assertThat(tables.tickets()).isNotNull();
            }
        });
    }

    @Test
    void allNodesCanUseTheFencingTable() throws Exception {
        FencingSettings settings = new FencingSettings(
                "app",
                null,
                () -> "app",
                false,
                FencingSettings.DEFAULT_TABLE,
                _ -> true,
                () -> false,
                () -> false,
                _ -> false,
                LockState.of(_ -> false));

        startTogether(source -> new FencedDatabase("transactionManager", source).check(settings));
    }

    private static void startTogether(ThrowingConsumer<DataSource> start) throws Exception {
        try (ExecutorService nodes = Executors.newFixedThreadPool(NODES)) {
            for (int round = 0; round < ROUNDS; round++) {
                DataSource source = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID());
                CyclicBarrier together = new CyclicBarrier(NODES);
                Callable<Boolean> node = () -> {
                    together.await();
                    start.accept(source);
                    return true;
                };
                // The database ends with its last connection.
                try (Connection _ = source.getConnection()) {
                    assertThat(nodes.invokeAll(Collections.nCopies(NODES, node)))
                            .allSatisfy(started -> assertThat(started.get()).isTrue());
                }
            }
        }
    }
}
