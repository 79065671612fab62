package io.omnipaxos.spring.scheduling;

import java.lang.reflect.Method;
import java.time.Clock;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;

/**
 * A task that Spring has created for one {@code @Scheduled} annotation.
 *
 * @param runnable calls the method through the bean's proxy
 * @param asynchronous whether that call only submits the method to an executor
 * @param scheduler where it runs
 * @param threads of that scheduler
 * @param clock of that scheduler
 * @param overlaps whether that scheduler starts a run while the previous one continues
 * @param atStartup whether it was scheduled when the application started
 */
record JobTask(
        Schedule schedule,
        Method method,
        Runnable runnable,
        boolean asynchronous,
        TaskScheduler scheduler,
        SchedulerThreads threads,
        Clock clock,
        boolean overlaps,
        boolean atStartup) {

    JobTask with(Schedule other) {
        return new JobTask(other, method, runnable, asynchronous, scheduler, threads, clock, overlaps, atStartup);
    }

    /** The qualifier that selects the scheduler. */
    @Nullable
    String qualifier() {
        return runnable instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
    }
}
