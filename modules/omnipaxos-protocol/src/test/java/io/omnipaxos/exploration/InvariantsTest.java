package io.omnipaxos.exploration;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Each check fails when it should. Only one is active at a time, so that none hides behind another. */
class InvariantsTest {

    private static final Ballot FIRST = new Ballot(1, 1, 1, Setup.PREFERRED);
    private static final Ballot RIVAL = new Ballot(1, 9, 0, 1);
    private static final String UNDISTURBED = "3/2/2:";

    /** The decided log and liveness are always checked. */
    private static final Function<Cluster, Observer> NO_OTHER = cluster -> new Observer() {};

    @Test
    void aClockBeyondTheDriftBoundGivesTwoLeases() {
        Cluster cluster = new Cluster(Setup.of(3, 2, 2), Defect.NONE, own -> List.of(new SingleLease(own)));
        Schedule isolation = ScheduleParser.parse("3/2/2: +0 cut 1-2 2-3");
        isolation.playOn(cluster);
        cluster.node(Setup.PREFERRED).setClockRate(40);

        assertThatThrownBy(() -> Liveness.check(cluster, isolation)).hasMessageStartingWith("Two leases");
    }

    @Test
    void aRepeatedTokenIsFound() {
        Defect alwaysOne = Defects.leases(lease -> new Lease(lease.ballot(), 1, lease.sentAt(), lease.durationNanos()));

        assertFound("Tokens do not rise", RisingTokens::new, alwaysOne, "3/2/2: +0 handover 1");
    }

    @Test
    void aTokenThatIsNoLeadershipEntryIsFound() {
        Defect oneMore = Defects.leases(
                lease -> new Lease(lease.ballot(), lease.fencingToken() + 1, lease.sentAt(), lease.durationNanos()));

        assertFound("Unfounded token", RisingTokens::new, oneMore, UNDISTURBED);
    }

    @Test
    void aLeaseThatIgnoresDriftIsFoundWithoutAnyDrift() {
        assertFound("Unbacked lease", Grants::new, Defects.leasesOf(Setup.TIMEOUT * 9 / 10), UNDISTURBED);
    }

    @Test
    void aPromiseDuringAGrantIsFound() {
        Defect promises = Defects.once(1, Defects.writes(batch -> batch.then(WriteBatch.promise(RIVAL))));

        assertFound("Broken grant", Grants::new, promises, UNDISTURBED);
    }

    @Test
    void aRestartWaitThatIsTooShortIsFound() {
        Defect shortens = Defects.once(1, Defects.writes(batch -> batch.then(WriteBatch.largestGrant(1))));

        assertFound("Volatile grant", Grants::new, shortens, UNDISTURBED);
    }

    @Test
    void aVoteThatDoesNotWaitForTheDiskIsFound() {
        assertFound("Volatile vote", DurableVotes::new, Defects.SENDS_BEFORE_SYNC, UNDISTURBED);
    }

    @Test
    void aDecisionThatIsOnOneDiskIsFound() {
        assertFound("Decision without a quorum", NO_OTHER, Defects.SENDS_BEFORE_SYNC, "3/2/2: +0 cut 2-3; +0 stall 1");
    }

    @Test
    void aNodeThatAppliesAnotherEntryIsFound() {
        assertFound("Two logs", NO_OTHER, Defects.on(Set.of(1L), Defects.STORES_OTHER_COMMANDS), UNDISTURBED);
    }

    @Test
    void aChosenEntryThatIsReplacedIsFound() {
        assertFound(
                "Lost entry",
                ChosenEntries::new,
                Defects.on(Set.of(1L, 3L), Defects.STORES_OTHER_COMMANDS),
                UNDISTURBED);
    }

    @Test
    void aLeaderWithoutPromisesIsFound() {
        Message heartbeat = new LeaseMessage.LeaderHeartbeat(RIVAL, 1, true, Setup.TIMEOUT, 0, 0, 0);

        assertFound("Unprepared leader", LeaderQuorums::new, Defects.once(1, Defects.sends(heartbeat)), UNDISTURBED);
    }

    @Test
    void aDecisionWithoutAcknowledgementsIsFound() {
        Defect decides = Defects.once(Setup.PREFERRED, Defects.sends(new ReplicationMessage.Decide(FIRST, 99)));

        assertFound("Unacknowledged decision", LeaderQuorums::new, decides, UNDISTURBED);
    }

    @Test
    void aReadBeforeADecidedEntryIsFound() {
        Defect readsEarly = Defects.notices(notice -> notice instanceof Notice.ReadIndex read
                ? new Notice.ReadIndex(read.number(), read.index() - 1)
                : notice);

        assertFound("Stale read", cluster -> new FreshReads(), readsEarly, UNDISTURBED);
    }

    @Test
    void aLeaseThatLapsesWithoutAFaultIsFound() {
        assertFound("Unstable leader", StableLeader::new, Defects.leasesOf(Setup.TIMEOUT / 10), UNDISTURBED);
    }

    @Test
    void aFollowerThatGetsNoEntriesIsFound() {
        Defect starves = Defects.loses(
                envelope -> envelope.to() == 1 && envelope.message() instanceof ReplicationMessage.AcceptDecide);

        assertFound("No retransmission", Retransmission::new, starves, UNDISTURBED);
    }

    @Test
    void aClusterThatElectsNoSuccessorIsFound() {
        Defect neverPrepares = Defects.loses(envelope ->
                envelope.from() != Setup.PREFERRED && envelope.message() instanceof ReplicationMessage.Prepare);

        assertFound("No leader", NO_OTHER, neverPrepares, "3/2/2: +0 crash 2");
    }

    @Test
    void aMemberThatStaysBehindIsFound() {
        assertFound("No recovery", NO_OTHER, Defects.loses(envelope -> envelope.to() == 1), UNDISTURBED);
    }

    private static void assertFound(
            String violation, Function<Cluster, Observer> invariant, Defect defect, String text) {
        Schedule schedule = ScheduleParser.parse(text);
        Cluster cluster = new Cluster(schedule.setup(), defect, own -> List.of(invariant.apply(own)));

        assertThatExceptionOfType(Counterexample.class)
                .isThrownBy(() -> schedule.checkOn(cluster))
                .withMessageStartingWith(violation);
    }
}
