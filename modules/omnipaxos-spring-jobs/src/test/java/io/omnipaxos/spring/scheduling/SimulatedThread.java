package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.runtime.JobThread;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The thread of a node's jobs in virtual time. It runs each task at once, and timed ones only if the cluster asks for that. */
final class SimulatedThread implements JobThread {

    private final SimulatedCluster cluster;
    private final List<Timed> timed = new ArrayList<>();

    private record Timed(Instant due, Runnable task) {}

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
    public void schedule(long delayMillis, Runnable task) {
        if (cluster.runsTimedTasks) {
            timed.add(new Timed(cluster.now.plusMillis(delayMillis), task));
        }
    }

    void runDueTasks() {
        List<Timed> due =
                timed.stream().filter(next -> !next.due().isAfter(cluster.now)).toList();
        timed.removeAll(due);
        due.forEach(next -> next.task().run());
    }

    /** Nothing else can happen on the only thread, so the wait is in vain. */
    @Override
    public void await(CompletableFuture<?> future, long nanos) {}
}
