package io.omnipaxos.replica;

import org.jspecify.annotations.Nullable;

/** Whether the disk, the state machine and the followers of this node keep up, so that it can lead. Time is counted in ticks. */
final class NodeHealth {

    /**
     * In election timeouts: after one write has taken so long, the leader hands over, while it still has its lease. A series of
     * slow writes may cost the same time.
     */
    static final int HANDOVER_AFTER_STALL = ReplicaSettings.MAX_STALL_TIMEOUTS - 2;

    /** In election timeouts: for how long a node that handed over because of its disk lets other nodes go first. */
    private static final int SLOW_DISK_MEMORY = 120;

    private final Parts parts;
    private final long patienceTicks;
    private final ApplyProgress applying;
    private long preparingSinceTick;
    private long undecidedSinceTick;

    /** The followers' acknowledgements wait until the write in progress has ended, so its time is not held against them. */
    private long answersReadAtTick;

    private long decidedAtLastTick;
    private long slowUntilTick;

    /** @param patienceTicks how long a promise or the state machine may take */
    NodeHealth(Parts parts, long patienceTicks) {
        this.parts = parts;
        this.patienceTicks = patienceTicks;
        this.applying = new ApplyProgress(patienceTicks);
    }

    void promised() {
        preparingSinceTick = parts.ticks();
    }

    void beganToLead() {
        undecidedSinceTick = parts.ticks();
    }

    void applied(long index) {
        applying.applied(index);
    }

    /** @param led the leadership of this node, or null */
    void persisted(@Nullable LeadershipState led) {
        if (parts.log().durableIndex() < parts.log().acceptedIndex()) {
            if (led != null) {
                led.disk().written(parts.log().writingTicks());
            } else if (parts.log().writingTicks() == 0 && !parts.hasJustGoneOn()) {
                // The disk has recovered. Ticks alone do not show that, because a write may have paused them.
                slowUntilTick = 0;
            }
        }
    }

    void tick() {
        if (!parts.paxos().isPreparing()) {
            preparingSinceTick = parts.ticks();
        }
        long decided = parts.log().decidedIndex();
        boolean waiting = parts.paxos().isLeading() && decided < parts.log().acceptedIndex();
        if (!waiting || decided != decidedAtLastTick) {
            undecidedSinceTick = parts.ticks();
        } else if (!parts.election().happy()) {
            // Time without a quorum does not count. The leader gets no grants meanwhile, so it blocks no election.
            undecidedSinceTick++;
        }
        decidedAtLastTick = decided;
        answersReadAtTick = parts.ticks() - parts.log().writingTicks();
        // During a long write, the state machine is given no entries.
        if (parts.log().writingTicks() <= 1) {
            applying.tick(parts.log().applicableIndex());
        }
    }

    /** Returns false while an entry, a write or a promise has been awaited for too long. */
    boolean makesProgress() {
        boolean undecided = answersReadAtTick - undecidedSinceTick > ticksOf(ReplicaSettings.MAX_STALL_TIMEOUTS);
        boolean unpromised = parts.ticks() - preparingSinceTick > patienceTicks;
        return !undecided && !unpromised && !isStalledFor(ReplicaSettings.MAX_STALL_TIMEOUTS);
    }

    /** Whether the disk and the state machine keep up with what is decided, so that leadership can be granted soon. */
    boolean keepsUp() {
        return !applying.isBehind() && !isStalled() && !hasSlowDisk();
    }

    /** Whether the write in progress has taken longer than an election timeout, so that a promise would wait too. */
    boolean isStalled() {
        return isStalledFor(1);
    }

    boolean hasSlowDisk() {
        return parts.ticks() < slowUntilTick;
    }

    /** This node hands over because of its disk. */
    void rememberSlowDisk() {
        slowUntilTick = parts.ticks() + ticksOf(SLOW_DISK_MEMORY);
    }

    /**
     * Returns why a leader's work can get no further, or null. A state machine that only lags is no reason once leadership is
     * granted, because the successor would have the same load.
     */
    @Nullable
    String whyStuck(LeadershipState led) {
        if (isStalledFor(HANDOVER_AFTER_STALL)) {
            return "a write to the storage of this node does not complete";
        }
        return (led.isGranted() ? applying.hangs() : applying.isBehind())
                ? "the state machine of this node hangs or lags behind, with index " + applying.appliedIndex()
                        + " applied"
                : null;
    }

    private boolean isStalledFor(int electionTimeouts) {
        return parts.log().writingTicks() > ticksOf(electionTimeouts);
    }

    private long ticksOf(int electionTimeouts) {
        return (long) electionTimeouts * parts.settings().electionTicks();
    }
}
