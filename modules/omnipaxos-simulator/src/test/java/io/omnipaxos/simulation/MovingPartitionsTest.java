package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Partial partitions that move, so that a node stands while others decide in a higher ballot, and learns of it. */
@QuietNodes
@Tag("long")
@Tag("seeded")
class MovingPartitionsTest {

    private static final int VARIATIONS = Integer.getInteger("variations", 20);

    /** Node 5 stands with promises of nodes that have fetched what node 4 decided in a higher ballot. */
    @Test
    void whatAHigherBallotDecidedIsNotTakenForWhatTheCandidateHasThere() {
        assertNothingBreaks("""
            nodes 5
            seed 99
            latency-nanos 10000000
            message-bytes 4096
            300 isolate 1
            1750 put 5 20
            1900 put 5 20
            2650 put 5 20
            2800 put 5 20
            2950 put 5 20
            3600 heal
            3827 cut-both 2 5
            3827 cut-both 3 5
            3827 cut-both 4 5
            3828 put 5 4
            3857 crash 5
            3858 start 5
            3858 heal
            3858 cut-both 1 2
            3858 cut-both 1 3
            3858 cut-both 1 4
            3858 cut-both 1 5
            3858 cut-both 3 5
            4736 cut 4 5
            5027 cut-both 2 5
            7059 heal
            7059 cut-both 1 4
            7059 cut-both 1 5
            7059 cut-both 4 5
            8469 cut-both 4 5
            """);
    }

    /** The promise of node 2 is three seconds on its way, and meanwhile node 1 learns what node 2 decided with others. */
    @Test
    void aPromiseForTheLogThatTheCandidateHadCountsNoMore() {
        assertNothingBreaks("""
            nodes 5
            seed 19
            latency-nanos 10000000
            1650 put 5 2
            1662 cut 5 2
            1662 cut 5 3
            1662 cut 5 4
            1662 put 5 3
            1664 heal
            1664 isolate 1
            1687 cut-both 2 5
            1687 cut-both 3 5
            1687 cut-both 4 5
            1750 crash 5
            1751 start 5
            1752 heal
            1752 cut-both 1 3
            1752 cut-both 1 4
            1752 cut-both 2 3
            1752 cut-both 2 4
            1752 cut-both 2 5
            1752 cut-both 3 5
            1752 cut-both 4 5
            2701 slow-link 2 1 3188000
            3468 heal
            3468 cut-both 1 3
            3468 cut-both 1 4
            3468 cut-both 4 5
            3468 cut 1 2
            5400 heal
            5400 cut-both 1 4
            5400 cut-both 4 5
            9000 heal
            """);
    }

    /**
     * Node 1 loses its disk and believes its settings, and so does node 2, which never met it and missed that there are
     * other members now. Node 3 had told node 2 of the lost storage.
     */
    @Test
    void aLostDiskIsNoticedByWhoHeardOfItFromOthersOnly() {
        assertNothingBreaks("""
            nodes 3
            seed 1
            spares 1
            0 cut-both 1 2
            1600 cut-both 2 3
            1950 reconfigure 2 2 1 3 4
            3500 heal
            3500 cut-both 1 3
            3500 cut-both 1 4
            3500 cut-both 2 3
            3501 replace-disk 1
            6000 put 2 2
            """);
    }

    /** Node 7 has promised its own ballot, above that of node 6, which learns from all others while it stands. */
    @Test
    void aCandidateThatLearnsStandsAgainThoughOneNodeHasPromisedMore() {
        assertNothingBreaks("""
                seed 20000959
                nodes 7
                spares 1
                sync-nanos 229688170
                disks files
                drain-nanos 190663145
                message-bytes 4096
                snapshot-entries 14
                1928 isolate 7
                2642 mend-both 7 1
                2642 mend-both 7 3
                2947 crash 7
                2952 start 7
                2952 mend-both 4 7
                2952 put 1 4
                2952 put 2 4
                3496 crash 7
                3518 cut-both 1 5
                """);
    }

    /**
     * Node 2 comes back with an empty disk to the settings of a configuration that is over. Node 1, which was removed, never
     * heard of it; the others are in the next configuration already.
     */
    @Test
    void anEmptyDiskTakesNoPartInAConfigurationThatIsOver() {
        assertNothingBreaks("""
                seed 20004654
                nodes 3
                spares 2
                latency-nanos 2939849
                loss 0.12413859757801576
                sync-nanos 24150
                drain-nanos 27612943
                message-bytes 4096
                snapshot-entries 19
                0 drift 5 10000
                0 cut-both 1 2
                1753 isolate 1
                1916 reconfigure 3 3 2 3 4 5
                3825 mend-both 1 2
                3829 replace-disk 2
                5777 put 2 2
                """);
    }

    /** Nor at other times and with other pids: more of those with {@code -Dvariations=}. */
    private static void assertNothingBreaks(String plan) {
        Scenario scenario = Scenario.parse(plan);
        assertThat(scenario.violation()).isNull();
        Share.forEachSeed(
                VARIATIONS,
                seed -> assertThat(Variation.of(scenario, seed).violation()).isNull());
    }
}
