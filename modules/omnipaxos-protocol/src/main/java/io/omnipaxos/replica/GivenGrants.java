package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What this node does as a follower when a leader's heartbeat arrives: grants, and says how far its log is. */
final class GivenGrants {

    /**
     * Of a lease, so much longer than its grant a follower waits for a heartbeat: a leader that paused for almost a lease is
     * back by then.
     */
    private static final int DOUBT = 16;

    private final Parts parts;
    private final BooleanSupplier stands;
    private final RestartWait restartWait;
    private final OutageGrace outageGrace;
    /** Whose heartbeat said last that it can lead, and for how long that counts. */
    private Ballot able = Ballot.NONE;

    private long ableUntilNanos;
    /** The part of that for a leader that only paused. */
    private long doubtNanos;

    /** The last heartbeat, if it came before the log that this node needs to follow its leader; null otherwise. */
    private @Nullable LeaderHeartbeat early;

    /** @param stands whether this node would take over if it were asked to */
    GivenGrants(Parts parts, long largestGrantNanos, BooleanSupplier stands) {
        this.parts = parts;
        this.stands = stands;
        this.outageGrace = new OutageGrace(parts);
        this.restartWait = new RestartWait(
                parts.effects(),
                parts.settings().lease().durationNanos(),
                parts.leaseWorkload().extendedLeaseNanos(),
                largestGrantNanos,
                parts.nowNanos());
    }

    OutageGrace outageGrace() {
        return outageGrace;
    }

    /** How long this node would wait after a restart. */
    long largestNanos() {
        return restartWait.nanos();
    }

    /**
     * Answers a heartbeat.
     *
     * @return whether it is of the leader that this node is in step with
     */
    boolean heartbeat(LeaderHeartbeat heartbeat) {
        if (!parts.paxos().isOfPromisedBallot(heartbeat.ballot())) {
            return false;
        }
        outageGrace.heartbeat(heartbeat);
        able = heartbeat.happy() ? heartbeat.ballot() : Ballot.NONE;
        doubtNanos = heartbeat.leaseNanos() / DOUBT;
        ableUntilNanos = parts.nowNanos() + heartbeat.leaseNanos() + doubtNanos;
        boolean following = parts.paxos().isFollowing();
        early = following ? null : heartbeat;
        parts.paxos().leaderDecided(heartbeat.decidedIndex());
        answer(heartbeat, following);
        return following;
    }

    /** A process that has ended is not back in a moment, as one is that paused. Its grant counts all the same. */
    void gone(long pid) {
        outageGrace.gone(pid);
        if (able.pid() == pid) {
            ableUntilNanos -= doubtNanos;
            doubtNanos = 0;
        }
    }

    private void answer(LeaderHeartbeat heartbeat, boolean following) {
        boolean granted = following && isContentWith(heartbeat) && grant(heartbeat);
        // What came with this heartbeat is not durable yet: the leader would take it for lost, and send it again.
        boolean settled = !parts.log().isWriting()
                && parts.log().durableIndex() == parts.log().acceptedIndex();
        long acceptedIndex = following && settled ? parts.log().durableInRound() : 0;
        parts.send(
                heartbeat.ballot().pid(),
                new HeartbeatAnswer(
                        heartbeat.ballot(), heartbeat.round(), granted, acceptedIndex, stands.getAsBoolean()));
    }

    /** Grants what was asked for too early: a new leader need not ask again, and may act a round trip sooner. */
    void settle() {
        LeaderHeartbeat asked = early;
        if (asked != null && parts.paxos().isFollowing()) {
            early = null;
            if (asked.ballot().equals(parts.paxos().promised())) {
                answer(asked, true);
            }
        }
        restartWait.settle(parts.nowNanos());
    }

    /** Whether the leader that this node follows has said lately that it can lead. */
    boolean isLed() {
        return !able.isNone()
                && able.equals(parts.election().leader())
                && !parts.gate().isReleased(able)
                && parts.nowNanos() < ableUntilNanos;
    }

    /** When {@link #isLed} ends without another heartbeat. */
    long ledUntilNanos() {
        return ableUntilNanos;
    }

    /** An unhappy follower that went on granting would block for ever the one node that could lead. */
    private boolean isContentWith(LeaderHeartbeat heartbeat) {
        return heartbeat.happy()
                && parts.election().happy()
                && parts.election().leader().equals(heartbeat.ballot());
    }

    private boolean grant(LeaderHeartbeat heartbeat) {
        long nanos = heartbeat.leaseNanos();
        boolean granted = parts.gate().grant(heartbeat.ballot(), parts.nowNanos() + nanos);
        if (granted) {
            restartWait.granted(nanos, parts.nowNanos());
        }
        return granted;
    }
}
