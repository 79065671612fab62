package io.omnipaxos.internal.log.database;

import java.util.function.LongSupplier;

/**
 * Decides when a replica tries to append its next row. Only one row fits each position, so the cluster is fastest if rows are
 * full and few replicas compete at once. Safety does not depend on it.
 */
final class WritePacing {

    /** A writer that has lost this many positions in a row, over the length of several pauses, asks the others to pause. */
    private static final int STARVING_AFTER = 5;

    private static final int STARVING_AFTER_PAUSES = 4;

    /** Giving way restarts that count, so a writer also asks once it has had no success for the length of this many pauses. */
    private static final int OVERDUE_AFTER_PAUSES = 20;

    private static final int MAX_BACK_OFF_STEPS = 128;
    private static final int MAX_BACK_OFF_PAUSES = 2;

    private final long pauseNanos;
    private final LongSupplier random;

    private int losses;
    private long firstLossNanos;
    private long overdueAtNanos = Long.MAX_VALUE;
    private int lossesWhileStarving;

    /** The longest back-off, in durations of a step. */
    private int backOffSteps = 1;

    private long notBeforeNanos = Long.MIN_VALUE;
    private int expectedCommands;
    private long gatherUntilNanos = Long.MIN_VALUE;

    /** @param pauseNanos the length of a requested pause, from which the limits of the other delays derive */
    WritePacing(long pauseNanos, LongSupplier random) {
        this.pauseNanos = pauseNanos;
        this.random = random;
    }

    /** Returns for how long a row with this number of commands should still wait, or 0. */
    long delay(long nowNanos, int commands) {
        long until = commands < expectedCommands ? Math.max(notBeforeNanos, gatherUntilNanos) : notBeforeNanos;
        return Math.max(until, nowNanos) - nowNanos;
    }

    boolean isStarving() {
        return lossesWhileStarving > 0;
    }

    /** Returns whether the last loss calls for a new request to pause. */
    boolean needsPause() {
        return lossesWhileStarving % STARVING_AFTER == 1;
    }

    /**
     * Records an appended row. Callers whose commands it completes often send another at once, so the next row waits for them,
     * for up to half a step.
     *
     * @param commands those in the row, and those that have arrived since
     */
    void won(long nowNanos, long stepNanos, int commands) {
        reset();
        backOffSteps = Math.max(1, backOffSteps * 3 / 4);
        expectedCommands = commands;
        gatherUntilNanos = nowNanos + Math.min(pauseNanos, stepNanos / 2);
    }

    /**
     * Records that another row took the position. A single loss may only mean that the last poll was old, so a writer backs off
     * after every second one.
     *
     * @return whether it backs off
     */
    boolean lost(long nowNanos, long stepNanos) {
        if (losses++ == 0) {
            firstLossNanos = nowNanos;
        }
        overdueAtNanos = Math.min(overdueAtNanos, nowNanos + OVERDUE_AFTER_PAUSES * pauseNanos);
        if (nowNanos >= overdueAtNanos
                || (losses >= STARVING_AFTER && nowNanos - firstLossNanos >= STARVING_AFTER_PAUSES * pauseNanos)) {
            lossesWhileStarving++;
            return false;
        }
        if (losses % 2 == 1) {
            return false;
        }
        long limit = Math.min(MAX_BACK_OFF_PAUSES * pauseNanos, stepNanos * (backOffSteps - 1));
        backOffSteps = Math.min(MAX_BACK_OFF_STEPS, backOffSteps * 2);
        notBeforeNanos = nowNanos + (limit == 0 ? 0 : random.getAsLong() % limit);
        return limit > 0;
    }

    /** Gives way to a starving writer, unless this one is starving too. */
    void pause(long nowNanos) {
        if (!isStarving()) {
            losses = 0;
            notBeforeNanos = nowNanos + pauseNanos;
        }
    }

    /** Forgets the losses, because nothing remains to be appended. */
    void reset() {
        losses = 0;
        overdueAtNanos = Long.MAX_VALUE;
        lossesWhileStarving = 0;
    }
}
