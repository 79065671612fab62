package io.omnipaxos.internal.tenure;

import io.omnipaxos.internal.token.AdmittedWork;
import java.util.List;

/**
 * Waits for a moment at which a handover disturbs no work, and lets new work start meanwhile. If runs always overlap, there is no such
 * moment. The wait then ends once all running work has been replaced three times. Not thread-safe.
 */
public final class IdleWait {

    private static final int GENERATIONS = 3;

    private final LocalLeadership leadership;
    private final long beganNanos;
    private List<? extends AdmittedWork> generation = List.of();
    private int generations;

    public IdleWait(LocalLeadership leadership, long nowNanos) {
        this.leadership = leadership;
        this.beganNanos = nowNanos;
    }

    /** Returns whether the handover should begin now. Call it several times a second. */
    public boolean isOver() {
        if (generation.stream().anyMatch(AdmittedWork::isAwaited)) {
            return false;
        }
        generation = leadership.awaitedWork().toList();
        return generation.isEmpty() || ++generations > GENERATIONS;
    }

    public long elapsedNanos(long nowNanos) {
        return nowNanos - beganNanos;
    }
}
