package io.omnipaxos.internal.timers;

/** How the timers of a context's jobs behave. Thread-safe. */
public final class Timers {

    private final boolean recorded;
    private volatile boolean muted;

    public Timers(boolean recorded) {
        this.recorded = recorded;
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
