package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.leadership.WorkContext;
import java.time.Instant;

/** The run that a thread belongs to. */
public record CurrentRun(String job, Instant scheduledTime) {

    public static final WorkContext.Key<CurrentRun> KEY = new WorkContext.Key<>();
}
