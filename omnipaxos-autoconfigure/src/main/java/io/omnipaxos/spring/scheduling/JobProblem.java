package io.omnipaxos.spring.scheduling;

import java.time.Duration;
import java.time.Instant;

/**
 * Why a job does not run on time, or why its latest scheduled time had no successful run, as far as one node can tell.
 *
 * @param since the oldest time that has not run, or the scheduled time of the run that did not succeed
 * @param duration how long ago that was
 * @param message the cause and its fix
 */
public record JobProblem(Reason reason, Instant since, Duration duration, String message) {

    /** The cause of a problem. Later releases may add constants. */
    public enum Reason {
        /** The cluster has no leader, or the job's name has no holder. */
        NO_LEADER("this node knows no leader for it. Check that enough nodes are running and connected, and that a node"
                + " may hold the job's name"),
        /** The leader lacks the job or its schedule. */
        NOT_DECLARED("its leader does not declare it with this schedule. Deploy it on all nodes, or use"
                + " @LeaderOnly(name = \"...\") with a name that only the nodes with this job declare"),
        /** Another node leads and has the job. Only that node knows the cause. */
        NOT_STARTED("its leader does not start it. The log and the health details of that node have the cause"),
        /** The scheduler has no free thread. Only the leader reports this. */
        SCHEDULER_BUSY("its scheduler has no free thread. Increase spring.task.scheduling.pool.size or the scheduler's"
                + " concurrency limit, or end the task that holds the thread"),
        /** The scheduler refuses tasks. Only the leader reports this. */
        SCHEDULER_REJECTS("its scheduler rejects tasks. Check whether the application has shut it down"),
        /** The executor of {@code @Async} has not started a run. Only the leader reports this. */
        ASYNC_QUEUED("the executor of @Async has queued or discarded its run. Give that executor more threads, and a"
                + " rejection policy that throws"),
        /** The leader cannot commit a claim or a result. Only the leader reports this. */
        WRITE_FAILED("its leader cannot write the run record. Check the cluster's quorum and disks, or its database"),
        /** A run has lasted beyond the next scheduled time. It may be slow or hung. */
        STILL_RUNNING("its previous run is still in progress. If that run hangs, cancel it with the action cancel-job,"
                + " and set @LeaderOnly(timeout = \"...\")"),
        /** Too many abandoned runs are still at work on the leader. Only the leader reports this. */
        ABANDONED_RUNS("it starts no further run until one of its abandoned runs ends, or this node restarts. The open"
                + " transaction of the first may block the others, unless the job has @LeaderOnly(fenced = true)"),
        /** The latest time had no leader that could run it. */
        MISSED("no leader could start it in time. Start it with the action rerun-job or run-job, or set"
                + " @LeaderOnly(catchUp = true)"),
        /** The latest run threw an exception. */
        FAILED("its last run failed. Fix the cause, and repeat the run with the action rerun-job or run-job"),
        /** The latest run was stopped at its timeout. */
        TIMED_OUT("its last run timed out. Find out what it waited for, or increase @LeaderOnly(timeout = \"...\")"),
        /** The latest run lost its node or its leadership. */
        INTERRUPTED("its last run was interrupted. Check whether its work was done, or set"
                + " @LeaderOnly(rerunInterrupted = true)"),
        /** Other advice or the scheduler did not call the method in the latest run. */
        SKIPPED("other advice or its scheduler skipped its last run. If the method has @Exclusive or @SchedulerLock,"
                + " check who holds the lock. Otherwise check the scheduler's task decorator and concurrency limit"),
        /** A key of a keyed job has an invalid text or schedule. */
        INVALID_KEY("the key is invalid and does not run. Correct it in the data that the key supplier reads"),
        /** This node cannot list the keys of a keyed job. */
        KEYS_NOT_LISTED("this node cannot list all of its keys, and continues with those that it has");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    /** @param detail a further sentence, or empty */
    static JobProblem of(Reason reason, long since, long now, String detail) {
        return new JobProblem(
                reason,
                Instant.ofEpochMilli(since),
                Duration.ofMillis(Math.max(0, now - since)),
                detail.isEmpty() ? reason.text : reason.text + ". " + detail);
    }

    JobProblem at(long now) {
        return new JobProblem(reason, since, Duration.ofMillis(Math.max(0, now - since.toEpochMilli())), message);
    }
}
