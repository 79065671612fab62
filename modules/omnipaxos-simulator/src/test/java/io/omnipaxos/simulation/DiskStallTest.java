package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Disks that complete no sync for seconds, while clients write on every node. */
@QuietNodes
@Tag("component")
class DiskStallTest {

    private static final int SEEDS = Integer.getInteger("seeds", 10);

    private enum Stalled {
        LEADER,
        FOLLOWERS,
        ALL;

        boolean includes(boolean leader) {
            return this == ALL || leader == (this == LEADER);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    void stallsOfThreeSecondsCostNoLease(Stalled stalled) {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = settled(seed, seed % 2 == 0 ? 3 : 5);
            SimulatedNode leader = Clusters.leader(simulation);
            for (int stall = 0; stall < 3; stall++) {
                simulation.nodes().stream()
                        .filter(node -> stalled.includes(node == leader))
                        .forEach(node -> perform(simulation, ActionKind.STALL_DISK, node.pid(), 3000));
                for (int write = 0; write < 20; write++) {
                    simulation.nodes().forEach(node -> perform(simulation, ActionKind.PUT, node.pid(), 1));
                    simulation.runWhile(leader::isLeader, timeouts(0.35));
                }
            }
            simulation.runWhile(leader::isLeader, timeouts(4));

            assertThat(simulation.leaderships()).isEqualTo(1);
            Clusters.assertEverybodyHasEverything(simulation, 1);
            simulation.checkNodes();
        });
    }

    /** The followers need not store a promise for it, so they still answer its election. */
    @Test
    @Tag("seeded")
    void aLeaderThatIsCutOffBrieflyWhileItsFollowersAreStalledResumes() {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = settled(seed, 3);
            SimulatedNode leader = Clusters.leader(simulation);
            stall(simulation, Clusters.others(simulation, leader), 3500);
            simulation.run(timeouts(1.6));

            perform(simulation, ActionKind.ISOLATE, leader.pid());
            simulation.run(timeouts(0.8));
            perform(simulation, ActionKind.HEAL);

            assertThat(Clusters.runUntilLeader(simulation, 2)).isSameAs(leader);
            simulation.run(timeouts(10));
            assertThat(simulation.leaderships()).isEqualTo(1);
        });
    }

    @Test
    @Tag("seeded")
    void aLeaderWhoseDiskStaysStalledHandsOverToANodeWithAWorkingDisk() {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = settled(seed, 5);
            SimulatedNode leader = Clusters.leader(simulation);
            SimulatedNode follower = Clusters.others(simulation, leader).get(3);
            stall(simulation, List.of(leader, follower), 20_000);

            simulation.runWhile(leader::isLeader, timeouts(7.5));
            Duration unused = simulation.runUntil(() -> !leader.isLeader(), timeouts(1));
            SimulatedNode successor = Clusters.runUntilLeader(simulation, 0.3);
            simulation.runWhile(successor::isLeader, timeouts(20));

            assertThat(successor).isNotIn(leader, follower);
            assertThat(leader.node().status().withoutVote()).contains("has waited for its storage");
            assertThat(leader.node().clusterStatus().advice())
                    .contains("Check its volume")
                    .doesNotContain("survivor");
            simulation.runWhile(successor::isLeader, timeouts(20));
            Clusters.assertEverybodyHasEverything(simulation, 1);
        });
    }

    @Test
    @Tag("seeded")
    void theLeaseEndsIfAllDisksStayStalledAndALeaderReturnsWithThem() {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = settled(seed, seed % 2 == 0 ? 3 : 1);
            SimulatedNode leader = Clusters.leader(simulation);
            stall(simulation, List.copyOf(simulation.nodes()), 10_000);

            simulation.runWhile(leader::isLeader, timeouts(10));
            simulation.run(timeouts(2));
            simulation.runWhile(() -> simulation.leaders().isEmpty(), timeouts(7.5));

            SimulatedNode unused = Clusters.runUntilLeader(simulation, 5);
        });
    }

    @Test
    void namesSurviveAStallAndLeaveANodeThatStaysStalled() {
        CoordinatedCluster cluster = new CoordinatedCluster(1).start(CoordinatedCluster.numbered(6));
        Simulation simulation = cluster.simulation;
        List<Map<String, Long>> before = held(cluster);

        stall(simulation, List.copyOf(simulation.nodes()), 3900);
        simulation.runWhile(() -> held(cluster).equals(before), timeouts(12));

        SimulatedNode follower =
                Clusters.others(simulation, Clusters.leader(simulation)).get(0);
        stall(simulation, List.of(follower), 60_000);
        simulation.run(timeouts(30));
        assertThat(cluster.held(follower.pid())).isEmpty();
        assertThat(cluster.assigned()).isEqualTo(6);
    }

    @Test
    @Tag("seeded")
    void revocationsAndTimeoutsDoNotWaitForAStalledPromise() {
        Share.forEachSeed(SEEDS, seed -> {
            Set<Long> elected = new TreeSet<>();
            Simulation simulation = recordingElected(seed, elected);
            SimulatedNode former = Clusters.leader(simulation);
            perform(simulation, ActionKind.STALL_DISK, former.pid(), 60_000);
            perform(simulation, ActionKind.PAUSE, former.pid());
            simulation.run(timeouts(2));

            perform(simulation, ActionKind.RESUME, former.pid());
            simulation.run(timeouts(0.5));
            assertThat(elected).hasSize(1).doesNotContain(former.pid());

            List<CompletableFuture<?>> requests =
                    List.of(former.node().readBarrier(), former.node().append(new byte[1]));
            simulation.run(timeouts(10.5));
            assertThat(requests).allMatch(CompletableFuture::isCompletedExceptionally);
        });
    }

    private static Simulation recordingElected(long seed, Set<Long> elected) {
        SimulationSettings settings = SimulationSettings.of(seed, 3);
        return Clusters.settled(new Simulation(
                settings,
                settings.election(),
                process -> new SimulatedApplication() {
                    @Override
                    public LeadershipListener listener() {
                        return new LeadershipListener() {
                            @Override
                            public void elected(Tenure tenure) {
                                elected.add(process.pid());
                            }

                            @Override
                            public void revoked(Tenure tenure, String reason) {
                                elected.remove(process.pid());
                            }
                        };
                    }
                },
                Simulation.NodeTuning.NONE));
    }

    /** The late response makes the joining node patient, and a handshake then takes the place of the next one. */
    @Test
    void aJoiningNodeCatchesUpSoonAfterAStall() {
        Scenario scenario = Scenario.parse("""
                seed 452
                nodes 3
                spares 1
                40 slow-disk 3 24913
                156 fail-sync 2
                547 stall-disk 1 4032
                """);

        assertThat(scenario.violation()).isNull();
    }

    private static List<Map<String, Long>> held(CoordinatedCluster cluster) {
        return LongStream.rangeClosed(1, 3).mapToObj(cluster::held).toList();
    }

    private static void stall(Simulation simulation, List<SimulatedNode> nodes, long millis) {
        nodes.forEach(node -> perform(simulation, ActionKind.STALL_DISK, node.pid(), millis));
        Clusters.put(simulation, 1);
    }

    private static Simulation settled(long seed, int nodes) {
        return Clusters.settled(new Simulation(SimulationSettings.of(seed, nodes)));
    }
}
