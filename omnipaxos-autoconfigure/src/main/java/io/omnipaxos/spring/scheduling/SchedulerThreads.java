package io.omnipaxos.spring.scheduling;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** What is known about the threads of a job's scheduler, which is nothing unless it is one of Spring's. */
record SchedulerThreads(TaskScheduler scheduler) {

    /** Whether the scheduler has started this thread for one task. */
    boolean endsWithTask(Thread thread) {
        return scheduler instanceof SimpleAsyncTaskScheduler perTask
                && thread.getName().startsWith(perTask.getThreadNamePrefix());
    }

    /** Makes up for threads that abandoned runs hold, or takes that back with a negative count. */
    void addSpares(int count) {
        ScheduledThreadPoolExecutor pool = pool();
        if (pool != null) {
            synchronized (pool) {
                pool.setCorePoolSize(Math.max(1, pool.getCorePoolSize() + count));
            }
        }
    }

    private @Nullable ScheduledThreadPoolExecutor pool() {
        Object executor = null;
        if (scheduler instanceof ThreadPoolTaskScheduler pooled) {
            executor = pooled.getScheduledExecutor();
        } else if (scheduler instanceof ConcurrentTaskScheduler adapter) {
            executor = adapter.getConcurrentExecutor();
        }
        return executor instanceof ScheduledThreadPoolExecutor pool ? pool : null;
    }
}
