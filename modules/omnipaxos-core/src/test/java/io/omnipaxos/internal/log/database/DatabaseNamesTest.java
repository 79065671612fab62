package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("component")
class DatabaseNamesTest {

    private static final long LEASE = 5 * SECOND;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Map<Instance, Coordinator> coordinators = new HashMap<>();

    private void start(int names) {
        cluster.services = replica -> {
            Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
            IntStream.range(0, names)
                    .forEach(number -> coordinator.leaderships().get("name-" + number));
            coordinators.put((Instance) replica, coordinator);
            return new Services(replica, List.of(coordinator), null);
        };
        for (int replica = 0; replica < 3; replica++) {
            cluster.start(0);
        }
        cluster.time.pass(60 * SECOND);
    }

    private List<Long> tokens(Instance replica) {
        return coordinators.get(replica).leaderships().status().stream()
                .filter(NameStatus::leader)
                .map(NameStatus::fencingToken)
                .toList();
    }

    private List<Integer> loads() {
        return cluster.replicas.stream().map(replica -> tokens(replica).size()).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void crashMovesOnlyTheNamesOfThatReplica(int crashed) {
        start(12);
        assertThat(loads()).containsExactly(4, 4, 4);
        cluster.time.pass(crashed * LEASE / 10);

        cluster.replicas.get(crashed).kill();
        List<Long> kept = tokens(cluster.replicas.get(0));
        for (int step = 0; step < 130; step++) {
            cluster.time.pass(LEASE / 100);
            assertThat(tokens(cluster.replicas.get(0))).containsAll(kept);
        }
        assertThat(loads()).containsExactly(6, 6);

        cluster.start(0);
        cluster.time.pass(60 * SECOND);
        assertThat(loads()).containsExactly(4, 4, 4);
    }

    @Test
    void shutdownPassesNamesOnWithinAPoll() {
        start(12);

        cluster.replicas.get(1).shutDown();
        cluster.time.pass(LEASE / 8);

        assertThat(loads()).containsExactly(6, 6);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void shutdownPassesEverythingOnBeforeTheNextPollIfTheDatabaseNotifies(int phase) {
        cluster.notifies = true;
        start(12);
        for (boolean leads : List.of(false, true)) {
            cluster.time.pass(LEASE + phase * LEASE / 50);
            cluster.replicas.stream()
                    .filter(replica -> cluster.leaders().contains(replica) == leads)
                    .findFirst()
                    .orElseThrow()
                    .shutDown();
            cluster.time.pass(LEASE / 100);

            assertThat(cluster.leaders()).hasSize(1);
            assertThat(loads()).containsOnly(leads ? 12 : 6);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void successorLeadsBeforeItsNextPollIfTheDatabaseNotifies(int phase) {
        cluster.notifies = true;
        start(0);
        cluster.time.pass(phase * LEASE / 50);
        Instance former = cluster.leaders().get(0);

        var resigned = former.node.leadership().resign();
        cluster.time.pass(LEASE / 100);

        assertThat(resigned).isCompletedWithValue(true);
        assertThat(cluster.leaders()).hasSize(1).doesNotContain(former);
    }

    @Test
    void workUnderANameDoesNotDelayTheHandoverOfTheLeadership() {
        start(12);
        Instance leader = cluster.leaders().get(0);
        Leaderships names = coordinators.get(leader).leaderships();
        Leadership name = names.status().stream()
                .filter(NameStatus::leader)
                .map(status -> names.get(status.name()))
                .findFirst()
                .orElseThrow();
        long token = name.admit().fencingToken();

        leader.shutDown();
        cluster.time.pass(LEASE);

        assertThat(cluster.leaders()).hasSize(1).doesNotContain(leader);
        assertThat(name.holdsLease(token)).isTrue();
    }

    @Test
    void namesCostNoIdleStatements() {
        start(1000);
        long before = cluster.statements;

        cluster.time.pass(10 * LEASE);

        assertThat(loads()).containsExactlyInAnyOrder(333, 333, 334);
        // Ten polls and at most four renewals per replica and lease, as without names.
        assertThat(cluster.statements - before).isLessThanOrEqualTo(3 * 10 * 14);
    }

    @Test
    void lostCommitsEndAllSessionsAndTokensStillRise() {
        start(12);
        MemoryTables earlier = cluster.tables.copy();
        Instance holder = cluster.replicas.get(0);
        CompletableFuture<Optional<FencedLock>> lock =
                coordinators.get(holder).locks().acquire("key", Duration.ZERO);
        cluster.time.pass(SECOND / 100);
        FencedLock lost = lock.getNow(Optional.empty()).orElseThrow();

        cluster.guaranteed = false;
        cluster.tables = earlier;
        cluster.time.pass(LEASE / 5);
        assertThat(lost.isHeld()).isFalse();
        cluster.time.pass(60 * SECOND);

        assertThat(loads()).containsExactly(4, 4, 4);
        assertThat(coordinators.get(holder).status().openSessions()).isEqualTo(3);
        assertThat(cluster.replicas).flatMap(this::tokens).allMatch(token -> token > lost.fencingToken());
    }
}
