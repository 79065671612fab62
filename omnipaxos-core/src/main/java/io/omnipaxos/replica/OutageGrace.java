package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import java.util.Map;
import java.util.TreeMap;

/**
 * Delays a follower's candidacy after an outage in which its leader's lease was extended. Links seldom return at the same moment, so
 * the leader gets one more such lease to reconnect, as the holder of a name gets the rest of its session. Only Ballot Leader Election
 * lets a follower observe a quorum.
 */
final class OutageGrace {

    /** In election timeouts. Each peer replies once per timeout. */
    private static final int SILENCE = 2;

    private final Parts parts;
    private final Map<Long, Long> repliedAtTick = new TreeMap<>();
    private Ballot leader = Ballot.NONE;
    private long graceNanos;
    private long untilNanos = Long.MIN_VALUE;

    OutageGrace(Parts parts) {
        this.parts = parts;
    }

    /** A heartbeat of the promised ballot has arrived. */
    void heartbeat(LeaderHeartbeat heartbeat) {
        if (heartbeat.happy()) {
            leader = heartbeat.ballot();
            graceNanos = parts.isExtended(heartbeat) ? heartbeat.leaseNanos() : 0;
            untilNanos = Long.MIN_VALUE;
        }
    }

    /** A peer has replied to the election. */
    void replied(long from) {
        boolean cutOff = graceNanos > 0 && !hearsQuorum();
        repliedAtTick.put(from, parts.ticks());
        if (cutOff && hearsQuorum()) {
            untilNanos = parts.nowNanos() + graceNanos;
            // Only once, so that flapping links cannot prevent an election.
            graceNanos = 0;
        }
    }

    boolean isRunning() {
        return parts.nowNanos() < untilNanos
                && leader.equals(parts.paxos().promised())
                && !parts.gate().isReleased(leader);
    }

    private boolean hearsQuorum() {
        long since = parts.ticks() - (long) SILENCE * parts.settings().electionTicks();
        long others =
                repliedAtTick.values().stream().filter(tick -> tick >= since).count();
        return others + 1 >= parts.configuration().quorums().read();
    }
}
