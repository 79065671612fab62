package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.JobNotice;
import io.omnipaxos.internal.jobs.engine.RunRef;
import io.omnipaxos.internal.jobs.engine.Schedule;
import java.util.function.Function;

/** Follows the jobs of a node for operators. Called without any lock, and on the jobs' thread unless stated otherwise. */
public interface JobObserver {

    /**
     * Called on any thread, but for one job at a time.
     *
     * @param runs finds the run that the notice concerns
     */
    void notice(Job job, JobNotice notice, Function<RunRef, Run> runs);

    /**
     * A job has taken a step.
     *
     * @param behindSince since when the job may have a delay, or {@link Schedule#NEVER}
     */
    void stepped(Job job, long behindSince);

    void removed(Job job);

    void ticked(long now);
}
