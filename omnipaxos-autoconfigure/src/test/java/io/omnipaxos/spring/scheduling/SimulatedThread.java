package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.runtime.JobThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The thread of a node's jobs in virtual time. It runs each task at once, and leaves timed ones to the next tick. */
final class SimulatedThread implements JobThread {

    private final SimulatedCluster cluster;

    SimulatedThread(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(cluster.now.toEpochMilli());
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {}

    /** Nothing else can happen on the only thread, so the wait is in vain. */
    @Override
    public void await(CompletableFuture<?> future, long nanos) {}
}
