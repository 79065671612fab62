package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.protocol.lease.HeldLease;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The longer grants that the leader of one ballot asks for while long work depends on its token, or its process pauses. Each duration is a
 * lease with its own write quorum, towards which only the responses to heartbeats of at least that duration count.
 *
 * <p>A sole member revokes its leadership before any other node can become a member. If its storage cannot pass to another process
 * either, it has no successor, so its lease is unlimited for as long as it grants it to itself.
 */
final class LeaseExtension {

    private final Ballot ballot;
    private final long pid;
    private final int writeQuorum;
    private final LeaseTerms terms;
    private final boolean hasNoSuccessor;
    private final Map<Long, Grants> byDuration = new TreeMap<>();
    private long requestedNanos;
    private boolean unlimited;

    LeaseExtension(Ballot ballot, Parts parts) {
        this.ballot = ballot;
        this.pid = parts.pid();
        this.writeQuorum = parts.configuration().quorums().write();
        this.terms = parts.settings().lease();
        this.hasNoSuccessor = parts.peers().isEmpty() && parts.leaseWorkload().allowsUnlimitedLease();
    }

    /** Returns the duration of the last heartbeat, or 0 if it was not extended. */
    long requestedNanos() {
        return requestedNanos;
    }

    /**
     * Called for each round of the ordinary lease. Returns the duration that its heartbeats ask for.
     *
     * @param extendedNanos 0 for an ordinary round
     */
    long beginRound(long round, ClockReading now, boolean granted, long extendedNanos) {
        unlimited = granted && hasNoSuccessor;
        requestedNanos = extendedNanos;
        if (extendedNanos > terms.durationNanos() && !byDuration.containsKey(extendedNanos)) {
            LeaseTerms extended = new LeaseTerms(extendedNanos, terms.maxClockDrift());
            byDuration.put(extendedNanos, new Grants(new HeldLease(ballot, pid, writeQuorum, extended), round - 1));
        }
        byDuration.forEach((nanos, grants) -> grants.beginRound(now, granted, extendedNanos >= nanos));
        return Math.max(terms.durationNanos(), extendedNanos);
    }

    void answered(long from, HeartbeatAnswer answer) {
        byDuration.values().forEach(grants -> grants.answered(from, answer));
    }

    /** Returns the longest of the leases that a write quorum has renewed last. */
    @Nullable
    Lease extend(@Nullable Lease ordinary) {
        if (ordinary == null) {
            return null;
        }
        Lease lease = ordinary;
        for (Grants grants : byDuration.values()) {
            Lease longer = grants.held.lease(ordinary.fencingToken());
            if (longer != null && longer.sentAt().nanos() >= lease.sentAt().nanos()) {
                lease = longer;
            }
        }
        return unlimited
                ? new Lease(
                        lease.ballot(), lease.fencingToken(), lease.sentAt(), Timings.unlimited(lease.durationNanos()))
                : lease;
    }

    /** The grants of one duration. Its rounds are numbered from the first request for that duration. */
    private static final class Grants {

        private final HeldLease held;
        private final long earlierRounds;

        // The latest unbroken series of rounds that count.
        private long firstRound;
        private long lastRound = -1;

        Grants(HeldLease held, long earlierRounds) {
            this.held = held;
            this.earlierRounds = earlierRounds;
        }

        void beginRound(ClockReading now, boolean granted, boolean counts) {
            long round = held.beginRound(now, granted && counts);
            if (counts) {
                firstRound = lastRound == round - 1 ? firstRound : round;
                lastRound = round;
            }
        }

        void answered(long from, HeartbeatAnswer answer) {
            long round = answer.round() - earlierRounds;
            if (round >= firstRound && round <= lastRound) {
                held.answered(from, round, answer.granted());
            }
        }
    }
}
