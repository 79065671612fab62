package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.node.Host;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads that a node has with every log. */
public record NodeThreads(
        long pid,
        ScheduledExecutorService loop,
        ScheduledExecutorService apply,
        ScheduledExecutorService snapshots,
        ScheduledExecutorService callbacks,
        ExecutorService answers) {

    /** For how long the end waits for each thread of the node itself: a lock that is not released stops the next start. */
    public static final Duration END_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    static NodeThreads start(Host host, long pid) {
        String prefix = "omnipaxos-" + pid + "-";
        return new NodeThreads(
                pid,
                host.thread(prefix + "loop"),
                host.thread(prefix + "apply"),
                host.thread(prefix + "snapshots"),
                host.thread(prefix + "callbacks"),
                host.threads(prefix + "answers"));
    }

    /** Shuts all threads down without waiting for them. */
    void shutdown() {
        List.of(loop, apply, snapshots, callbacks, answers).forEach(ExecutorService::shutdown);
    }

    /** Shuts a thread down and waits within bounds; a caller that is interrupted waits on for what must not be interrupted. */
    public void stop(ScheduledExecutorService executor, Duration timeout, boolean interruptible) {
        executor.shutdown();
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean interrupted = false;
        boolean ended = false;
        while (!ended && !(interrupted && interruptible) && System.nanoTime() < deadline) {
            try {
                ended = executor.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException closing) {
                interrupted = true;
            }
        }
        if (!ended && !interrupted) {
            LOG.warn("a thread of node {} did not end within {} ms", pid, timeout.toMillis());
        }
        if (!ended && interruptible) {
            executor.shutdownNow();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
