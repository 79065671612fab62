package io.omnipaxos.internal.jobs.runtime;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Orders the jobs that wait for a step, so that many idle keys neither delay other jobs nor fill the heap. Used by the ticking thread
 * only.
 *
 * <ol>
 *   <li>Methods, and keys with a run or a thread, come first.
 *   <li>Idle keys wait while the log is congested, because thousands of them write at once after a start or a failover.
 *   <li>A key that another node holds only looks for delays, so a limited number of those step in each tick.
 * </ol>
 */
final class Backlog {

    static final int MIN_WATCHED_PER_TICK = 64;

    /** Each watched key gets its step within this many ticks. */
    private static final int TICKS_PER_ROUND = 300;

    private final AppendWindow window;
    private final Set<Job> busy = new LinkedHashSet<>();
    private final Set<Job> idle = new LinkedHashSet<>();
    private final Set<Job> watched = new LinkedHashSet<>();
    private int watchedLeft;

    Backlog(AppendWindow window) {
        this.window = window;
    }

    /** @param jobs the number of all jobs of this node */
    void beginTick(int jobs) {
        watchedLeft = Math.max(MIN_WATCHED_PER_TICK, jobs / TICKS_PER_ROUND);
    }

    void add(Job job) {
        (job.isIdleKey() ? idle : busy).add(job);
    }

    /** Adds a job whose record or holder has changed. */
    void addChanged(Job job) {
        if (isWatched(job)) {
            watched.add(job);
        } else {
            add(job);
        }
    }

    /** Keeps a job whose sleep has ended if it must wait for its turn, and returns whether it has. */
    boolean defers(Job job) {
        if (isWatched(job)) {
            if (watchedLeft > 0) {
                watchedLeft--;
                return false;
            }
            watched.add(job);
            return true;
        }
        // A key that steps now would wait for the log with its whole machine in memory.
        boolean waits = job.isIdleKey() && window.isCongested();
        if (waits) {
            idle.add(job);
        }
        return waits;
    }

    private static boolean isWatched(Job job) {
        return job.isIdleKey() && !job.observeHolder();
    }

    void remove(Job job) {
        busy.remove(job);
        idle.remove(job);
        watched.remove(job);
    }

    /** Returns the next job, or null if none may step before the next tick. The caller must {@link #remove} it. */
    @Nullable
    Job next() {
        if (!busy.isEmpty()) {
            return busy.iterator().next();
        } else if (!idle.isEmpty() && !window.isCongested()) {
            return idle.iterator().next();
        } else if (!watched.isEmpty() && watchedLeft > 0) {
            watchedLeft--;
            return watched.iterator().next();
        }
        return null;
    }
}
