package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jobs.runtime.Launcher;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;

/**
 * Launches each run as a task of its own on the application's scheduler.
 *
 * @param scheduler as Spring uses it, which may route tasks
 * @param threads of the scheduler that runs this task
 * @param task as Spring has created it
 */
public record SchedulerLauncher(TaskScheduler scheduler, SchedulerThreads threads, Runnable task, Clock clock)
        implements Launcher {

    @Override
    public Launch launch(Runnable call, Runnable onReturn) {
        Firing firing = new Firing(threads, call);
        firing.submit(scheduler, inPlaceOfTask(firing), clock.instant().truncatedTo(ChronoUnit.MILLIS), onReturn);
        return firing;
    }

    @Override
    public void addSpares(int count) {
        threads.addSpares(count);
    }

    @Override
    public boolean rejects() {
        try {
            Launch _ = launch(() -> {}, () -> {});
            return false;
        } catch (RejectedExecutionException rejected) {
            return true;
        }
    }

    @Override
    public Object pool() {
        return threads.scheduler();
    }

    /**
     * Has the scheduler start the thread that Spring's timer would have started. Unless it is a daemon, that thread keeps an
     * application without a web server running. No task runs.
     */
    void startThread() {
        try {
            if (!threads.start()) {
                Future<?> never = scheduler.schedule(
                        inPlaceOfTask(() -> {}), clock.instant().plus(Duration.ofDays(1)));
                // A mock returns no future.
                if (never != null) {
                    never.cancel(false);
                }
            }
        } catch (RejectedExecutionException | IllegalStateException | UnsupportedOperationException unusable) {
            // The job reports a scheduler that rejects its runs.
        }
    }

    /** Keeps the qualifier that selects the scheduler, and the name that logs and task decorators show. */
    Runnable inPlaceOfTask(Runnable action) {
        return new SchedulingAwareRunnable() {
            @Override
            public void run() {
                action.run();
            }

            @Override
            public @Nullable String getQualifier() {
                return task instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
            }

            @Override
            public String toString() {
                return task.toString();
            }
        };
    }
}
