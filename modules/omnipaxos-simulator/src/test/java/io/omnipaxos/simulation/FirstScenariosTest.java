package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.internal.log.database.DatabaseSimulation;
import io.omnipaxos.node.ElectionAlgorithm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The first seeds of each simulation. {@link RandomScenariosTest} continues after them. With {@code -Dfrom=}, that class and
 * {@link RandomSessionsTest} include the same seeds, so only the operator scenarios have the tag {@code seeded}.
 */
@QuietNodes
@Tag("share")
class FirstScenariosTest {

    /** More than any deliberate defect needs that {@link MutationTest} puts in. */
    static final long SEEDS = 2_000;

    private static final long SEEDS_OF_OTHERS = 300;
    private static final long SESSION_SEEDS = Share.of(30);

    @Test
    @Tag("seeded")
    void operatorScenariosEndWithOneHealthyCluster() {
        Report report = Simulator.run(
                Scenario.FIRST_OPERATOR_SEED + Share.from(0),
                Share.of(600),
                Runtime.getRuntime().availableProcessors());

        assertThat(report.replacedDisks()).isGreaterThan(report.runs());
    }

    @Test
    void namesAndLocksKeepTheirGuarantees() {
        int threads = Runtime.getRuntime().availableProcessors();

        assertThat(SessionSimulation.run(Share.from(0), SESSION_SEEDS, threads)).isGreaterThan(SESSION_SEEDS);
        DatabaseSimulation.WithSessions.run(Share.from(0), SESSION_SEEDS, threads);
    }

    @ParameterizedTest
    @EnumSource
    void noSeedBreaksItAndEachRecovers(ElectionAlgorithm election) {
        long seeds = Share.of(election == ElectionAlgorithm.BALLOT ? SEEDS : SEEDS_OF_OTHERS);
        Report report = Simulator.run(Share.from(0), seeds, Runtime.getRuntime().availableProcessors(), election);
        System.out.println("random scenarios, " + election.title() + ": " + report);
    }
}
