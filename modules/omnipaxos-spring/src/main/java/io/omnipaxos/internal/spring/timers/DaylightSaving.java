package io.omnipaxos.internal.spring.timers;

import io.omnipaxos.service.job.JobRecord;

/** How a cron expression treats the local times that a change of the clocks leaves out or repeats. */
public enum DaylightSaving {

    /** Spring's rule: a time that does not exist is left out, and a repeated one runs twice. */
    SPRING,

    /** A time of day that does not exist runs at the change, and a repeated one runs once. Intervals follow Spring's rule. */
    KEY,

    /**
     * As {@link #KEY}, but a list or range of all 24 hours also counts as an interval. For keys that must not change, because their
     * stored records would be read differently.
     */
    METHOD;

    private static final String MARKER_SUFFIX = " is adjusted for daylight saving";

    /** Returns the rule with which the job's last leader has read a schedule. */
    public static DaylightSaving of(String schedule, JobRecord record, boolean keyed) {
        if (keyed) {
            return KEY;
        }
        return record.schedule(marker(schedule)) == null ? SPRING : METHOD;
    }

    /**
     * Returns the key of an entry without times, which states that the leader reads a schedule with the rule {@link #METHOD}. A leader
     * with Spring's rule drops the entry when it adopts the job. Part of the stored format.
     */
    public static String marker(String schedule) {
        return schedule + MARKER_SUFFIX;
    }

    public static boolean isMarker(String key) {
        return key.endsWith(MARKER_SUFFIX);
    }
}
