package io.omnipaxos.simulation;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.omnipaxos.QuietNodes;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuietNodes
@Tag("component")
class ScenarioTest {

    @ParameterizedTest
    @ValueSource(longs = {0, 7, 19, 12345, -3})
    void isReadAsItIsWritten(long seed) {
        Scenario scenario = Scenario.random(seed);
        assertThat(Scenario.parse(scenario.toString())).isEqualTo(scenario);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 7, 19, 43})
    void runsTheSameEachTime(long seed) {
        assertThat(Scenario.random(seed).run()).isEqualTo(Scenario.random(seed).run());
    }

    /** Seeds are used one after the other, so runs of neighbours would repeat one another. */
    @Test
    void neighbouringSeedsShareNothing() {
        List<List<Action>> ends = LongStream.range(0, 2_000)
                .mapToObj(seed -> Scenario.random(seed).plan())
                .filter(plan -> plan.size() >= 5)
                .map(ScenarioTest::lastFive)
                // What happens to all nodes at once is often the same.
                .filter(end -> end.stream().map(Action::atMillis).distinct().count() > 3)
                .toList();
        assertThat(ends).hasSizeGreaterThan(100).doesNotHaveDuplicates();
    }

    /** With times that count from the first of them. */
    private static List<Action> lastFive(List<Action> plan) {
        List<Action> last = plan.subList(plan.size() - 5, plan.size());
        long start = last.get(0).atMillis();
        return last.stream()
                .map(action -> new Action(action.atMillis() - start, action.kind(), action.arguments()))
                .toList();
    }

    @Test
    void isWrittenByHandWithWhatDiffersFromAHealthyCluster() {
        Scenario scenario = Scenario.parse("""
            nodes 5      # the rest as in a healthy cluster
            write-quorum 2
            read-quorum 4

            1200 crash 3
            """);
        assertThat(scenario.settings().nodes()).isEqualTo(5);
        assertThat(scenario.settings().quorums().write()).isEqualTo(2);
        assertThat(scenario.settings().link())
                .isEqualTo(SimulationSettings.of(0, 5).link());
        assertThat(scenario.plan()).containsExactly(Action.at(1200, ActionKind.CRASH, 3));
    }

    /**
     * A leader loses its disk, and a node that was removed last heard of it as the leader: both learn what is decided, and
     * must not keep each other in the belief of the past.
     */
    @Test
    void twoThatLearnDoNotHoldEachOtherBack() {
        Scenario scenario = Scenario.parse("""
            seed 3078483
            nodes 4
            spares 0
            read-quorum 3
            write-quorum 3
            latency-nanos 3296862
            spread 0.2
            slow-share 0.01917936863892742
            loss 0.0
            duplication 0.0
            ordered true
            bytes-per-second 14886
            sync-nanos 65443
            disks memory
            clock-drift 0.01
            drain-nanos 5103892
            message-bytes 262144
            snapshot-entries 1099511627776
            3372 put 3 2
            3372 put 3 3
            3372 compare-and-set 3
            3372 read 3
            3372 compare-and-set 3
            4894 reconfigure 2 2 2 3 4
            5602 replace-disk 4
            6127 power-cut 3
            """);

        assertThat(scenario.run()).isNotNull();
    }

    /** An answer that takes longer than a request is usually repeated after is waited for all the same. */
    @Test
    void whoHearsLateLearnsToo() {
        Scenario scenario = Scenario.parse("""
            nodes 3
            latency-nanos 150000000
            4000 reconfigure 2 2 1 2 3
            """);

        assertThat(scenario.run()).isNotNull();
    }

    /** Nodes 3 and 5 reach only one of the six that they may ask, and that one says again and again that it knows more. */
    @Test
    void whoReachesOneOnlyLearnsFromThatOne() {
        Scenario scenario = Scenario.parse("""
            seed 700055652
            nodes 7
            read-quorum 6
            write-quorum 2
            latency-nanos 17321347
            spread 0.2
            loss 0.02921086953436829
            sync-nanos 36562486
            clock-drift 0.01
            1455 power-cut 7
            1478 start 7
            2244 reconfigure 3 2 3 5 6 7
            2374 recover-around 7
            """);

        assertThat(scenario.run()).isNotNull();
    }

    /**
     * Node 3 took a ballot that nobody heard of, below which node 2 leads, and restarts. Node 1 follows neither: node 2, which
     * it answers without a grant, must not stay content with itself.
     */
    @Test
    void aLeaderThatIsAnsweredWithoutGrantsGivesWay() {
        Scenario scenario = Scenario.parse("""
            seed 31000219
            nodes 3
            spares 2
            latency-nanos 868467
            spread 1.9
            ordered false
            sync-nanos 27883
            drain-nanos 9002848
            471 cut-both 1 3
            471 cut-both 2 3
            646 crash 1
            646 start 1
            1120 heal
            1331 power-cut 3
            """);

        assertThat(scenario.run()).isNotNull();
    }

    /** The loop has read the clocks for a moment that the monotonic clock reaches only after the suspension. */
    @Test
    void aLeaderThatIsSuspendedWhileItSyncsAnswersNoStaleReads() {
        Scenario scenario = Scenario.parse("""
            seed 3147994
            nodes 3
            spares 0
            read-quorum 2
            write-quorum 2
            latency-nanos 1839965
            spread 1.9
            slow-share 0.0
            loss 0.0
            duplication 0.0
            ordered false
            bytes-per-second 0
            sync-nanos 119230762
            disks memory
            clock-drift 0.01
            drain-nanos 59643503
            message-bytes 524288
            snapshot-entries 1099511627776
            280 read 2
            280 read 3
            1603 put 2 1
            2106 work 3 87
            2419 put 1 4
            2419 put 2 2
            2704 suspend 3
            3008 compare-and-set 1
            3008 read 2
            3008 put 1 2
            3008 read 1
            4341 resume 3
            4348 compare-and-set 1
            4348 read 2
            4348 read 3
            """);

        assertThat(scenario.run()).isNotNull();
    }

    /** By then its loop has read the clock for the end of several slow writes, and must not find it behind that later. */
    @Test
    void aFollowerThatIsSuspendedWhileItWritesKeepsItsGrant() {
        Scenario scenario = Scenario.parse("""
            seed 1101938917
            nodes 7
            latency-nanos 8076135
            spread 1.9
            ordered true
            sync-nanos 947308
            disks files
            message-bytes 4096
            snapshot-entries 28
            120 put 1 3
            120 put 2 3
            120 put 6 3
            120 put 7 2
            252 compare-and-set 2
            252 put 4 3
            732 crash 3
            861 put 2 3
            861 put 7 3
            1005 put 4 4
            1005 put 5 4
            1005 put 6 4
            1005 put 7 3
            1297 put 1 3
            1297 put 2 4
            1297 put 4 1
            1297 put 5 4
            1297 put 6 1
            1297 put 7 4
            1405 put 7 1
            1761 slow-disk 1 140435
            1821 put 2 3
            1862 power-cut 7
            2045 suspend 1
            2249 start 1
            """);

        assertThat(scenario.run()).isNotNull();
    }

    /** Long without an answer from anybody, it waits ever longer for each, but not much longer than an answer may take. */
    @Test
    void aSpareThatReachedNobodyForLongLearnsSoonAfterwards() {
        Scenario scenario = Scenario.parse("""
            seed 1300300767
            nodes 7
            spares 2
            latency-nanos 49009287
            spread 1.9
            ordered true
            sync-nanos 1198787
            message-bytes 4096
            0 drift 8 10000
            0 drift 9 10000
            1545 isolate 7
            1766 cut-both 1 3
            1766 cut-both 1 4
            1766 cut-both 1 6
            1766 cut-both 1 9
            1766 cut-both 2 3
            1766 cut-both 2 5
            1766 cut-both 2 6
            1766 cut-both 2 8
            1766 cut-both 2 9
            1766 cut-both 3 5
            1766 cut-both 3 6
            1766 cut-both 3 8
            1766 cut-both 3 9
            1766 cut-both 4 5
            1766 cut-both 4 6
            1766 cut-both 4 8
            1766 cut-both 4 9
            1766 cut-both 5 8
            1766 cut-both 5 9
            2759 mend-both 1 4
            2759 mend-both 1 9
            2759 mend-both 4 6
            5657 mend-both 2 8
            5657 cut-both 6 8
            5657 mend-both 7 9
            6794 cut-both 1 8
            6794 mend-both 4 5
            6794 put 3 4
            6794 put 4 4
            6794 put 5 1
            6794 put 8 4
            9801 put 3 2
            9801 put 4 2
            9801 put 5 2
            9801 put 6 2
            9839 put 1 1
            9839 put 2 3
            9839 put 3 4
            9839 put 4 2
            9839 put 5 4
            9839 put 6 2
            9839 put 8 3
            9979 mend-both 4 8
            9979 put 1 3
            9979 put 2 4
            9979 put 3 3
            9979 put 4 2
            9979 put 5 2
            9979 put 6 4
            9979 put 8 4
            13872 put 1 2
            13872 put 2 2
            13872 put 3 2
            13872 put 4 1
            13872 put 5 2
            13872 put 6 4
            """);

        assertThat(scenario.run()).isNotNull();
    }

    @Test
    void whatCannotBeReadIsNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scenario.parse("12 explode 3"))
                .withMessageContaining("'explode'")
                .withMessageContaining("crash");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scenario.parse("12 crash"))
                .withMessageContaining("[pid]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scenario.parse("nodes three"))
                .withMessageContaining("'three' for 'nodes'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scenario.parse("knots 3"))
                .withMessageContaining("knots");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scenario.parse("nodes 3\nnodes 5"))
                .withMessageContaining("twice");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ordered yes                        | line 2: 'yes' for 'ordered' is none of [false, true]
        disks tape                         | line 2: 'tape' for 'disks' is none of [files, memory]
        nodes -3                           | line 2: '-3' for 'nodes' is no whole number from 0
        nodes 1000000                      | a cluster has 1 to 100 nodes, not 1000000
        message-bytes 10                   | a message must have room for at least 4096 bytes
        read-quorum 1                      | read quorum 1 and write quorum 2 do not fit
        1000 crash 4                       | line 2: '1000 crash 4': there is no node 4, only 1 to 3
        1000 reconfigure 2 2 1 2 9         | line 2: '1000 reconfigure 2 2 1 2 9': there is no node 9
        1000 reconfigure 1 1 1 2 3         | line 2: read quorum 1 and write quorum 1 do not fit
        1000 set-peers 1 2 2 1 2 9         | line 2: '1000 set-peers 1 2 2 1 2 9': there is no node 9
        1000 set-peers 1 1 1 1 2 3         | line 2: read quorum 1 and write quorum 1 do not fit
        1000 set-timeouts 1 500 600        | line 2: a lease of PT0.6S outlasts the election timeout
        1000 set-timeouts 1 0 0            | line 2: the tick interval must be positive
        1000 set-message-size 1 10         | line 2: a message must have room for at least 4096 bytes
        1000 set-message-size 1 4294971392 | line 2: 4294971392 is greater than 2147483647
        1000 cut 2 2                       | line 2: '1000 cut 2 2': a node has no link to itself
        1000 bad-link 1 2 2000 0           | line 2: '1000 bad-link 1 2 2000 0': 2000 is not from 0 to 1000
        1000 slow-disk 1 -5                | line 2: '1000 slow-disk 1 -5': -5 is negative
        1000 drift 1 -1000000              | line 2: '1000 drift 1 -1000000': -1000000 is not within 1000000
        9000000000000000000 heal           | line 2: '9000000000000000000 heal': 9000000000000000000 ms is too late
        """)
    void whatCannotRunIsRefusedWithItsLine(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scenario.parse("seed 1\n" + line))
                .withMessageStartingWith(message);
    }

    @Test
    void aByteOrderMarkIsNoPartOfTheText() {
        assertThat(ScenarioText.read("\uFEFFnodes 5".getBytes(UTF_8)).settings().nodes())
                .isEqualTo(5);
    }

    @Test
    void whatIsNoTextInUtf8IsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScenarioText.read("\uFEFFnodes 5".getBytes(UTF_16LE)))
                .withMessageContaining("UTF-8");
    }

    @Test
    void whatFailsIsMadeShort() {
        Scenario failing = Scenario.random(5);
        // Stands for a defect that needs a put at node 1, whatever else happens.
        Scenario shrunk = Shrinker.shrink(
                new Scenario(failing.settings(), withPut(failing.plan())), ScenarioTest::putsAtNodeOne, 1000);
        assertThat(shrunk.plan()).hasSize(1);
        assertThat(putsAtNodeOne(shrunk)).isTrue();
        assertThat(shrunk.settings().link())
                .isEqualTo(SimulationSettings.of(0, shrunk.settings().nodes()).link());
    }

    private static List<Action> withPut(List<Action> plan) {
        return Stream.concat(plan.stream(), Stream.of(Action.at(99_999, ActionKind.PUT, 1, 1)))
                .toList();
    }

    private static boolean putsAtNodeOne(Scenario scenario) {
        return scenario.plan().stream().anyMatch(action -> action.kind() == ActionKind.PUT && action.argument(0) == 1);
    }
}
