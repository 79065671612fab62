package io.omnipaxos.internal.spring.candidacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("component")
class FailbackPolicyTests {

    private final PolicyCluster cluster = new PolicyCluster(0, 0, 10);

    @Test
    void preferredNodeLeadsAfterTheDelayAndLeavesNoRecords() {
        assertThat(cluster.run(10)).isOne();
        assertThat(cluster.run(6)).isEqualTo(3);

        cluster.run(600);

        assertThat(cluster.records).isEmpty();
    }

    @Test
    void clusterWithoutAHigherPriorityWritesNothing() {
        PolicyCluster equal = new PolicyCluster(5, 5, 0);

        assertThat(equal.run(1000)).isOne();
        assertThat(equal.writes).isZero();
    }

    @ParameterizedTest
    @CsvSource({"-5, -1, 3", "10, 5, 2"})
    void highestPriorityLeadsAfterOneMove(int second, int third, long highest) {
        PolicyCluster ranked = new PolicyCluster(-9, second, third);
        ranked.run(1);
        ranked.restart(highest);

        assertThat(ranked.run(100)).isEqualTo(highest);
        assertThat(ranked.moves).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "pause", "unhealthy", "link"})
    void faultWithdrawsTheRequestAndRestartsTheDelay(String fault) {
        cluster.busy = true;
        cluster.run(30);

        switch (fault) {
            case "restart" -> cluster.restart(3);
            case "pause" -> cluster.inactive.add(3L);
            case "unhealthy" -> cluster.unhealthy.add(3L);
            default -> cluster.cut.add(List.of(1L, 3L));
        }
        cluster.run(1);
        cluster.inactive.clear();
        cluster.unhealthy.clear();
        cluster.cut.clear();
        cluster.run(1);
        cluster.busy = false;

        assertThat(cluster.secondsUntilMove()).isBetween(10L, 15L);
    }

    @Test
    void delayDoublesWhileTheNodeFailsAsLeaderAndIsResetByALongTenure() {
        List<Long> delays = new ArrayList<>();

        for (int tenure : new int[] {1, 1, 590, 1, 1, 1, 1, 610, 1}) {
            delays.add(cluster.secondsUntilMove() / 10);
            cluster.run(tenure);
            cluster.restart(3);
            cluster.elect(1);
        }

        assertThat(delays).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 64L, 64L, 1L);
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "2, 3", "3, 1", "1, 3"})
    void linkThatIsCutOneWayPreventsTheMoveWithoutRepeatedWrites(long from, long to) {
        cluster.cut.add(List.of(from, to));

        assertThat(cluster.run(500)).isOne();
        assertThat(cluster.writes).isLessThan(3);

        cluster.cut.clear();
        assertThat(cluster.secondsUntilMove()).isBetween(10L, 16L);
    }

    @Test
    void briefSilenceOfTheThirdNodeDoesNotHideACutLink() {
        cluster.cut.add(List.of(3L, 2L));
        cluster.run(30);

        cluster.up.remove(2L);
        cluster.run(1);
        cluster.up.add(2L);

        assertThat(cluster.run(30)).isOne();
        assertThat(cluster.reasons.get(1L)).contains("not move to node 3", "connection to node 2");
    }

    @Test
    void failbackInProgressIsNotReportedAsFailed() {
        cluster.busy = true;
        cluster.run(15);

        cluster.records.put("attempts.10", List.of(1L));
        cluster.run(1);

        assertThat(cluster.reasons.get(3L)).contains("requests the leadership");
    }

    @Test
    void memberThatIsDownDoesNotPreventTheMove() {
        cluster.up.remove(2L);

        assertThat(cluster.run(16)).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 1"})
    void memberWithoutThePropertyPreventsTheMove(long without, long reporter) {
        cluster.inactive.add(without);

        assertThat(cluster.run(100)).isOne();
        assertThat(cluster.reasons.get(reporter)).contains("omnipaxos.handover.failback-delay");
    }

    @Test
    void requestDoesNotSurviveARollbackOfItsNode() {
        cluster.busy = true;
        cluster.run(30);
        cluster.up.remove(3L);
        cluster.run(1);

        cluster.up.add(3L);
        cluster.inactive.add(3L);
        cluster.busy = false;

        assertThat(cluster.run(100)).isOne();
    }

    @Test
    void choiceSurvivesARestartOfThePreferredNodeAndANewToken() {
        cluster.transfer(2);
        cluster.run(100);

        cluster.restart(3);
        cluster.elect(2);

        assertThat(cluster.run(1000)).isEqualTo(2);
        assertThat(cluster.reasons.get(3L)).contains("node 2 keeps the leadership");
        assertThat(cluster.writes).isZero();
    }

    @Test
    void outgoingLeaderDoesNotRemoveItsOwnChoice() {
        cluster.records.put(FailbackPolicy.CHOICE, List.of(2L, cluster.leader.n()));
        cluster.run(1);

        cluster.elect(2);

        assertThat(cluster.run(100)).isEqualTo(2);
    }

    @Test
    void choiceEndsOnceAnotherNodeHasLed() {
        cluster.transfer(2);
        cluster.elect(1);
        cluster.run(1);

        cluster.elect(2);

        assertThat(cluster.run(16)).isEqualTo(3);
    }

    @Test
    void randomFaultsCauseFewMovesAndOnlyToConnectedNodes() {
        for (int seed = 0; seed < Integer.getInteger("seeds", 50); seed++) {
            checkRandomFaults(seed);
        }
    }

    private static void checkRandomFaults(int seed) {
        Random random = new Random(seed);
        PolicyCluster five = new PolicyCluster(0, 0, 0, 5, 10);
        long[] startedAt = new long[6];
        five.beforeMove = next -> {
            assertThat(five.now - startedAt[(int) next]).as("seed %d", seed).isGreaterThan(10);
            assertThat(five.up)
                    .as("seed %d", seed)
                    .filteredOn(member -> five.reaches(five.leader.pid(), member))
                    .allMatch(member -> five.reaches(next, member) && five.reaches(member, next));
        };

        while (five.now < 1200) {
            long pid = random.nextLong(2, 6);
            switch (random.nextInt(6)) {
                case 0 -> five.up.remove(pid);
                case 1 -> five.cut.add(List.of(pid, (pid + random.nextInt(4)) % 5 + 1));
                case 2, 3 -> five.cut.clear();
                default -> {
                    five.restart(pid);
                    startedAt[(int) pid] = five.now;
                }
            }
            // The leader learns of a fault one step later.
            five.busy = true;
            five.run(1);
            five.busy = false;
            if (five.run(random.nextInt(30)) != 1) {
                five.elect(1);
            }
        }

        // A seventh move to either priority needs 10 + 20 + ... + 640 seconds.
        assertThat(five.moves).as("seed %d", seed).isLessThanOrEqualTo(12);
        five.cut.clear();
        five.restart(5);
        assertThat(five.run(1400)).as("seed %d", seed).isEqualTo(5);
    }
}
