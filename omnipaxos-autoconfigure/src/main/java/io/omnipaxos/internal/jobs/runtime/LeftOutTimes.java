package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.Schedule;
import java.util.Objects;

/**
 * Warns once if a node keeps leaving out the times of a cron timer because other nodes have run them. Without a minimum duration, an
 * {@link ExternalLock} alone lets a slower node repeat a short run, and a method with local state may depend on that. Thread-safe.
 */
final class LeftOutTimes {

    private static final int WARNING_THRESHOLD = 3;

    private final Job job;

    private long latest = Schedule.LONG_AGO;
    private int sinceOwnRun;
    private boolean warned;

    LeftOutTimes(Job job) {
        this.job = job;
    }

    synchronized void ran() {
        sinceOwnRun = 0;
    }

    synchronized void leftOut(long time) {
        ExternalLock lock = Objects.requireNonNull(job.policy().externalLock());
        if (warned || time == latest || lock.atLeastMillis() > 0) {
            return;
        }
        latest = time;
        warned = ++sinceOwnRun == WARNING_THRESHOLD;
        if (warned) {
            job.scope()
                    .log()
                    .warn(
                            "This replica has left out {} times of the job {} without a run of its own, because other replicas"
                                    + " had run them. ShedLock alone could have repeated them here. If every replica must run the"
                                    + " method, for example to empty a queue in memory, use fixedDelay or remove @SchedulerLock."
                                    + " Otherwise set lockAtLeastFor, which ends this warning",
                            sinceOwnRun,
                            job.name());
        }
    }
}
