package io.omnipaxos.internal.support.concurrent;

import java.time.Duration;

/** Detects from late ticks that this process was just frozen. Its lack of contact then does not indicate an outage. Thread-safe. */
public final class ResumeWatch {

    private static final long SHORTEST_FREEZE_NANOS = Duration.ofSeconds(1).toNanos();

    /** The time to reach the cluster again. */
    private static final long RESUME_NANOS = Duration.ofSeconds(2).toNanos();

    private final long longestGapNanos;
    private volatile long frozenAfterNanos = Long.MAX_VALUE;
    private volatile long resumingUntilNanos = Long.MIN_VALUE;

    public ResumeWatch(Duration tickInterval) {
        this.longestGapNanos = tickInterval.toNanos() + SHORTEST_FREEZE_NANOS;
    }

    /** Must not be called concurrently. */
    public void tick(long nowNanos) {
        if (nowNanos > frozenAfterNanos) {
            resumingUntilNanos = nowNanos + RESUME_NANOS;
        }
        frozenAfterNanos = nowNanos + longestGapNanos;
    }

    /** Also holds for a caller that wakes up before the late tick. */
    public boolean isResuming(long nowNanos) {
        return nowNanos > frozenAfterNanos || nowNanos < resumingUntilNanos;
    }
}
