package io.omnipaxos.internal.node.apply;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that the state machine does not go on: otherwise nothing would tell why appends and reads of this node wait. */
public final class ApplyWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ApplyWatch.class);

    private final long pid;
    private final Duration patience;
    private long appliedIndex;
    private long movedAtNanos;
    private boolean warned;

    /** @param patience how long the state machine may take for one command, or for a snapshot, without a warning */
    public ApplyWatch(long pid, Duration patience) {
        this.pid = pid;
        this.patience = patience;
    }

    /** Returns whether the state machine had exceeded its time at the last tick. */
    public boolean isStalled() {
        return warned;
    }

    /**
     * Compares with the last time.
     *
     * @param applied up to where the state machine has applied
     * @param wanted up to where it may
     * @return whether it has applied more since
     */
    public boolean tick(long applied, long wanted, long nowNanos) {
        boolean moved = applied != appliedIndex;
        if (moved || applied >= wanted) {
            if (warned) {
                LOG.info("the state machine of node {} has resumed and has applied up to index {}", pid, applied);
            }
            appliedIndex = applied;
            movedAtNanos = nowNanos;
            warned = false;
        } else if (!warned && nowNanos - movedAtNanos >= patience.toNanos()) {
            warned = true;
            LOG.warn(
                    "the state machine of node {} has applied nothing after index {} for {} ms, though index {} is"
                            + " decided: it hangs, or a command is slow. Appends and reads of this node wait, and"
                            + " another node leads if one can",
                    pid,
                    applied,
                    patience.toMillis(),
                    wanted);
        }
        return moved;
    }
}
