package io.omnipaxos.internal.jobs.runtime;

import java.util.concurrent.RejectedExecutionException;

/** Where the runs of a job get their threads. Its methods may call the application, so none is called under a lock. Thread-safe. */
public interface Launcher {

    /** How far a launch has come. */
    enum State {
        /** It has yet to get its thread, or has not returned it. */
        HOLDS_THREAD,
        /** It has returned the thread, but may have passed the call to another one. */
        LINGERS,
        /** No further call is expected, even if there was none. */
        OVER,
        /** A shutdown has removed it before any call. */
        CANCELLED
    }

    /** One request for a thread. */
    interface Launch {
        /**
         * Returns its present state.
         *
         * @param millis of the monotonic clock
         */
        State state(long millis);
    }

    /**
     * Asks for a thread. All calls that result from it belong to one run, however often and on whichever thread they are made.
     *
     * @param onReturn called when the thread is returned; does not block
     * @throws RejectedExecutionException after a shutdown
     */
    Launch launch(Runnable call, Runnable onReturn);

    /** How many runs it can start at once, if that is known. */
    default int concurrency() {
        return Integer.MAX_VALUE;
    }

    /** Makes up for threads that abandoned runs hold, or takes that back with a negative count. */
    void addSpares(int count);

    /** Whether it refuses even an empty task. */
    boolean rejects();

    /** Returns the same object for all launchers that share their threads. */
    Object pool();
}
