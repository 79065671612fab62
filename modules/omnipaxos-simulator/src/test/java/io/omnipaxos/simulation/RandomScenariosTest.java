package io.omnipaxos.simulation;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.node.ElectionAlgorithm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clusters, faults and work drawn from seeds: nothing that must always hold is broken, and each recovers. More with {@code
 * -Dseeds=…}, others with {@code -Dfrom=…}, one alone with {@code -Dseed=…}.
 */
@Tag("long")
@QuietNodes
@Tag("seeded")
class RandomScenariosTest {

    /** Of the election that nodes use unless told otherwise. */
    static final long SEEDS = 4_000;

    /** Of each other one: what it elects is checked by the same replicas. */
    private static final long SEEDS_OF_OTHERS = 750;

    private static final int THREADS = Runtime.getRuntime().availableProcessors();

    @ParameterizedTest
    @EnumSource
    void noSeedBreaksItAndEachRecovers(ElectionAlgorithm election) {
        Long seed = Long.getLong("seed");
        if (seed != null) {
            Simulator.explain(Scenario.random(seed).withElection(election));
        }
        long usual = election == ElectionAlgorithm.BALLOT ? SEEDS : SEEDS_OF_OTHERS;
        long count = seed == null ? Long.getLong("seeds", usual) : 1;
        long start = System.nanoTime();
        try {
            Report report =
                    Simulator.run(seed == null ? Share.from(FirstScenariosTest.SEEDS) : seed, count, THREADS, election);
            double seconds = (System.nanoTime() - start) / 1e9;
            System.out.printf(
                    "random scenarios, %s: %s; %.0f s, %.0f seeds/s%n",
                    election.title(), report, seconds, count / seconds);
        } catch (Violation broken) {
            String found = broken.getMessage();
            throw new AssertionError(
                    found + "\nrun it again with: ./mvnw -pl :omnipaxos-simulator -am test -Dtest=RandomScenariosTest"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Dseed="
                            + found.replaceAll("(?s)seed (-?\\d+).*", "$1"),
                    broken);
        }
    }
}
