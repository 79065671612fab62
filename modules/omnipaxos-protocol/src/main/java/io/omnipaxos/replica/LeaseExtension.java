package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.timing.Timings;
import io.omnipaxos.lease.HeldLease;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import org.jspecify.annotations.Nullable;

/**
 * The longer grants that the leader of one ballot asks for while long work depends on its token, or its process pauses. They are a second lease with
 * its own write quorum, towards which only the responses to extended heartbeats count.
 *
 * <p>A sole member revokes its leadership before any other node can become a member. If its storage cannot pass to another process
 * either, it has no successor, so its lease is unlimited for as long as it grants it to itself.
 */
final class LeaseExtension {

    private final long ordinaryNanos;
    private final long extendedNanos;
    private final boolean hasNoSuccessor;
    private final HeldLease held;
    private boolean unlimited;

    // The latest unbroken series of extended rounds.
    private long firstRound;
    private long lastRound = -1;

    LeaseExtension(Ballot ballot, Parts parts) {
        LeaseTerms ordinary = parts.settings().lease();
        this.ordinaryNanos = ordinary.durationNanos();
        this.extendedNanos = Math.max(ordinaryNanos, parts.leaseWorkload().extendedLeaseNanos());
        this.hasNoSuccessor = parts.peers().isEmpty() && parts.leaseWorkload().allowsUnlimitedLease();
        this.held = new HeldLease(
                ballot,
                parts.pid(),
                parts.configuration().quorums().write(),
                new LeaseTerms(extendedNanos, ordinary.maxClockDrift()));
    }

    /** Whether the last heartbeat was extended. */
    boolean isRequested() {
        return lastRound == held.round();
    }

    /** Called for each round of the ordinary lease. Returns the duration that its heartbeats ask for. */
    long beginRound(ClockReading now, boolean granted, boolean extended) {
        unlimited = granted && hasNoSuccessor;
        boolean continues = isRequested();
        long round = held.beginRound(now, granted && extended);
        if (!extended) {
            return ordinaryNanos;
        }
        firstRound = continues ? firstRound : round;
        lastRound = round;
        return extendedNanos;
    }

    void answered(long from, HeartbeatAnswer answer) {
        if (answer.round() >= firstRound && answer.round() <= lastRound) {
            held.answered(from, answer.round(), answer.granted());
        }
    }

    /** Returns the extended lease, unless a write quorum has renewed the ordinary one since. */
    @Nullable
    Lease extend(@Nullable Lease ordinary) {
        if (ordinary == null) {
            return null;
        }
        Lease extended = held.lease(ordinary.fencingToken());
        Lease lease = extended != null
                        && extended.sentAt().nanos() >= ordinary.sentAt().nanos()
                ? extended
                : ordinary;
        return unlimited
                ? new Lease(
                        lease.ballot(), lease.fencingToken(), lease.sentAt(), Timings.unlimited(lease.durationNanos()))
                : lease;
    }
}
