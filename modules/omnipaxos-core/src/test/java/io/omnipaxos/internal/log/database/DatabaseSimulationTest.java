package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Journal;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.leadership.Admission;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs real nodes on simulated tables. Any statement can be delayed, fail, lose its response or take effect late, while replicas
 * come and go with drifting clocks. Three seeds in eight fail over to a synchronous standby while replicas stay with the former
 * primary. One in eight rolls the database back; after that, only recovery is checked.
 */
@QuietNodes
@Tag("component")
class DatabaseSimulationTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    @AfterEach
    void noViolations() {
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    @Tag("share")
    @Tag("seeded")
    void randomScenariosAreSafeAndRecover() {
        assertThatNoException().isThrownBy(() -> DatabaseSimulation.run(Share.from(0), Share.of(1000), 1));
    }

    @Test
    @Tag("long")
    @Tag("seeded")
    void manyRandomScenariosAreSafeAndRecover() {
        assertThatNoException().isThrownBy(() -> DatabaseSimulation.run(Share.from(0) + 1000, 10_000, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 30})
    void idleReplicaSendsAtMostThreeStatementsPerSecond(int replicas) {
        IntStream.range(0, replicas).forEach(replica -> start(0));
        cluster.statements = 0;

        cluster.time.pass(60 * SECOND);

        assertThat(cluster.statements).isBetween(60L * replicas, 180L * replicas);
    }

    @Test
    void highestPriorityTakesOverAfterACrash() {
        Instance first = start(0);
        start(1);
        Instance preferred = start(2);
        start(1);
        assertThat(cluster.leaders()).containsExactly(first);

        first.kill();
        cluster.time.pass(13 * SECOND / 2);

        assertThat(cluster.leaders()).containsExactly(preferred);
    }

    @Test
    void leaderChangeAfterACrashReportsTheDetectionTime() {
        Instance first = start(0);
        Instance second = start(0);

        first.kill();
        cluster.time.pass(13 * SECOND / 2);

        assertThat(second.node.status().changes())
                .last()
                .satisfies(change -> assertThat(change.reason()).containsPattern("\\(noticed after \\d{4} ms"));
    }

    @Test
    void transferWaitsForRunningWorkBeyondTheLease() {
        Instance first = start(0);
        Instance second = start(0);
        start(1);
        Admission work = first.node.leadership().admit();

        CompletableFuture<Boolean> transferred = first.node.leadership().transferTo(2);
        cluster.time.pass(8 * SECOND);
        assertThat(cluster.leaders()).isEmpty();
        assertThat(first.node.leadership().holdsLease(work.fencingToken())).isTrue();
        work.close();
        cluster.time.pass(SECOND / 2);

        assertThat(transferred).isCompletedWithValue(true);
        assertThat(cluster.leaders()).containsExactly(second);
    }

    @Test
    void onlyReplicaCannotResignButRestartsWithoutWaiting() {
        Instance only = start(0);
        CompletableFuture<Boolean> resigned = only.node.leadership().resign();
        only.shutDown();

        Instance next = start(0);

        assertThat(resigned).isCompletedWithValue(false);
        assertThat(cluster.leaders()).containsExactly(next);
    }

    @Test
    void newReplicaDoesNotReportADeadLeader() {
        start(0).kill();

        assertThat(start(0).node.leadership().leader()).isEmpty();
    }

    @Test
    void outageSuspendsLeadershipAndRefusesWritesUntilItIsOver() {
        Instance only = start(0);
        long before = cluster.token;
        cluster.unavailableUntil = cluster.time.now() + 7 * SECOND;

        cluster.time.pass(6 * SECOND);
        assertThat(cluster.leaders()).isEmpty();
        assertThat(cluster.refused.get(only.append())).isTrue();
        assertThat(only.node.clusterStatus().advice()).contains("timed out");
        cluster.time.pass(2 * SECOND);

        assertThat(cluster.leaders()).containsExactly(only);
        assertThat(cluster.token).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"15, 1", "40, 2"})
    void slowStateMachineKeepsTheLeaseAndAHungOneLosesIt(int seconds, long leader) {
        Instance first = start(0);
        start(0);
        first.applyNanos = seconds * SECOND;

        first.append();
        cluster.time.pass(45 * SECOND);

        assertThat(first.node.leadership().leader().orElseThrow().pid()).isEqualTo(leader);
    }

    @Test
    void distantWriterIsNotStarvedByABusyOne() {
        Instance busy = start(0);
        Instance distant = start(0);
        distant.latencyNanos = SECOND / 200;
        for (int millis = 0; millis < 2000; millis++) {
            cluster.time.after(millis * SECOND / 1000, busy::append);
        }

        int command = distant.append();
        cluster.time.after(SECOND, () -> cluster.check(cluster.acknowledged.get(command), "starved"));
        cluster.time.pass(3 * SECOND);

        assertThat(cluster.acknowledged.cardinality()).isEqualTo(2001);
    }

    @Test
    void replicaCatchesUpOverASlowLink() {
        Instance writer = start(0);
        for (int command = 0; command < 40; command++) {
            CompletableFuture<?> unused = writer.node.append(
                    ByteBuffer.allocate(10_000).putInt(command).array());
            cluster.time.pass(SECOND / 100);
        }

        Instance distant = cluster.start(0);
        distant.maxPollBytes = 100_000;
        cluster.time.pass(10 * SECOND);

        assertThat(distant.applied.cardinality()).isEqualTo(40);
    }

    @Test
    void lostEntriesAreReportedAndTokensKeepRising() {
        Instance only = start(0);
        MemoryTables earlier = cluster.tables.copy();
        only.append();
        cluster.time.pass(SECOND);

        cluster.tables = earlier;
        cluster.time.pass(SECOND);
        assertThat(cluster.leaders()).isEmpty();
        cluster.time.pass(7 * SECOND);

        assertThat(cluster.leaders()).containsExactly(only);
        assertThat(cluster.token).isGreaterThan(only.highestIndex);
        assertThat(only.applied.isEmpty()).isTrue();
        assertThat(only.node.status().events()).anyMatch(event -> event.reason().contains("lost committed entries"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tokensRiseAfterADumpWasRestoredWhileNoReplicaRan(boolean dumpedWhileRunning) {
        cluster.maxWallOffsetMillis = 1;
        Instance first = start(0);
        MemoryTables running = cluster.tables.copy();
        shutDown(first);
        MemoryTables dump = dumpedWhileRunning ? running : cluster.tables.copy();
        shutDown(start(0));
        long highest = cluster.token;

        cluster.tables = dump;
        Instance restored = start(0);
        cluster.time.pass(dumpedWhileRunning ? 7 * SECOND : 0);

        assertThat(cluster.leaders()).containsExactly(restored);
        assertThat(restored.ownToken).isGreaterThan(highest);
    }

    private void shutDown(Instance replica) {
        replica.shutDown();
        cluster.time.pass(2 * SECOND);
    }

    @Test
    void replicaThatStartsBesideARunningOneChangesNoToken() {
        cluster.maxWallOffsetMillis = 1;
        Instance leader = start(0);
        long token = cluster.token;

        start(0);
        cluster.time.pass(10 * SECOND);

        assertThat(cluster.leaders()).containsExactly(leader);
        assertThat(cluster.token).isEqualTo(token);
        assertThat(leader.node.status().peers()).hasSize(1);
    }

    @Test
    void replicasThatStartTogetherDoNotWaitForALease() {
        IntStream.range(0, 5).forEach(replica -> cluster.start(0));
        cluster.time.pass(SECOND);
        assertThat(cluster.leaders()).hasSize(1);

        cluster.leaders().get(0).shutDown();
        cluster.time.pass(2 * SECOND);

        assertThat(cluster.leaders()).hasSize(1);
    }

    @Test
    void rowOfAnotherHistoryIsReplacedWithoutBeingApplied() {
        cluster.tables.insertRow(RowFormat.row(Checkpoint.first(42, 0), 1, List.of(new Change.Recover(1L << 50))));

        start(0);

        assertThat(cluster.token).isBetween(1L, 1L << 49);
    }

    @Test
    void lossResetsAStateMachineThatTheSnapshotPredates() {
        cluster.snapshotEntries = 1;
        cluster.services = machine -> new Services(null, List.of(new Journal(2, 2)), null);
        start(0).shutDown();
        cluster.time.pass(SECOND);
        cluster.snapshotEntries = 1000;
        cluster.services = machine -> new Services(machine, List.of(new Journal(2, 2)), null);
        Instance updated = start(0);
        int kept = updated.append();
        cluster.time.pass(SECOND);
        MemoryTables earlier = cluster.tables.copy();
        updated.append();
        cluster.time.pass(SECOND);

        cluster.guaranteed = false;
        cluster.tables = earlier;
        cluster.time.pass(8 * SECOND);

        assertThat(updated.applied.stream()).containsExactly(kept);
    }

    @Test
    void failedLoadOfAReplacedSnapshotDoesNotRewindTheState() {
        Instance writer = start(0);
        appendAndCompact(writer);
        Instance slow = cluster.start(0);
        slow.beforeRestore = () -> {
            slow.beforeRestore = () -> {};
            slow.computer.pause(3 * SECOND);
            appendAndCompact(writer);
            appendAndCompact(writer);
            writer.append();
            cluster.time.pass(3 * SECOND);
            throw new DatabaseException("a part of the snapshot was deleted", null);
        };

        cluster.time.pass(10 * SECOND);

        assertThat(slow.applied.cardinality()).isEqualTo(4);
    }

    @Test
    void failedLoadIsNotRetriedWithTheOlderSnapshotOfAFormerPrimary() {
        Instance writer = start(0);
        Instance reader = start(0);
        appendAndCompact(writer);
        MemoryTables former = cluster.tables.copy();
        writer.append();
        cluster.time.pass(SECOND);
        reader.beforeRestore = () -> {
            reader.beforeRestore = () -> {};
            reader.formerPrimary = former;
            throw new DatabaseException("the connection was lost", null);
        };
        reader.computer.pause(3 * SECOND);
        for (int snapshot = 0; snapshot < 3; snapshot++) {
            appendAndCompact(writer);
        }
        cluster.time.pass(3 * SECOND);

        assertThat(reader.formerPrimary).isSameAs(former);
        reader.formerPrimary = null;
        cluster.time.pass(3 * SECOND);

        assertThat(reader.applied.cardinality()).isEqualTo(5);
    }

    private void appendAndCompact(Instance replica) {
        replica.append();
        cluster.time.pass(SECOND / 2);
        CompletableFuture<Long> snapshot = replica.node.snapshot();
        cluster.time.pass(SECOND / 2);
        assertThat(snapshot).isCompleted();
    }

    @Test
    void everyChangedByteOfARowStopsTheReader() {
        start(0).kill();
        byte[] content =
                Objects.requireNonNull(cluster.tables.poll(0, 2).rows().get(1L)).content();

        for (int index = 0; index < content.length; index++) {
            content[index] ^= 1;
            assertThat(start(0).node.status().failure()).contains("corrupt");
            content[index] ^= 1;
        }
    }

    private Instance start(int priority) {
        Instance replica = cluster.start(priority);
        cluster.time.pass(11 * SECOND / 10);
        return replica;
    }
}
