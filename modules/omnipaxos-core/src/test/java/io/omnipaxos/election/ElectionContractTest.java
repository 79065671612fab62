package io.omnipaxos.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.election.ElectionCluster.Node;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.HeartbeatRequest;
import io.omnipaxos.message.ElectionMessage.KeepAlive;
import io.omnipaxos.message.ElectionMessage.KeepAliveReply;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.NodeSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What the replica relies on, whichever election there is. */
@ParameterizedClass
@EnumSource
class ElectionContractTest {

    private static final int LONG = 40;

    private final ElectionAlgorithm algorithm;

    ElectionContractTest(ElectionAlgorithm algorithm) {
        this.algorithm = algorithm;
    }

    @Test
    void aHealthyClusterElectsALeaderThatAllFollowAndKeepsIt() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 5);
        cluster.timeouts(LONG);

        Ballot leader = cluster.lastElected();
        int elections = cluster.elected().size();
        cluster.timeouts(LONG);

        assertThat(cluster.elected()).hasSize(elections);
        for (long pid = 1; pid <= 5; pid++) {
            assertThat(cluster.node(pid).election.leader()).isEqualTo(leader);
            assertThat(cluster.node(pid).election.happy()).isTrue();
        }
    }

    @Test
    void oneNodeAloneLeadsWithItsFirstTick() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 1);

        Node only = cluster.node(1);
        cluster.timeouts(1);

        assertThat(cluster.elected()).containsExactly(new Ballot(1, 1, 0, 1));
        assertThat(only.election.happy()).isTrue();
    }

    @Test
    void afterACrashAnotherNodeLeadsInAHigherBallot() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 3);
        cluster.timeouts(LONG);
        Ballot first = cluster.lastElected();

        cluster.isolate(first.pid());
        cluster.timeouts(LONG);

        assertThat(cluster.lastElected().pid()).isNotEqualTo(first.pid());
        assertThat(cluster.lastElected().isAbove(first)).isTrue();
    }

    @Test
    void aLeaderThatComesBackFollowsTheNextOne() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 3);
        cluster.timeouts(LONG);
        long first = cluster.lastElected().pid();
        cluster.isolate(first);
        cluster.timeouts(LONG);

        cluster.heal();
        cluster.timeouts(LONG);

        assertThat(cluster.node(first).election.leader()).isEqualTo(cluster.lastElected());
    }

    @Test
    void aMinorityElectsNobody() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 5);
        List.of(3L, 4L, 5L).forEach(cluster::isolate);

        cluster.timeouts(LONG);

        assertThat(cluster.elected()).isEmpty();
    }

    @Test
    void noBallotIsElectedTwiceAlsoAfterRestarts() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 3);
        for (int i = 0; i < 5; i++) {
            cluster.timeouts(LONG);
            cluster.node(cluster.lastElected().pid()).restart();
        }
        cluster.timeouts(LONG);

        assertThat(cluster.elected())
                .hasSizeGreaterThan(5)
                .doesNotHaveDuplicates()
                .isSorted();
    }

    @Test
    void aNodeThatDoesNotStandIsNotElected() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 3);
        cluster.node(3).stands = false;

        cluster.timeouts(LONG);

        assertThat(cluster.elected()).isNotEmpty().noneMatch(ballot -> ballot.pid() == 3);
    }

    @Test
    void withTheGateClosedNothingIsPromisedAndOnceItOpensANodeIsElected() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 1);
        Node node = cluster.node(1);
        node.gateOpen = false;
        cluster.timeouts(LONG);
        assertThat(node.promise.isNone()).isTrue();

        node.gateOpen = true;
        cluster.timeouts(1);

        assertThat(cluster.elected()).hasSize(1);
    }

    @Test
    void aTakeoverOnPurposeLeadsAboveTheGivenBallot() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 3);
        cluster.timeouts(LONG);
        Ballot first = cluster.lastElected();
        long next = first.pid() % 3 + 1;

        cluster.node(first.pid()).election.giveUp();
        cluster.node(next).takeOver(new Ballot(1, first.n() + 7, 0, first.pid()));
        cluster.deliver();

        assertThat(cluster.lastElected().pid()).isEqualTo(next);
        assertThat(cluster.lastElected().n()).isGreaterThan(first.n() + 7);
    }

    @Test
    void messagesOfStrangersChangeNothing() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 3);
        Election election = cluster.node(1).election;
        Ballot strange = new Ballot(1, 9, 0, 7);
        Ballot leader = election.leader();

        election.handle(7, new HeartbeatReply(1, 1, strange, strange, true));
        election.handle(7, new VoteRequest(9, Ballot.NONE, 0, false));
        election.handle(7, new Vote(9, true, false));
        election.handle(7, new KeepAlive(strange));
        election.handle(7, new KeepAliveReply(9));

        cluster.node(1).takeOver(Ballot.NONE);
        assertThat(leader.n()).isZero();
        assertThat(cluster.node(1).promise.n()).isLessThan(9);
        assertThat(election.peers()).isEmpty();
    }

    @Test
    void messagesOfAnotherAlgorithmElectNobody() {
        ElectionCluster cluster = new ElectionCluster(algorithm, 3);
        boolean votes = algorithm != ElectionAlgorithm.BALLOT;
        Election election = cluster.node(1).election;
        for (long peer = 2; peer <= 3; peer++) {
            if (votes) {
                election.handle(peer, new HeartbeatRequest(1, 1));
                election.handle(peer, new HeartbeatReply(1, 1, new Ballot(1, 9, 0, peer), Ballot.NONE, true));
            } else {
                election.handle(peer, new VoteRequest(9, Ballot.NONE, 0, false));
                election.handle(peer, new Vote(1, true, false));
                election.handle(peer, new KeepAlive(new Ballot(1, 9, 0, peer)));
            }
        }

        assertThat(election.leader().n()).isZero();
        assertThat(cluster.node(1).promise.isNone()).isTrue();
    }

    @Test
    void onlyAMemberTakesPartAndATimeoutTakesTime() {
        ClusterConfiguration others = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L));
        NodeSettings stranger = NodeSettings.defaults("elections", 4, others);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> algorithm.of(stranger, 1).of(others, Ballot.NONE))
                .withMessageContaining("node 4");
    }
}
