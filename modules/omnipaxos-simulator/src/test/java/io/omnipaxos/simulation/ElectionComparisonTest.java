package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.put;
import static io.omnipaxos.simulation.Clusters.runUntilLeader;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.node.ElectionAlgorithm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The same faults with each election. {@code -Dseeds=50} runs that many seeds of each case and prints the table of
 * docs/internals/benchmarks.md.
 */
@QuietNodes
@Tag("component")
class ElectionComparisonTest {

    private static final Long SEEDS = Long.getLong("seeds");

    /** So long a fault goes on, in election timeouts. */
    private static final int OUTAGE = 60;

    /** Who has no leader for so long at the end does not find one. */
    private static final int WITHOUT_HOPE = 20;

    private static final int GLANCES_PER_TIMEOUT = 20;

    private static final List<Outage> OUTAGES = List.of(
            Outage.CRASH,
            Outage.QUORUM_LOSS,
            Outage.CONSTRAINED,
            Outage.CHAINED,
            Outage.LINE_FROM_MIDDLE,
            Outage.LINE_FROM_END,
            Outage.STAR,
            Outage.UNHEARD_BY_ONE,
            Outage.UNHEARD_BY_MOST,
            Outage.DEAF_TO_MOST);

    /**
     * What became of one fault.
     *
     * @param leaderless election timeouts in which no node held the lease
     * @param changes leaderships that began
     * @param recovers whether there was a leader towards the end
     */
    private record Outcome(double leaderless, long changes, boolean recovers) {}

    @ParameterizedTest
    @EnumSource
    void everyElectionSurvivesACrash(ElectionAlgorithm election) {
        assertThat(outcome(Outage.CRASH, 3, election, 1).recovers()).isTrue();
    }

    @Test
    void raftDoesNotRecoverWhereTheOnlyNodeWithAQuorumHasAnOlderLog() {
        assertThat(outcome(Outage.CONSTRAINED, 5, ElectionAlgorithm.RAFT, 1).recovers())
                .isFalse();
        assertThat(outcome(Outage.CONSTRAINED, 5, ElectionAlgorithm.RAFT_CHECKED, 1)
                        .recovers())
                .isFalse();
        assertThat(outcome(Outage.CONSTRAINED, 5, ElectionAlgorithm.BALLOT, 1).recovers())
                .isTrue();
    }

    @Test
    void printsTheTable() {
        if (SEEDS == null) {
            return;
        }
        System.out.println("| fault | nodes | "
                + Arrays.stream(ElectionAlgorithm.values())
                        .map(each -> "`" + each.title() + "`")
                        .collect(Collectors.joining(" | "))
                + " |\n|---|---|" + "---|".repeat(ElectionAlgorithm.values().length));
        for (Outage outage : OUTAGES) {
            for (int nodes : new int[] {3, 5, 9}) {
                String cells = Arrays.stream(ElectionAlgorithm.values())
                        .map(election -> cell(outage, nodes, election))
                        .collect(Collectors.joining(" | "));
                System.out.println("| " + outage.label() + " | " + nodes + " | " + cells + " |");
            }
        }
    }

    private static String cell(Outage outage, int nodes, ElectionAlgorithm election) {
        List<Outcome> outcomes = new ArrayList<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            outcomes.add(outcome(outage, nodes, election, seed));
        }
        List<Outcome> recovered = outcomes.stream().filter(Outcome::recovers).toList();
        if (recovered.isEmpty()) {
            return isWithoutQuorum(outage, nodes) ? "no quorum" : "never";
        }
        List<Double> leaderless =
                recovered.stream().map(Outcome::leaderless).sorted().toList();
        double changes =
                recovered.stream().mapToLong(Outcome::changes).average().orElse(0);
        long lost = 100L * (outcomes.size() - recovered.size()) / outcomes.size();
        return String.format(
                        Locale.ROOT,
                        "%.1f / %.1f / %.1f",
                        leaderless.get(leaderless.size() / 2),
                        leaderless.get(leaderless.size() - 1),
                        changes)
                + (lost == 0 ? "" : ", never in " + lost + " %");
    }

    /** Whether no node reaches a quorum, so that nobody may lead. */
    private static boolean isWithoutQuorum(Outage outage, int nodes) {
        return nodes > 5 && (outage == Outage.LINE_FROM_MIDDLE || outage == Outage.LINE_FROM_END);
    }

    private static Outcome outcome(Outage outage, int nodes, ElectionAlgorithm election, long seed) {
        Simulation simulation =
                new Simulation(SimulationSettings.of(seed, nodes).withElection(election)).startAll();
        SimulatedNode leader = runUntilLeader(simulation, 100);
        SplittableRandom random = new SplittableRandom(seed);
        simulation.run(timeouts(3 + random.nextDouble()));
        List<Long> followers = Outage.shuffled(
                Clusters.others(simulation, leader).stream()
                        .map(SimulatedNode::pid)
                        .toList(),
                random);
        outage.prepare(simulation, leader.pid(), followers);
        put(simulation, 5);
        simulation.run(timeouts(0.2));
        long before = simulation.leaderships();
        outage.strike(simulation, leader.pid(), followers);
        int leaderless = 0;
        int leaderlessSince = 0;
        for (int glance = 0; glance < OUTAGE * GLANCES_PER_TIMEOUT; glance++) {
            simulation.run(timeouts(1.0 / GLANCES_PER_TIMEOUT));
            boolean led = !simulation.leaders().isEmpty();
            leaderless += led ? 0 : 1;
            leaderlessSince = led ? 0 : leaderlessSince + 1;
        }
        simulation.checkNodes();
        return new Outcome(
                (double) leaderless / GLANCES_PER_TIMEOUT,
                simulation.leaderships() - before,
                leaderlessSince < WITHOUT_HOPE * GLANCES_PER_TIMEOUT);
    }
}
