package io.omnipaxos.internal.jobs.launch;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.NoOpTaskScheduler;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What is known about the threads of a job's scheduler, which is nothing unless it is one of Spring's. */
public record SchedulerThreads(TaskScheduler scheduler) {

    /** Whether the application has turned scheduling off. Such a scheduler cancels every timer. */
    boolean runsNothing() {
        return scheduler instanceof NoOpTaskScheduler;
    }

    /** Whether the scheduler has started the calling thread for one task. It could also have passed the task to a pool. */
    boolean endsWithTask() {
        return scheduler instanceof SimpleAsyncTaskScheduler perTask
                && Thread.currentThread().getName().matches(Pattern.quote(perTask.getThreadNamePrefix()) + "\\d+")
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.noneMatch(frame -> frame.getMethodName().equals("runWorker")));
    }

    /** Whether a subclass changes how periodic tasks are scheduled, but not tasks with a trigger, which recorded runs use. */
    public boolean wrapsOnlyPeriodicTasks() {
        Set<String> own = new HashSet<>();
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(ClassUtils.getUserClass(scheduler))) {
            if (!method.getDeclaringClass().getName().startsWith("org.springframework.")) {
                own.add(List.of(method.getParameterTypes()).contains(Trigger.class) ? "trigger" : method.getName());
            }
        }
        return !own.contains("trigger")
                && (own.contains("scheduleAtFixedRate") || own.contains("scheduleWithFixedDelay"));
    }

    /**
     * Starts a thread of the pool, as scheduling a task would. That thread keeps an application without a web server running, and the
     * timer of a job does not start it, because it runs elsewhere.
     */
    void start() {
        try {
            ScheduledThreadPoolExecutor pool = pool();
            if (pool != null && pool.getPoolSize() == 0) {
                pool.prestartCoreThread();
            } else if (scheduler instanceof ConcurrentTaskScheduler adapter && isFixed()) {
                adapter.getConcurrentExecutor().execute(() -> {});
            }
        } catch (IllegalStateException | RejectedExecutionException unusable) {
            // A subclass may run its tasks without the pool, and a job reports a scheduler that rejects it.
        }
    }

    /** Whether the scheduler has an executor that cannot get spare threads, such as a single-thread one. */
    boolean isFixed() {
        return scheduler instanceof ConcurrentTaskScheduler adapter
                && adapter.getConcurrentExecutor() instanceof ScheduledExecutorService
                && pool() == null;
    }

    /** Makes up for threads that abandoned runs hold, or takes that back with a negative count. */
    public void addSpares(int count) {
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
