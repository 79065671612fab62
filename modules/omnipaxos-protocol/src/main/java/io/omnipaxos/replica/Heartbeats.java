package io.omnipaxos.replica;

import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Decides when a leader asks its followers for grants, and what its heartbeats say. */
final class Heartbeats {

    /** Heartbeats in a lease where ticks come late, as each waits for a busy disk: then any input sends one. */
    private static final int LATE_HEARTBEATS = 4;

    private final Parts parts;
    private final BooleanSupplier able;

    /** When the last round of heartbeats to all followers began. */
    private long intervalBeganNanos;

    /** What the election thought of this leader when it sent the last heartbeat. */
    private boolean saidHappy;

    /** When that changed last between two heartbeats. */
    private long changedAtTick = -1;

    /** @param able whether this node gets anything decided */
    Heartbeats(Parts parts, BooleanSupplier able) {
        this.parts = parts;
        this.able = able;
    }

    /**
     * Every second follower is asked half an interval after the others, so that no quorum can do without one that has heard
     * of this leader just now: the lease reaches further, and longer pauses cost nothing.
     */
    void tick(LeadershipState current) {
        int interval = parts.settings().heartbeatTicks();
        int phase = (int) (parts.ticks() % interval);
        boolean followed = true;
        if (phase == 0) {
            intervalBeganNanos = parts.nowNanos();
            followed = current.contact().ask(current.held().round() + 1, parts.nowNanos());
        }
        List<Long> peers = parts.peers();
        List<Long> asked = IntStream.range(0, peers.size())
                .filter(index -> index % 2 * (interval / 2) == phase)
                .mapToObj(peers::get)
                .toList();
        if (phase == 0 || !asked.isEmpty()) {
            sendHeartbeat(current, followed ? asked : peers, followed);
        }
    }

    /** Returns whether a heartbeat must not wait for its tick. Called once after each input. */
    boolean isUrgent(LeadershipState current) {
        boolean late = parts.nowNanos() - intervalBeganNanos
                >= parts.settings().lease().durationNanos() / LATE_HEARTBEATS;
        // Once a tick, so that an election of changing mind makes no storm of messages.
        boolean changed = !current.isClosing() && canLead(current) != saidHappy && parts.ticks() != changedAtTick;
        changedAtTick = changed ? parts.ticks() : changedAtTick;
        boolean extending = extensionNanos(current) > current.extension().requestedNanos();
        return changed || extending || (late && current.leadsAt(parts.now()));
    }

    void askEverybody(LeadershipState current) {
        intervalBeganNanos = parts.nowNanos();
        sendHeartbeat(current, parts.peers(), true);
    }

    void ask(LeadershipState current, long pid) {
        sendHeartbeat(current, List.of(pid), true);
    }

    /** @param followed false if it just turned out that no write quorum renews its grants */
    private void sendHeartbeat(LeadershipState current, List<Long> receivers, boolean followed) {
        saidHappy = canLead(current);
        boolean happy = saidHappy && followed;
        long round = current.held().beginRound(parts.now(), happy);
        long leaseNanos = current.extension().beginRound(round, parts.now(), happy, extensionNanos(current));
        if (happy) {
            parts.gate().grant(current.ballot(), parts.nowNanos() + leaseNanos);
        }
        LeaderHeartbeat heartbeat = new LeaderHeartbeat(
                current.ballot(),
                round,
                happy,
                leaseNanos,
                parts.log().acceptedIndex(),
                parts.log().decidedIndex(),
                current.leadsAt(parts.now()) ? current.fencingToken() : 0,
                current.isEnding() && (current.isGranted() || current.isClosing()));
        receivers.forEach(pid -> parts.send(pid, heartbeat));
    }

    /** A leader that has already lost its quorum would only delay its successor by asking for more time than before. */
    private long extensionNanos(LeadershipState current) {
        long needed = parts.leaseWorkload().neededLeaseNanos();
        long requested = current.extension().requestedNanos();
        return needed <= requested || (current.isGranted() && current.contact().isThere()) ? needed : requested;
    }

    private boolean canLead(LeadershipState current) {
        return parts.election().happy() && able.getAsBoolean() && !current.isClosing();
    }
}
