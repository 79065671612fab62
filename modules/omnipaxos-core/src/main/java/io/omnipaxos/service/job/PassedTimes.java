package io.omnipaxos.service.job;

/**
 * Consecutive times of one schedule for which no run started.
 *
 * @param first the earliest of them
 * @param last the latest of them
 * @param schedule the key of the schedule
 */
public record PassedTimes(long first, long last, long count, Reason reason, String schedule) {

    /** Why no run started. The order is part of the format. */
    public enum Reason {
        /** No leader could start the job within the grace period. */
        NO_LEADER(true),
        /** There was a leader, but its code lacked the job. */
        NOT_DECLARED(true),
        /** An earlier run of the schedule was still in progress. */
        PREVIOUS_RUN(false),
        /** The scheduler had no free thread. */
        SCHEDULER_BUSY(false),
        /** An operator had paused the job. */
        PAUSED(false),
        /** The schedule was switched off. */
        DISABLED(false);

        private final boolean missed;

        Reason(boolean missed) {
            this.missed = missed;
        }

        /** Whether such a time counts as missed. Otherwise, it counts as skipped. */
        public boolean isMissed() {
            return missed;
        }

        /** Whether such a time was skipped although nobody has chosen that. */
        public boolean isBehindWork() {
            return this == PREVIOUS_RUN || this == SCHEDULER_BUSY;
        }
    }

    /** Creates times for a {@code JobCommand.Advance}, which supplies the schedule. */
    public PassedTimes(long first, long last, long count, Reason reason) {
        this(first, last, count, reason, "");
    }

    /** Whether a time lies between the first and the last one. It need not be a time of the schedule. */
    public boolean spans(long time) {
        return first <= time && time <= last;
    }

    /**
     * For the library only.
     *
     * @hidden
     */
    public PassedTimes of(String key) {
        return new PassedTimes(first, last, count, reason, key);
    }
}
