package io.omnipaxos.internal.log.embedded;

import static io.omnipaxos.internal.log.embedded.LeaderlessWatch.Candidacy.ENDED;
import static io.omnipaxos.internal.log.embedded.LeaderlessWatch.Candidacy.NOT_YET;
import static io.omnipaxos.internal.log.embedded.LeaderlessWatch.Candidacy.RESTRICTED;
import static io.omnipaxos.internal.log.embedded.LeaderlessWatch.Candidacy.STANDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.transport.PeerConnection;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

class LeaderlessWatchTest {

    private static final ClusterConfiguration THREE = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L));
    private static final Duration LONG = Duration.ofSeconds(5);
    private static final PeerConnection REACHED = new PeerConnection(true, Duration.ZERO, Duration.ZERO, null);

    private final Set<Long> withoutVote = new HashSet<>();
    private final LeaderlessWatch watch = new LeaderlessWatch(1, LONG, withoutVote::contains);

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void namesTheNodeThatMustConfirmANewStorage(long newNode) {
        withoutVote.add(newNode);

        assertThat(reason(Map.of(3L, REACHED)))
                .contains("there is none from [" + newNode + "]", "Start [2] again with the same storage");
    }

    @Test
    void blamesEmptiedStoragesOnlyIfTheOthersAreNoQuorum() {
        Map<Long, PeerConnection> all = Map.of(2L, REACHED, 3L, REACHED);
        withoutVote.add(2L);
        assertThat(reason(all)).contains("the cause is unknown");

        withoutVote.add(3L);
        assertThat(reason(all)).contains("there is none from [2, 3]", "stop all nodes first");
    }

    private String reason(Map<Long, PeerConnection> connections) {
        assertThat(watch.news(Duration.ZERO, STANDS, THREE, () -> connections)).isNull();
        return watch.news(LONG, STANDS, THREE, () -> connections);
    }

    @Test
    void saysWhoIsMissingOnceForEachReason() {
        assertThat(watch.news(Duration.ZERO, STANDS, THREE, Map::of)).isNull();
        assertThat(watch.news(LONG.minusMillis(1), STANDS, THREE, Map::of)).isNull();
        assertThat(watch.news(LONG, STANDS, THREE, Map::of))
                .isEqualTo(
                        "node 1 has known no leader for 5000 ms: 2 of 3 nodes are needed to elect one, and this node does"
                                + " not reach [2, 3]");
        assertThat(watch.news(LONG.multipliedBy(9), STANDS, THREE, Map::of)).isNull();
    }

    @Test
    void theWaitForTheFirstLeaderBecomesAWarningAfterAMinute() {
        assertThat(reason(Map.of())).contains("does not reach");
        assertThat(watch.level()).isEqualTo(Level.INFO);

        assertThat(watch.news(Duration.ofMinutes(1), STANDS, THREE, Map::of)).contains("does not reach");
        assertThat(watch.level()).isEqualTo(Level.WARN);
    }

    @Test
    void namesThePeerPortIfAPeerTimesOut() {
        var busy = Map.of(2L, new PeerConnection(false, LONG, null, "timed out after 250 ms: http://node-2"));
        assertThat(watch.news(Duration.ZERO, STANDS, THREE, Map::of)).isNull();

        assertThat(watch.news(LONG, STANDS, THREE, () -> busy)).endsWith("set omnipaxos.transport.port");
    }

    @Test
    void givesThemTimeToElectOneOnceEnoughAreThere() {
        assertThat(watch.news(Duration.ZERO, STANDS, THREE, Map::of)).isNull();

        assertThat(watch.news(LONG, STANDS, THREE, () -> Map.of(2L, REACHED))).isNull();
        assertThat(watch.news(LONG.multipliedBy(2), STANDS, THREE, () -> Map.of(2L, REACHED)))
                .contains("the cause is unknown");
    }

    @Test
    void saysItAgainAfterThereWasALeader() {
        assertThat(watch.news(Duration.ZERO, STANDS, THREE, Map::of)).isNull();
        assertThat(watch.news(LONG, STANDS, THREE, Map::of)).isNotNull();
        assertThat(watch.news(null, STANDS, THREE, Map::of)).isNull();

        assertThat(watch.news(Duration.ZERO, STANDS, THREE, Map::of)).isNull();
        assertThat(watch.news(LONG, STANDS, THREE, Map::of)).isNotNull();
    }

    @Test
    void saysThatItsOwnApplicationHasNotStarted() {
        ClusterConfiguration alone = ClusterConfiguration.majority(1, List.of(1L));
        assertThat(watch.news(Duration.ZERO, NOT_YET, alone, Map::of)).isNull();

        assertThat(watch.news(LONG, NOT_YET, alone, Map::of)).contains("its application has not started yet");
    }

    @Test
    void doesNotBlameTheCandidacyOfANodeThatMayNotVote() {
        assertThat(watch.news(Duration.ZERO, RESTRICTED, THREE, () -> Map.of(2L, REACHED)))
                .isNull();

        assertThat(watch.news(LONG, RESTRICTED, THREE, () -> Map.of(2L, REACHED)))
                .contains("may not vote or lead yet")
                .doesNotContain("omnipaxos.participate");
    }

    @Test
    void blamesASlowDiskUntilThereWasALeader() {
        Map<Long, PeerConnection> enough = Map.of(2L, REACHED);
        watch.writeWasSlow();

        assertThat(watch.news(Duration.ZERO, STANDS, THREE, () -> enough)).isNull();
        assertThat(watch.news(LONG, STANDS, THREE, () -> enough))
                .contains("a write to its storage")
                .doesNotContain("omnipaxos.participate");

        assertThat(watch.news(null, STANDS, THREE, () -> enough)).isNull();
        assertThat(watch.news(Duration.ZERO, STANDS, THREE, () -> enough)).isNull();
        assertThat(watch.news(LONG, STANDS, THREE, () -> enough)).contains("the cause is unknown");
    }

    @Test
    void saysNothingWhileTheNodeEnds() {
        assertThat(watch.news(Duration.ZERO, ENDED, THREE, Map::of)).isNull();
        assertThat(watch.news(LONG, ENDED, THREE, Map::of)).isNull();
    }
}
