package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.engine.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The jobs that sleep until a time of one clock, the earliest first. Thread-safe. */
final class SleepingJobs {

    private final PauseDetector clock;
    private final NavigableSet<Sleeper> byTime = new TreeSet<>();
    private final Map<Job, Sleeper> byJob = new HashMap<>();
    private long sequence;
    private long handledGap;
    private long alarmAt = Schedule.NEVER;

    private record Sleeper(long until, long sequence, Job job) implements Comparable<Sleeper> {

        @Override
        public int compareTo(Sleeper other) {
            return until == other.until ? Long.compare(sequence, other.sequence) : Long.compare(until, other.until);
        }
    }

    SleepingJobs(PauseDetector clock) {
        this.clock = clock;
    }

    PauseDetector clock() {
        return clock;
    }

    /** Replaces the job's earlier time. */
    synchronized void add(Job job, long until) {
        Sleeper earlier = byJob.get(job);
        if (earlier == null || earlier.until() != until) {
            remove(job);
            Sleeper sleeper = new Sleeper(until, ++sequence, job);
            byJob.put(job, sleeper);
            byTime.add(sleeper);
        }
    }

    synchronized void remove(Job job) {
        Sleeper sleeper = byJob.remove(job);
        if (sleeper != null) {
            byTime.remove(sleeper);
        }
    }

    /** Removes jobs whose time has come, up to a limit, or all jobs if the clock was set back. */
    synchronized List<Job> takeDue(int limit) {
        PauseDetector.Reading reading = clock.read();
        View.Gap gap = reading.gap();
        boolean setBack = gap.number() > handledGap + 1 || (gap.number() > handledGap && gap.end() < gap.start());
        handledGap = gap.number();
        List<Job> due = new ArrayList<>();
        while (!byTime.isEmpty()
                && (setBack || (due.size() < limit && byTime.first().until() <= reading.now()))) {
            Job job = byTime.first().job();
            remove(job);
            due.add(job);
        }
        return due;
    }

    /** Returns the delay of an alarm for the first job, or -1 if it has one or is not due within the horizon. */
    synchronized long setAlarm(long horizonMillis) {
        if (byTime.isEmpty() || byTime.first().until() >= alarmAt) {
            return -1;
        }
        long until = byTime.first().until();
        long delay = Math.max(0, until - clock.read().now());
        if (delay > horizonMillis) {
            return -1;
        }
        alarmAt = until;
        return delay;
    }

    synchronized void alarmRang() {
        alarmAt = Schedule.NEVER;
    }
}
