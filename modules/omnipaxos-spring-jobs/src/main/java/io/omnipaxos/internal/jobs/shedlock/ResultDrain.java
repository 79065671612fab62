package io.omnipaxos.internal.jobs.shedlock;

import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.internal.spring.node.AbstractLifecycle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/** Lets a shutdown wait for the results of adopted runs, which would otherwise be reported as interrupted. Thread-safe. */
final class ResultDrain extends AbstractLifecycle {

    private static final long POLL_MILLIS = 20;

    private final NodeJobs node;
    private final boolean needsWebServer;

    ResultDrain(NodeJobs node, boolean needsWebServer) {
        this.node = node;
        this.needsWebServer = needsWebServer;
        start();
    }

    @Override
    public void stop(Runnable callback) {
        stop();
        await(node.clock().millis(), callback);
    }

    private void await(long startedBy, Runnable callback) {
        ScheduledExecutorService timer = node.timer();
        if (timer != null && !timer.isShutdown() && node.owesResults(startedBy)) {
            CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, timer)
                    .execute(() -> await(startedBy, callback));
        } else {
            callback.run();
        }
    }

    /** In the phase of Spring's scheduler, the two waits do not add up. */
    @Override
    public int getPhase() {
        return needsWebServer ? DEFAULT_PHASE : ExecutorConfigurationSupport.DEFAULT_PHASE;
    }
}
