package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.node.NodeEvent;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas whose database is replaced: by its synchronous standby, by a copy of another database, or by empty tables. */
@QuietNodes
@Tag("component")
class DatabaseFailoverTest {

    private static final long LEASE = 5 * SECOND;

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    @AfterEach
    void noViolations() {
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void renewalsThatTheStandbyLacksDoNotExtendTheLease() {
        start();
        Instance second = start();

        cluster.promoteStandby();
        second.formerPrimary = null;
        cluster.time.pass(3 * LEASE);

        assertThat(cluster.leaders()).containsExactly(second);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void writeThatTheStandbyLacksIsNeitherAppliedNorReportedAsLost(int idlePolls) {
        Instance only = start();
        cluster.time.pass(idlePolls * LEASE / 10);

        cluster.promoteStandby();
        int command = only.append();
        cluster.time.pass(2 * LEASE);
        assertThat(only.applied.get(command)).isFalse();
        only.formerPrimary = null;
        cluster.time.pass(2 * LEASE);

        assertThat(cluster.acknowledged.get(command)).isFalse();
        assertThat(cluster.refused.get(command)).isFalse();
        assertThat(cluster.leaders()).containsExactly(only);
        assertThat(only.node.status().events()).noneMatch(event -> event.kind() == NodeEvent.Kind.DIFFERENCE);
    }

    @Test
    void formerPrimaryServesNoLinearizableRead() {
        Instance reader = start();
        Instance writer = start();
        cluster.promoteStandby();
        writer.formerPrimary = null;
        int command = writer.append();
        cluster.time.pass(SECOND / 100);
        assertThat(cluster.acknowledged.get(command)).isTrue();

        CompletableFuture<Long> read = reader.node.readBarrier();
        cluster.time.pass(2 * LEASE);

        assertThat(read).isCompletedExceptionally();
    }

    @Test
    void followerAppliesAWriteWithinOnePoll() {
        Instance writer = start();
        Instance follower = start();

        for (int write = 0; write < 20; write++) {
            int command = writer.append();
            cluster.time.pass(LEASE / 10 + write * SECOND / 100);

            assertThat(follower.applied.get(command)).isTrue();
        }
    }

    @Test
    void followerOfABusyWriterSendsThreeStatementsPerPoll() {
        Instance writer = start();
        Instance follower = start();
        cluster.time.pass(LEASE);
        for (int write = 0; write < 1000; write++) {
            cluster.time.after(write * SECOND / 100, writer::append);
        }
        follower.statements = 0;

        cluster.time.pass(10 * SECOND);

        assertThat(follower.statements).isBetween(20L, 63L);
    }

    @Test
    void replicaThatHasSeenAClusterDoesNotFoundAnother() {
        Instance only = start();

        cluster.tables = new MemoryTables();
        cluster.time.pass(4 * LEASE);

        assertThat(cluster.tables.readCluster()).isNull();
        assertThat(cluster.leaders()).isEmpty();
        assertThat(only.node.clusterStatus().advice()).contains("row is missing", "restart");
    }

    @Test
    void sessionsInACopyOfAnotherDatabaseAreNeverRoutingTargets() {
        SimulatedCluster production = new SimulatedCluster(2);
        production.start(0).kill();
        production.start(0);
        production.time.pass(2 * LEASE);
        Instance staging = start();

        cluster.guaranteed = false;
        cluster.tables = production.tables.copy();
        for (int step = 0; step < 300; step++) {
            cluster.time.pass(LEASE / 100);

            assertThat(staging.node.status().configuration().addresses()).containsOnlyKeys(1L);
            assertThat(staging.node.leadership().leader().stream()).allMatch(leader -> leader.pid() == 1);
        }
        assertThat(cluster.leaders()).containsExactly(staging);
    }

    @Test
    void replicasKnowTheAddressOfANewOneWithinTwoPolls() {
        Instance first = start();
        cluster.time.pass(LEASE);

        Instance second = start();

        assertThat(first.node.status().configuration().addresses()).containsOnlyKeys(1L, 2L);
        assertThat(second.node.status().configuration().addresses()).containsOnlyKeys(1L, 2L);
    }

    private Instance start() {
        Instance replica = cluster.start(0);
        cluster.time.pass(11 * SECOND / 10);
        return replica;
    }
}
