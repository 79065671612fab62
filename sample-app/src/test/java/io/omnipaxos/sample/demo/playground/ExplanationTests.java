package io.omnipaxos.sample.demo.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.simulation.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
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

    /** An explanation does not know the messages that were under way at the last click. They have arrived after this time. */
    private static final long DELIVERY_MILLIS = 100;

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

    private static final String CHAINED = FIVE + "3000 cut-both 1 5\n";
    private static final String LEADER_RECEIVES_TOO_LITTLE = FIVE + "3000 cut 1 5\n3000 cut 2 5\n3000 cut 3 5\n";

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

    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    @Tag("share")
    void whatAnExplanationPredictsHappensAfterTheLastClick(ElectionAlgorithm algorithm) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            assertThat(confirmedForecasts(burstOfClicks(seed).withElection(algorithm)))
                    .as("seed %d", seed)
                    .isPositive();
        }
    }

    @ParameterizedTest
    @EnumSource
    void whatAnExplanationPredictsHappensWhereTheElectionsDiffer(ElectionAlgorithm algorithm) {
        for (String plan : List.of(CHAINED, LEADER_RECEIVES_TOO_LITTLE, ONLY_OUTDATED_NODE_2_HAS_A_QUORUM)) {
            assertThat(confirmedForecasts(Scenario.parse(plan).withElection(algorithm)))
                    .isPositive();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFT", "EPOCH"})
    void aHigherTermDeposesALeaderBeforeAnyNodeHasVoted(ElectionAlgorithm algorithm) {
        assertThat(explain(algorithm, CHAINED))
                .anyMatch(reason -> reason.contains("Node 5 has been deposed by a higher term"));
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFT", "EPOCH"})
    void aLeaderThatOnlySendsKeepsEveryNodeFromActing(ElectionAlgorithm algorithm) {
        assertThat(explain(algorithm, LEADER_RECEIVES_TOO_LITTLE))
                .endsWith(
                        "Node 5 reaches no quorum, but its keep-alives still reset the timeout of nodes 1, 2, 3 and 4."
                                + " No node can act until a link or a node changes.");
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
        Witness witness = new Witness(scenario);
        FactCheck facts = new FactCheck(witness);
        return checkFrames(scenario, 0, RUN_MILLIS, witness, facts::check);
    }

    private static long confirmedForecasts(Scenario scenario) {
        Witness witness = new Witness(scenario);
        FactCheck facts = new FactCheck(witness);
        Forecasts forecasts = new Forecasts(witness);
        long from = scenario.plan().getLast().atMillis() + DELIVERY_MILLIS;
        checkFrames(scenario, from, from + 2 * Forecasts.LONGEST_WAIT.toMillis(), witness, reason -> {
            forecasts.check(reason);
            facts.check(reason);
        });
        return forecasts.confirmed();
    }

    private static List<String> checkFrames(
            Scenario scenario, long from, long until, Witness witness, Consumer<String> check) {
        List<Frame> frames = new ArrayList<>();
        new WatchedRun(
                        scenario,
                        new Priorities(List.of()),
                        (name, data) -> !(data instanceof Frame frame) || frames.add(frame))
                .run(from, until);
        for (Frame frame : frames) {
            witness.advanceTo(frame.at());
            try {
                check.accept(frame.reason());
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
        StringBuilder plan = settings(seed, nodes, random);
        for (long at = random.nextInt(3000); at < RUN_MILLIS; at += random.nextInt(600)) {
            plan.append(at).append(' ').append(click(nodes, random)).append('\n');
        }
        return Scenario.parse(plan.toString());
    }

    /** A few clicks on a running cluster. Many cut one direction, and to the same node, which the elections handle differently. */
    private static Scenario burstOfClicks(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = random.nextInt(3, 6);
        StringBuilder plan = settings(seed, nodes, random);
        int target = 1 + random.nextInt(nodes);
        long at = 2000;
        for (int clicks = random.nextInt(1, 3 * nodes); clicks > 0; clicks--) {
            at += random.nextBoolean() ? 0 : random.nextInt(800);
            String click = random.nextBoolean()
                    ? "cut " + otherThan(target, nodes, random) + " " + target
                    : click(nodes, random);
            plan.append(at).append(' ').append(click).append('\n');
        }
        return Scenario.parse(plan.toString());
    }

    /** One cluster in four draws its quorum sizes. */
    private static StringBuilder settings(long seed, int nodes, SplittableRandom random) {
        int majority = nodes / 2 + 1;
        int write = random.nextInt(4) == 0 ? random.nextInt(2, majority + 1) : majority;
        return new StringBuilder(
                "seed %d\nnodes %d\nread-quorum %d\nwrite-quorum %d\nlatency-nanos 40000000\nspread 0.5\n"
                        .formatted(seed, nodes, Math.max(majority, nodes + 1 - write), write));
    }

    private static String click(int nodes, SplittableRandom random) {
        int one = 1 + random.nextInt(nodes);
        int other = otherThan(one, nodes, random);
        return switch (random.nextInt(14)) {
            case 0 -> "crash " + one;
            case 1, 2 -> "start " + one;
            case 3 -> "pause " + one;
            case 4, 5 -> "resume " + one;
            case 6 -> "cut " + one + " " + other;
            case 7, 8, 9 -> "cut-both " + one + " " + other;
            case 10, 11 -> "mend-both " + one + " " + other;
            default -> "put " + one + " 2";
        };
    }

    private static int otherThan(int pid, int nodes, SplittableRandom random) {
        return 1 + (pid + random.nextInt(nodes - 1)) % nodes;
    }
}
