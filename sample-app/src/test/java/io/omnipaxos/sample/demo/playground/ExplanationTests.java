package io.omnipaxos.sample.demo.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.simulation.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks every explanation of a run against a second simulation. {@code -Dfrom} and {@code -Dseeds} select the random scenarios. */
class ExplanationTests {

    private static final long FIRST_SEED = Long.getLong("from", 0);
    private static final long SEEDS = Long.getLong("seeds", Math.max(1, 40 / Integer.getInteger("tests.share", 1)));
    private static final long RUN_MILLIS = 12_000;

    /** With this seed, node 5 leads first in every election. */
    private static final String FIVE = "seed 7\nnodes 5\nlatency-nanos 40000000\nspread 0.5\n";

    private static final String ONLY_OUTDATED_NODE_2_HAS_A_QUORUM = FIVE + """
            3000 cut-both 2 5
            3050 put 5 5
            3350 cut-both 1 3
            3350 cut-both 1 4
            3350 cut-both 3 4
            3350 isolate 5
            """;

    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    @Tag("share")
    void everyStatementIsTrueUnderRandomClicks(ElectionAlgorithm algorithm) {
        checkSeeds(seed -> randomClicks(seed).withElection(algorithm));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    @Tag("share")
    void everyStatementIsTrueUnderTheRandomFaultsOfTheSimulator(ElectionAlgorithm algorithm) {
        checkSeeds(seed -> Scenario.random(seed).withElection(algorithm));
    }

    @Test
    void anOutdatedLogKeepsRaftFromElecting() {
        assertThat(explain(ElectionAlgorithm.RAFT, ONLY_OUTDATED_NODE_2_HAS_A_QUORUM))
                .endsWith("Only node 2 reaches a quorum."
                        + " Node 2 cannot win, because its log is behind that of nodes 1, 3 and 4."
                        + " Node 5 was elected earlier, but cannot act without a quorum.");
    }

    @Test
    void ballotLeaderElectionLetsTheOutdatedNodeCatchUp() {
        List<String> reasons = explain(ElectionAlgorithm.BALLOT, ONLY_OUTDATED_NODE_2_HAS_A_QUORUM);

        assertThat(reasons)
                .anyMatch(reason -> reason.contains("Its log is behind that of nodes 1, 3 and 4, so it first fetches"));
        assertThat(reasons.get(reasons.size() - 1))
                .startsWith("Node 2 leads because")
                .endsWith("No other node reaches a quorum.");
    }

    @ParameterizedTest
    @EnumSource
    void theLeaseOfACrashedLeaderDelaysItsSuccessor(ElectionAlgorithm algorithm) {
        assertThat(explain(algorithm, FIVE + "3000 crash 5\n"))
                .anyMatch(reason ->
                        reason.startsWith("Node 5 is down, but its lease has not expired on nodes 1, 2, 3 and 4."));
    }

    @Test
    void anIsolatedLeaderKeepsItsLeaseForAWhileAndItsBeliefForGood() {
        List<String> reasons = explain(ElectionAlgorithm.EPOCH, FIVE + "3000 isolate 5\n");

        assertThat(reasons)
                .anyMatch(reason -> reason.startsWith("Node 5 reaches no quorum, but its lease still runs."));
        assertThat(reasons.get(reasons.size() - 1)).contains("Node 5 has not learned of term");
    }

    private static void checkSeeds(LongFunction<Scenario> scenarios) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            assertThat(checkedReasons(scenarios.apply(seed)))
                    .as("seed %d", seed)
                    .hasSizeGreaterThan(1);
        }
    }

    private static List<String> explain(ElectionAlgorithm algorithm, String plan) {
        return checkedReasons(Scenario.parse(plan).withElection(algorithm));
    }

    /** Returns the reason of each frame that the page receives. */
    private static List<String> checkedReasons(Scenario scenario) {
        List<Frame> frames = new ArrayList<>();
        new WatchedRun(scenario, (name, data) -> !(data instanceof Frame frame) || frames.add(frame))
                .run(0, RUN_MILLIS);
        Witness witness = new Witness(scenario);
        FactCheck facts = new FactCheck(witness);
        for (Frame frame : frames) {
            witness.advanceTo(frame.at());
            try {
                facts.check(frame.reason());
            } catch (AssertionError untrue) {
                throw new AssertionError(
                        "at %d ms: %s%s%n%s".formatted(frame.at(), frame.reason(), witness, scenario), untrue);
            }
        }
        return frames.stream().map(Frame::reason).toList();
    }

    /** What a user can do on the page, and writes that let logs fall behind. */
    private static Scenario randomClicks(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = random.nextInt(2, 8);
        StringBuilder plan =
                new StringBuilder("seed " + seed + "\nnodes " + nodes + "\nlatency-nanos 40000000\nspread 0.5\n");
        for (long at = random.nextInt(3000); at < RUN_MILLIS; at += random.nextInt(600)) {
            int one = 1 + random.nextInt(nodes);
            int other = 1 + (one + random.nextInt(nodes - 1)) % nodes;
            String action = switch (random.nextInt(14)) {
                case 0 -> "crash " + one;
                case 1, 2 -> "start " + one;
                case 3 -> "pause " + one;
                case 4, 5 -> "resume " + one;
                case 6 -> "cut " + one + " " + other;
                case 7, 8, 9 -> "cut-both " + one + " " + other;
                case 10, 11 -> "mend-both " + one + " " + other;
                default -> "put " + one + " 2";
            };
            plan.append(at).append(' ').append(action).append('\n');
        }
        return Scenario.parse(plan.toString());
    }
}
