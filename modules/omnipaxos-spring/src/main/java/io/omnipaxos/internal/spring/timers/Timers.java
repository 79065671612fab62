package io.omnipaxos.internal.spring.timers;

/** How the timers of a context's jobs behave. Thread-safe. */
public final class Timers {

    private final boolean recorded;
    private final DaylightSaving daylightSaving;
    private final boolean continuePeriods;
    private volatile boolean muted;

    public Timers(boolean recorded, DaylightSaving daylightSaving, boolean continuePeriods) {
        this.continuePeriods = continuePeriods;
        this.recorded = recorded;
        this.daylightSaving = daylightSaving;
    }

    /** The rule for the cron expressions of annotated jobs. */
    public DaylightSaving daylightSaving() {
        return daylightSaving;
    }

    /** Whether a fixed rate or delay continues from its last run even after all nodes have stopped. */
    public boolean continuePeriods() {
        return continuePeriods;
    }

    /** Whether the run records decide when a job runs. Otherwise Spring's timers call the methods themselves. */
    public boolean areRecorded() {
        return recorded;
    }

    /** Whether the calls of Spring's timers are skipped, because a test runs the jobs. */
    public boolean areMuted() {
        return muted;
    }

    public void setMuted(boolean muted) {
        this.muted = muted;
    }
}
