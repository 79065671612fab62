package io.omnipaxos.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.Future;

/** Runs tasks one at a time, so that the state they share needs no lock of its own. Thread-safe. */
public interface SerialExecutor {

    /** Runs a task now or later. If the executor has stopped, runs {@code otherwise} on any thread instead. */
    void execute(Runnable task, Runnable otherwise);

    /** Runs a task after a delay. It may be dropped if the executor has stopped by then. */
    Future<?> later(Duration delay, Runnable task);

    /** Reports a failure that the owner of the executor cannot recover from. */
    void fail(Throwable failure);
}
