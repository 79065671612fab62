package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.others;
import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Counts leader changes without a crash: on networks that lose, delay and interrupt messages, and with processes that
 * pause for almost an election timeout. {@code -Dseeds=100} runs that many clusters of each size, and prints the
 * counts.
 *
 * <p>In six clusters each of 3 and 5 nodes, the leader never changed in 150 election timeouts: with up to 10 % of the
 * messages lost, with one in twenty delayed by up to an election timeout, with a flapping link, or with pauses of 95
 * % of an election timeout.
 */
@QuietNodes
@Tag("long")
@Tag("seeded")
class DisturbanceTest {

    private static final boolean IS_MEASURED = Long.getLong("seeds") != null;
    private static final long SEEDS = Long.getLong("seeds", 2);
    private static final int TIMEOUTS = 150;
    private static final double STEP = 0.25;
    private static final double LONGEST_PAUSE = 0.95;
    private static final long LATENCY = Clusters.TIMEOUT.toNanos() / 100;
    private static final LinkConditions USUAL = LinkConditions.latency(LATENCY);

    /** What goes on all the time. */
    private enum Disturbance {
        LOSS_1("1 % of messages lost", USUAL.withLoss(0.01), 0),
        LOSS_2("2 % of messages lost", USUAL.withLoss(0.02), 0),
        LOSS_5("5 % of messages lost", USUAL.withLoss(0.05), 0),
        LOSS_10("10 % of messages lost", USUAL.withLoss(0.1), 1),
        JITTER("delays from 0 to 10 %, one in twenty up to a whole timeout", jitter(), 0),
        FLAPPING("a link that comes and goes", USUAL, 0) {
            @Override
            void happen(Simulation simulation, SimulatedNode leader, SplittableRandom random) {
                if (random.nextInt(20) == 0) {
                    perform(simulation, ActionKind.HEAL);
                    List<SimulatedNode> others = others(simulation, leader);
                    long other = others.get(random.nextInt(others.size())).pid();
                    perform(simulation, ActionKind.FLAP, leader.pid(), other, 20 + random.nextInt(1000));
                }
            }
        },
        PAUSED_FOLLOWERS("a follower pauses for 95 % of a timeout", USUAL, 0) {
            @Override
            void happen(Simulation simulation, SimulatedNode leader, SplittableRandom random) {
                List<SimulatedNode> others = others(simulation, leader);
                pause(simulation, others.get(random.nextInt(others.size())), random);
            }
        },
        PAUSED_LEADER("the leader pauses for 95 % of a timeout", USUAL, 0) {
            @Override
            void happen(Simulation simulation, SimulatedNode leader, SplittableRandom random) {
                pause(simulation, leader, random);
            }
        };

        private final String label;
        private final LinkConditions link;
        private final double mostChanges;

        Disturbance(String label, LinkConditions link, double mostChanges) {
            this.label = label;
            this.link = link;
            this.mostChanges = mostChanges;
        }

        void happen(Simulation simulation, SimulatedNode leader, SplittableRandom random) {}

        private static LinkConditions jitter() {
            return new LinkConditions(5 * LATENCY, 2, 0.05, 0, 0, false, 0);
        }

        private static void pause(Simulation simulation, SimulatedNode node, SplittableRandom random) {
            perform(simulation, ActionKind.PAUSE, node.pid());
            simulation.run(timeouts(LONGEST_PAUSE));
            perform(simulation, ActionKind.RESUME, node.pid());
            simulation.run(timeouts(1 + random.nextDouble()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderThatNothingIsWrongWithIsLeftAlone(Disturbance disturbance) {
        for (int size : new int[] {3, 5}) {
            Map<Long, Long> changes = new TreeMap<>();
            AtomicLong moments = new AtomicLong();
            AtomicLong leaderless = new AtomicLong();
            Share.forEachSeed(SEEDS, seed -> {
                SplittableRandom random = new SplittableRandom(seed);
                Simulation simulation =
                        new Simulation(SimulationSettings.of(seed, size).withLink(disturbance.link));
                simulation.startAll();
                SimulatedNode leader = Clusters.runUntilLeader(simulation, 6);
                simulation.run(timeouts(3 + random.nextDouble()));
                long before = simulation.leaderships();
                Duration end = simulation.now().plus(timeouts(TIMEOUTS));
                while (simulation.now().compareTo(end) < 0) {
                    List<SimulatedNode> leaders = simulation.leaders();
                    leader = leaders.isEmpty() ? leader : leaders.get(0);
                    moments.incrementAndGet();
                    leaderless.addAndGet(leaders.isEmpty() ? 1 : 0);
                    disturbance.happen(simulation, leader, random);
                    simulation.run(timeouts(STEP));
                }
                changes.put(seed, simulation.leaderships() - before);
            });
            double each = changes.values().stream()
                    .mapToLong(Long::longValue)
                    .average()
                    .orElseThrow();
            if (IS_MEASURED) {
                System.out.printf(
                        Locale.ROOT,
                        "| %s | %d | %.2f | %.2f %% |%n",
                        disturbance.label,
                        size,
                        each,
                        100.0 * leaderless.get() / moments.get());
            }
            assertThat(each)
                    .as("changes among %d nodes, by seed: %s", size, changes)
                    .isLessThanOrEqualTo(disturbance.mostChanges);
        }
    }
}
