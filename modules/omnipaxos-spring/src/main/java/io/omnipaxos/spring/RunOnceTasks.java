package io.omnipaxos.spring;

import java.time.Duration;

/** The programmatic form of {@link RunOnce}, for initialization methods and lambdas. Both share their ids. Thread-safe. */
public interface RunOnceTasks {

    /**
     * Runs a task on the calling thread, unless its id is completed. Waits while another node is running it, and takes
     * over if that node fails. An exception from the task is rethrown, and the id is not completed.
     *
     * @param id at most 160 characters, not blank
     * @param waitFor how long to wait for another node
     * @return whether this call has run the task
     * @throws LockTakenException if another node is still running the task after {@code waitFor}
     * @throws io.omnipaxos.lock.LockException if the cluster is unavailable, or has no room for another id
     */
    <E extends Throwable> boolean run(String id, Duration waitFor, Task<E> task) throws E;

    /**
     * Work that runs once.
     *
     * @param <E> the type of exception that the task throws
     */
    @FunctionalInterface
    interface Task<E extends Throwable> {

        void run() throws E;
    }
}
