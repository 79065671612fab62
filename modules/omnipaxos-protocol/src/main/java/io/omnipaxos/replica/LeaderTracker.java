package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Failover;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Which node leads, as far as this one has heard. For information and routing only; nothing safe rests on it. */
final class LeaderTracker {

    private final Parts parts;
    private @Nullable Ballot leader;
    private long fencingToken;
    private ClockReading heardAt;

    /** Until when the known leader may stay, because of an extended lease. Commands wait for it that long. */
    private long extendedUntilNanos = Long.MIN_VALUE;

    /** When the last leader was lost, and how long after the last sign of it; null while there is one, and before the first. */
    private @Nullable Loss loss;

    private long promisedAtNanos;

    private record Loss(long atNanos, Duration noticed) {}

    LeaderTracker(Parts parts) {
        this.parts = parts;
        this.heardAt = parts.now();
    }

    @Nullable
    Ballot leader() {
        return leader;
    }

    /** The known leader's token, 0 if there is none. */
    long fencingToken() {
        return leader == null ? 0 : fencingToken;
    }

    /** A leader that this node is in step with. It counts once leadership was granted to it. */
    void heard(LeaderHeartbeat heartbeat) {
        if (heartbeat.fencingToken() > 0) {
            heardAt = parts.now();
            fencingToken = heartbeat.fencingToken();
            Ballot ballot = heartbeat.ballot();
            become(ballot, () -> "node " + ballot.pid() + " leads with token " + heartbeat.fencingToken());
            if (heartbeat.happy()) {
                extendedUntilNanos = Math.max(
                        extendedUntilNanos,
                        parts.nowNanos() + parts.leaseWorkload().graceNanos(heartbeat.leaseNanos()));
            }
        }
    }

    /** A node that takes part says who leads. The token is not known here. */
    void toldOf(Ballot ballot) {
        heardAt = parts.now();
        fencingToken = 0;
        become(ballot, () -> "node " + ballot.pid() + " leads, as reported to this node");
    }

    /** This node leads itself. */
    void leadsItself(Ballot ballot, long token) {
        heardAt = parts.now();
        fencingToken = token;
        become(ballot, () -> "this node leads with token " + token);
    }

    /** This node's own leadership is over. */
    void leadsItselfNoMore() {
        if (leader != null && leader.pid() == parts.pid()) {
            become(null, () -> "this node leads no more");
        }
    }

    /** The known leader is one no more. */
    void lost(Ballot ballot, String reason) {
        if (ballot.equals(leader)) {
            become(null, () -> reason);
        }
    }

    /** This node follows nobody any more. */
    void over(String reason) {
        become(null, () -> reason);
    }

    void settle() {
        Ballot known = leader;
        if (known == null) {
            return;
        }
        long lease = lostAtNanos() - heardAt.nanos();
        if (parts.paxos().promised().isAbove(known)) {
            become(null, () -> "node " + parts.paxos().promised().pid() + " is a candidate with a higher ballot");
        } else if (parts.nowNanos() >= lostAtNanos()) {
            String who = known.pid() == parts.pid() ? "this node's lease ended" : "no heartbeat of node " + known.pid();
            become(null, () -> who + " within " + lease / 1_000_000 + " ms");
        }
    }

    /** When the known leader is one no more unless it is heard of; {@link Long#MAX_VALUE} if none is known. */
    long lostAtNanos() {
        return leader == null
                ? Long.MAX_VALUE
                : Math.max(
                        extendedUntilNanos,
                        heardAt.nanos() + parts.settings().lease().durationNanos());
    }

    /** This node promised a ballot to whoever may lead next. */
    void promised() {
        promisedAtNanos = parts.nowNanos();
    }

    /** @param reason asked only for a change, as this is called with each input */
    private void become(@Nullable Ballot newLeader, Supplier<String> reason) {
        boolean changed = newLeader == null ? leader != null : !newLeader.equals(leader);
        leader = newLeader;
        if (!changed) {
            return;
        }
        extendedUntilNanos = Long.MIN_VALUE;
        Failover failover = newLeader == null ? null : takeFailover();
        if (newLeader == null) {
            loss = new Loss(parts.nowNanos(), Duration.ofNanos(parts.nowNanos() - heardAt.nanos()));
        }
        String words = failover == null ? reason.get() : reason.get() + " (" + failover + ")";
        parts.effects().notice(new Notice.LeaderChanged(newLeader, words, failover));
    }

    private @Nullable Failover takeFailover() {
        Loss lost = loss;
        loss = null;
        if (lost == null) {
            return null;
        }
        long elected = Math.max(lost.atNanos(), promisedAtNanos);
        return new Failover(
                lost.noticed(),
                Duration.ofNanos(elected - lost.atNanos()),
                Duration.ofNanos(parts.nowNanos() - elected));
    }
}
