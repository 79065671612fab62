package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;

/** What has happened to a job on this node, for meters and for the log. Written by one thread at a time. */
@SuppressWarnings("EnumOrdinal")
public final class JobJournal {

    private long loggedSkip;
    private final AtomicLongArray counts = new AtomicLongArray(JobCounter.values().length);
    private volatile Outcome logged = Outcome.SUCCEEDED;

    public long count(JobCounter counter) {
        return counts.get(counter.ordinal());
    }

    public void add(JobCounter counter, long count) {
        counts.addAndGet(counter.ordinal(), count);
    }

    /** Returns whether the outcome differs from the last one that was logged, which it then is. */
    public boolean changesTo(Outcome outcome) {
        boolean changes = outcome != logged;
        logged = outcome;
        return changes;
    }

    /** Returns whether a skipped time is to be logged. A job that always overruns must not fill the log. */
    public synchronized boolean isFirstSkipSince(long time) {
        boolean isFirst = Math.abs(time - loggedSkip) >= Duration.ofHours(1).toMillis();
        loggedSkip = isFirst ? time : loggedSkip;
        return isFirst;
    }
}
