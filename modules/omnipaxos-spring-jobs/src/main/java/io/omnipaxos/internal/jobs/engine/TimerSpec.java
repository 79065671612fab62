package io.omnipaxos.internal.jobs.engine;

import java.time.ZoneId;

/**
 * One schedule of a job, and how its scheduler behaves.
 *
 * @param asynchronous whether a call only submits the method to an executor
 * @param overlaps whether the scheduler starts a run while the previous one continues
 * @param restarts whether a period begins anew when the whole application has started
 * @param defaultZone of the scheduler's clock
 * @param awaitsWork whether a run occupies the schedule until its work has ended, and not only until its call has returned
 */
public record TimerSpec(
        Schedule schedule,
        boolean asynchronous,
        boolean overlaps,
        boolean restarts,
        ZoneId defaultZone,
        boolean awaitsWork) {

    /** Creates the timer of a blocking method. */
    public TimerSpec(Schedule schedule, boolean asynchronous, boolean overlaps, boolean restarts, ZoneId defaultZone) {
        this(schedule, asynchronous, overlaps, restarts, defaultZone, false);
    }

    boolean preventsOverlap() {
        return awaitsWork || !(overlaps || asynchronous);
    }

    TimerSpec with(Schedule other) {
        return new TimerSpec(other, asynchronous, overlaps, restarts, defaultZone, awaitsWork);
    }
}
