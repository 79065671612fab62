package io.omnipaxos.replica;

import static io.omnipaxos.replica.ReplicaFixture.configuration;
import static io.omnipaxos.replica.ReplicaFixture.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage.Handshake;
import io.omnipaxos.message.LearningMessage.IntroductionAnswer;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An empty node 2 joins a cluster that node 1 has created. */
class JoinRulesTest {

    @ParameterizedTest
    @CsvSource({"0", "1000"})
    void confirmationsFromBeforeTheJoinGiveNoVote(long baseIndex) {
        ReplicaFixture node =
                ReplicaFixture.fresh(2, configuration(Quorums.majority(3))).start();
        node.receive(3, new IntroductionAnswer(identity(2), identity(2)));

        join(node, baseIndex);

        assertThat(node.durable().membership().eligible()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2,2,2,1", "3,2,2,2", "4,3,3,2", "5,3,3,3", "5,4,2,3", "7,4,4,4"})
    void votesOnceEnoughOtherMembersKnowItsStorage(int nodes, int read, int write, int others) {
        ReplicaFixture node = ReplicaFixture.fresh(2, configuration(new Quorums(nodes, read, write)))
                .start();
        long origin = join(node, 0);
        ClusterConfiguration members = node.status().configuration();

        for (long peer : members.peersOf(2).subList(0, others)) {
            assertThat(node.status().eligible()).isFalse();
            node.receive(new Envelope(
                    ReplicaFixture.CLUSTER,
                    members.id(),
                    peer,
                    2,
                    new IntroductionAnswer(identity(2), identity(2)),
                    origin));
        }

        assertThat(node.status().eligible()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true,0,true", "false,0,false", "true,1000,false"})
    void keepsItsVoteOnlyFromABootstrapInWhichItCouldTakePart(boolean mayBootstrap, long baseIndex, boolean keeps) {
        ClusterConfiguration members = configuration(Quorums.majority(3));
        JoinRules rules = new JoinRules(
                ReplicaFixture.fresh(2, members).settings(1),
                new BootstrapRules(mayBootstrap, 0, 0, false),
                false,
                identity(2));
        Handshake knowsIt = new Handshake(
                new ClusterIdentity(1, baseIndex, 0, 0),
                members,
                new TreeMap<>(Map.of(2L, identity(2))),
                members.nodes(),
                baseIndex + 1,
                0,
                true,
                false,
                false);

        Membership joined = rules.join(Membership.in(members).asEligible(), false, knowsIt);

        assertThat(joined.eligible()).isEqualTo(keeps);
    }

    private static long join(ReplicaFixture node, long baseIndex) {
        ClusterConfiguration members = node.status().configuration();
        ClusterIdentity cluster =
                new ClusterIdentity(ClusterIdentity.deriveId(identity(1), baseIndex), baseIndex, 0, 0);
        Handshake handshake = new Handshake(
                cluster,
                members,
                new TreeMap<>(Map.of(1L, identity(1))),
                members.nodes(),
                baseIndex + 1,
                0,
                true,
                false,
                false);
        node.receive(new Envelope(ReplicaFixture.CLUSTER, members.id(), 1, 2, handshake, cluster.id()));
        return cluster.id();
    }
}
