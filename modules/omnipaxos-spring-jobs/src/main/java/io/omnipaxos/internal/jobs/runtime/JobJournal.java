package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.ScheduledJobs.Event;
import java.util.concurrent.atomic.AtomicLongArray;

/** What has happened to a job on this node, for meters and for the log. Written by one thread at a time. */
@SuppressWarnings("EnumOrdinal")
public final class JobJournal {

    private final AtomicLongArray counts = new AtomicLongArray(Event.values().length);
    private volatile Outcome logged = Outcome.SUCCEEDED;

    public long count(Event event) {
        return counts.get(event.ordinal());
    }

    public void add(Event event, long count) {
        counts.addAndGet(event.ordinal(), count);
    }

    /** Returns whether the outcome differs from the last one that was logged, which it then is. */
    public boolean changesTo(Outcome outcome) {
        boolean changes = outcome != logged;
        logged = outcome;
        return changes;
    }
}
