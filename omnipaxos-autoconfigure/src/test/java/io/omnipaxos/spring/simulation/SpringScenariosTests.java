package io.omnipaxos.spring.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.simulation.Scenario;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters of Spring applications with faults and work drawn from seeds: callbacks, events and leader-only work keep to
 * their rules. More with {@code -Dseeds=…}, others with {@code -Dfrom=…}, one alone with {@code -Dseed=…}.
 */
@Quiet
@Tag("long")
@Tag("seeded")
class SpringScenariosTests {

    private static final long SEEDS = 50;

    @Test
    void noSeedBreaksTheRules() {
        Long seed = Long.getLong("seed");
        long from = seed == null ? Long.getLong("from", 0) : seed;
        long count = seed == null ? Long.getLong("seeds", SEEDS) : 1;
        long start = System.nanoTime();
        SpringCluster.Counts all = new SpringCluster.Counts();
        for (long next = from; next < from + count; next++) {
            all.add(run(next));
        }
        System.out.printf("spring scenarios: %d seeds, %s; %.0f s%n", count, all, (System.nanoTime() - start) / 1e9);
    }

    @Test
    void aLongLeaseIsRevokedWithinItsGrace() {
        assertThat(run(992_892_118).elections).isPositive();
    }

    @Test
    void aDeferredMembershipChangeWaitsForWorkBeyondTheDrainTimeout() {
        assertThat(run(348_554_775).works).isPositive();
    }

    @Test
    void aSeedGivesTheSameRunTwice() {
        long from = Long.getLong("from", 0);
        for (long seed = from; seed < from + 3; seed++) {
            assertThat(transcript(seed)).as("seed %d", seed).isEqualTo(transcript(seed));
        }
    }

    private static List<String> transcript(long seed) {
        List<String> lines = new ArrayList<>();
        SpringCluster cluster = new SpringCluster(Scenario.random(seed));
        cluster.simulation().transcribe(lines::add);
        lines.add(cluster.run().toString());
        return lines;
    }

    private static SpringCluster.Counts run(long seed) {
        try {
            return new SpringCluster(Scenario.random(seed)).run();
        } catch (RuntimeException | AssertionError broken) {
            throw new AssertionError(
                    "seed " + seed + ": " + broken.getMessage()
                            + "\nrun it again with: ./mvnw -pl omnipaxos-autoconfigure -am test"
                            + " -Dtest=SpringScenariosTests -Dsurefire.failIfNoSpecifiedTests=false -Dseed=" + seed,
                    broken);
        }
    }
}
