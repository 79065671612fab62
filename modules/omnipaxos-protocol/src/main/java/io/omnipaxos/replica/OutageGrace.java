package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import java.util.Map;
import java.util.TreeMap;

/**
 * Delays a follower's candidacy while a leader with an extended lease may still return: beyond the grant, unless its process has ended,
 * and once more after an outage, because links seldom return at the same moment. Only Ballot Leader Election lets a follower observe
 * an outage. {@link Timings} has the duration.
 */
final class OutageGrace {

    private final Parts parts;
    private final Map<Long, Long> repliedAtTick = new TreeMap<>();
    private Ballot leader = Ballot.NONE;
    private long graceNanos;
    private long afterHeartbeatUntilNanos = Long.MIN_VALUE;
    private long afterOutageUntilNanos = Long.MIN_VALUE;

    OutageGrace(Parts parts) {
        this.parts = parts;
    }

    /** A heartbeat of the promised ballot has arrived. */
    void heartbeat(LeaderHeartbeat heartbeat) {
        if (heartbeat.happy()) {
            leader = heartbeat.ballot();
            graceNanos = parts.leaseWorkload().graceNanos(heartbeat.leaseNanos());
            afterHeartbeatUntilNanos = parts.nowNanos() + graceNanos;
            afterOutageUntilNanos = Long.MIN_VALUE;
        }
    }

    /** Nothing listens at a peer's address. */
    void gone(long pid) {
        if (pid == leader.pid()) {
            afterHeartbeatUntilNanos = Long.MIN_VALUE;
        }
    }

    /** A peer has replied to the election. */
    void replied(long from) {
        boolean cutOff = graceNanos > 0 && !hearsQuorum();
        repliedAtTick.put(from, parts.ticks());
        if (cutOff && hearsQuorum()) {
            afterOutageUntilNanos = parts.nowNanos() + graceNanos;
            // Only once, so that flapping links cannot prevent an election.
            graceNanos = 0;
        }
    }

    boolean isRunning() {
        return parts.nowNanos() < Math.max(afterHeartbeatUntilNanos, afterOutageUntilNanos)
                && leader.equals(parts.paxos().promised())
                && !parts.gate().isReleased(leader);
    }

    private boolean hearsQuorum() {
        long since = parts.ticks() - (long) Timings.SILENCE * parts.settings().electionTicks();
        long others =
                repliedAtTick.values().stream().filter(tick -> tick >= since).count();
        return others + 1 >= parts.configuration().quorums().read();
    }
}
