package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.spring.scheduling.JobEvent;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;

/** Publishes events in order on a thread of its own, so that a listener can delay no job and has no token. Thread-safe. */
public final class JobEventPublisher implements AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(JobEventPublisher.class);

    private static final int MAX_QUEUED = 20_000;
    private static final long SHUTDOWN_SECONDS = 2;

    private final ApplicationEventPublisher listeners;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(2 * MAX_QUEUED), Daemons.numbered("job-events"));
    private final AtomicBoolean dropping = new AtomicBoolean();

    public JobEventPublisher(ApplicationEventPublisher listeners) {
        this.listeners = listeners;
    }

    public void publish(Object event) {
        try {
            // Successes must leave room for problems.
            if (!(event instanceof JobEvent) && thread.getQueue().size() >= MAX_QUEUED) {
                throw new RejectedExecutionException();
            }
            thread.execute(() -> deliver(event));
            dropping.set(false);
        } catch (RejectedExecutionException full) {
            if (!thread.isShutdown() && dropping.compareAndSet(false, true)) {
                LOGGER.warn(
                        "Job events are dropped, starting with {}: a listener blocks the thread omnipaxos-job-events",
                        KeyText.printable(event.toString()));
            }
        }
    }

    private void deliver(Object event) {
        try {
            listeners.publishEvent(event);
        } catch (Throwable failure) {
            LOGGER.error("A listener failed to handle {}", KeyText.printable(event.toString()), failure);
        }
    }

    /** Waits briefly for the events of the last runs. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
