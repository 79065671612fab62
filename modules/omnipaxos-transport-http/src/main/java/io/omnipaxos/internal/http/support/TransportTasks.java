package io.omnipaxos.internal.http.support;

import io.omnipaxos.internal.support.concurrent.Daemons;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the threads and timers of the HTTP transport running after a failure. */
public final class TransportTasks {

    private static final Logger logger = LoggerFactory.getLogger(TransportTasks.class);

    private static final long PAUSE_MILLIS = 100;

    private TransportTasks() {}

    /** One iteration of a thread's loop. */
    @FunctionalInterface
    public interface Step {
        void run() throws InterruptedException;
    }

    /** Creates a timer with one thread, which starts with the first task. */
    public static ScheduledThreadPoolExecutor timer(long pid, String role) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, Daemons.named(pid, role));
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /**
     * Repeats a step until it is interrupted or the condition is false. No failure ends the loop, including an
     * {@link OutOfMemoryError} that the application caused. Of consecutive failures only the first is logged.
     */
    public static void repeat(BooleanSupplier condition, Step step) {
        boolean logged = false;
        try {
            while (condition.getAsBoolean()) {
                try {
                    step.run();
                    logged = false;
                } catch (RuntimeException | Error failure) {
                    logged = logged || log(failure);
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a task whose failure must neither reach the caller nor cancel its periodic execution. */
    public static void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            log(failure);
        }
    }

    private static boolean log(Throwable failure) {
        try {
            logger.error(
                    "A transport task failed; thread {} continues",
                    Thread.currentThread().getName(),
                    failure);
            return true;
        } catch (RuntimeException | Error stillOutOfMemory) {
            return false;
        }
    }
}
