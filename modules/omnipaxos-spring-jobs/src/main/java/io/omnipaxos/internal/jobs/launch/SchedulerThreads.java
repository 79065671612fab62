package io.omnipaxos.internal.jobs.launch;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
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

    /** Pools have no atomic increment, and their methods may be the application's. One caller at a time applies all changes. */
    private static final Queue<Runnable> RESIZES = new ConcurrentLinkedQueue<>();

    private static final AtomicBoolean RESIZING = new AtomicBoolean();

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

    /** Starts a thread of the pool, as scheduling a task would. Returns false if the pool is not known. */
    boolean start() {
        ScheduledThreadPoolExecutor pool = pool();
        if (pool != null && pool.getPoolSize() == 0) {
            pool.prestartCoreThread();
        }
        return pool != null;
    }

    /** Whether other runs are known to get a thread while an abandoned run keeps its own. */
    boolean replacesThreads() {
        return pool() != null || target() instanceof SimpleAsyncTaskScheduler;
    }

    /** Makes up for threads that abandoned runs hold, or takes that back with a negative count. */
    public void addSpares(int count) {
        ScheduledThreadPoolExecutor pool = pool();
        if (pool != null) {
            RESIZES.add(() -> pool.setCorePoolSize(Math.max(1, pool.getCorePoolSize() + count)));
        }
        while (!RESIZES.isEmpty() && RESIZING.compareAndSet(false, true)) {
            try {
                Optional.ofNullable(RESIZES.poll()).ifPresent(Runnable::run);
            } finally {
                RESIZING.set(false);
            }
        }
    }

    private Object target() {
        return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(scheduler), scheduler);
    }

    private @Nullable ScheduledThreadPoolExecutor pool() {
        Object target = target();
        Object executor = null;
        try {
            if (target instanceof ThreadPoolTaskScheduler pooled) {
                executor = pooled.getScheduledExecutor();
            } else if (target instanceof ConcurrentTaskScheduler adapter) {
                executor = adapter.getConcurrentExecutor();
            }
        } catch (IllegalStateException notInitialized) {
            // A subclass may run its tasks without the pool.
        }
        return executor instanceof ScheduledThreadPoolExecutor pool ? pool : null;
    }
}
