package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.jspecify.annotations.Nullable;

/** Finds the node that runs a job or key, also if this node's code lacks it. */
public final class JobHolders {

    private final ScheduledJobs jobs;
    private final Leaderships leaderships;
    private final NamePages names;

    JobHolders(ScheduledJobs jobs, Leaderships leaderships, NamePages names) {
        this.jobs = jobs;
        this.leaderships = leaderships;
        this.names = names;
    }

    /** Returns whether another node holds the name of a job or key that this node lacks. */
    public static boolean runsElsewhere(JobStatus undeclared, ScheduledJobs jobs, Leaderships leaderships) {
        return new JobHolders(jobs, leaderships, new NamePages(leaderships)).ofName(undeclared) != null;
    }

    /** Returns the pid of the node, or null. */
    @Nullable
    Long of(JobStatus job, Leadership cluster) {
        return job.declared() && job.leadership() == null && !KeyNames.isKey(job.name())
                ? cluster.leader().map(Leader::pid).orElse(null)
                : ofName(job);
    }

    /** A job that only some nodes have runs under a name, whose token is in the record. */
    private @Nullable Long ofName(JobStatus job) {
        String name = KeyNames.isKey(job.name()) ? KeyNames.leadership(job.name()) : job.leadership();
        return name == null
                ? names.holdersByToken().get(jobs.record(job.name()).turn().token())
                : leaderships.leader(name).map(Leader::pid).orElse(null);
    }
}
