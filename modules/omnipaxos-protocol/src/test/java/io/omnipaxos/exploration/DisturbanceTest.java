package io.omnipaxos.exploration;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.replica.ReplicaStatus;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A disturbance that had no effect would leave every search green. */
class DisturbanceTest {

    @Test
    void aRestartDuringAStallLosesTheUnsyncedEntries() {
        Cluster cluster = after("3/2/2: +0 stall 1; +2 wait");
        long accepted = status(cluster, 1).acceptedIndex();

        cluster.restart(cluster.node(1));

        assertThat(status(cluster, 1).acceptedIndex()).isLessThan(accepted);
    }

    @ParameterizedTest
    @CsvSource({"add, '[1, 2, 3, 4]'", "remove 2, '[1, 3]'", "replace 2, '[1, 3, 4]'", "wipe 1, '[1, 2, 3]'"})
    void aMembershipChangeIsDecided(String disturbance, String members) {
        Cluster cluster = after("3/2/2: +0 " + disturbance + "; +25 wait");

        assertThat(cluster.log().configuration().id()).isEqualTo(2);
        assertThat(cluster.log().configuration().nodes()).hasToString(members);
    }

    @ParameterizedTest
    @CsvSource({
        "crash 2, 3",
        "pause 2, 3",
        "suspend 2, 3",
        "cut 1-2 2-3, 3",
        "hold 2>1; +0 drop 2>3, 3",
        "withdraw 3; +0 crash 2, 1",
        "handover 1, 1"
    })
    void theLeadershipMoves(String disturbances, long successor) {
        Cluster cluster = after("3/2/2: +0 " + disturbances + "; +25 wait");

        assertThat(cluster.leader()).isSameAs(cluster.node(successor));
    }

    @Test
    void aCampaignTakesABallotOnceTheGrantsOfItsNodeHaveEnded() {
        Disturbance campaign = new Disturbance(Kind.CAMPAIGN, List.of(1L));

        assertThat(campaign.applyTo(after("3/2/2: +0 cut 1-2; +4 wait"))).isFalse();
        assertThat(campaign.applyTo(after("3/2/2: +0 cut 1-2; +5 wait"))).isTrue();
    }

    @Test
    void anExtendedLeaseOutlastsAnOrdinaryOne() {
        assertThat(after("3/2/2: +0 extend; +1 pause 2; +6 wait").leader()).isNotNull();
        assertThat(after("3/2/2: +1 pause 2; +5 wait").leader()).isNull();
    }

    @Test
    void theLeaseAfterAPauseLiesBetweenTheOthers() {
        assertThat(after("3/2/2 pausing: +1 pause 2; +5 wait").leader()).isNotNull();
        assertThat(after("3/2/2 pausing: +1 pause 2; +6 wait").leader()).isNull();
    }

    @Test
    void driftReachesBothEndsOfItsBound() {
        Cluster cluster = after("3/2/2: +0 drift 2");
        long slow = cluster.node(2).now().nanos();
        long fast = cluster.node(1).now().nanos();

        cluster.advanceToNextTick();

        assertThat(cluster.node(2).now().nanos() - slow).isEqualTo(90_000_000);
        assertThat(cluster.node(1).now().nanos() - fast).isEqualTo(110_000_000);
    }

    @Test
    void aDelayedLeaderReachesItsFollowersTwoTicksLater() {
        Cluster cluster = after("3/2/2: +0 delay 2; +4 wait");

        assertThat(status(cluster, 1).acceptedIndex())
                .isEqualTo(status(cluster, 2).acceptedIndex() - 1);
    }

    @Test
    void aSecondDiskIsNotLostBeforeTheFirstIsReadmitted() {
        Disturbance second = new Disturbance(Kind.WIPE, List.of(3L));

        assertThat(second.applyTo(after("3/2/2: +0 wipe 1"))).isFalse();
        assertThat(second.applyTo(after("3/2/2: +0 wipe 1; +25 wait"))).isTrue();
    }

    private static Cluster after(String text) {
        Schedule schedule = ScheduleParser.parse(text);
        Cluster cluster = new Cluster(schedule.setup());
        schedule.playOn(cluster);
        return cluster;
    }

    private static ReplicaStatus status(Cluster cluster, long pid) {
        return Objects.requireNonNull(cluster.node(pid).host()).status();
    }
}
