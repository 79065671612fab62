package io.omnipaxos.internal.spring.propagation;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.leadership.WorkContext;
import java.util.List;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Adds a task decorator around the one that an executor already has. A {@code TaskDecorator} bean would miss
 * the executors that the application defines.
 */
final class ExecutorPropagation {

    private static final Logger LOGGER = LoggerFactory.getLogger(ExecutorPropagation.class);

    private static final List<Decoratable<?>> TYPES = List.of(
            new Decoratable<>(ThreadPoolTaskExecutor.class, ThreadPoolTaskExecutor::setTaskDecorator),
            new Decoratable<>(ThreadPoolTaskScheduler.class, ThreadPoolTaskScheduler::setTaskDecorator),
            new Decoratable<>(SimpleAsyncTaskExecutor.class, SimpleAsyncTaskExecutor::setTaskDecorator),
            new Decoratable<>(ConcurrentTaskExecutor.class, ConcurrentTaskExecutor::setTaskDecorator),
            new Decoratable<>(TaskExecutorAdapter.class, TaskExecutorAdapter::setTaskDecorator));

    /** Whether the tasks of an executor inherit the context. */
    enum Inheritance {
        YES,
        NO,
        UNKNOWN
    }

    private ExecutorPropagation() {}

    static void addTo(Object bean, String beanName) {
        for (Decoratable<?> type : TYPES) {
            if (type.type().isInstance(bean) && !comparesTasks(bean)) {
                type.decorate(bean, beanName, false);
            }
        }
    }

    /**
     * As {@link #addTo}, for an application with fenced work. Also covers {@code execute} and {@code submit} of a scheduler, and the
     * executor behind a proxy or behind Spring Security's wrapper. Restores a decorator that the application has replaced.
     */
    static Inheritance fence(Object executor, String beanName) {
        Object inner = NonPublicMember.SECURED_EXECUTOR.isIn(executor)
                ? NonPublicMember.SECURED_EXECUTOR.read(executor)
                : AopProxyUtils.getSingletonTarget(executor);
        if (inner != null) {
            return fence(inner, beanName);
        }
        for (Decoratable<?> type : TYPES) {
            if (type.type().isInstance(executor)) {
                return !comparesTasks(executor) && type.decorate(executor, beanName, true)
                        ? Inheritance.YES
                        : Inheritance.NO;
            }
        }
        // The target of a scoped proxy is a bean of its own.
        if (executor instanceof SyncTaskExecutor || executor instanceof Advised) {
            return Inheritance.YES;
        }
        // The pools of Spring's factory beans are subclasses of the JDK's.
        String type = executor.getClass().getName();
        return type.startsWith("java.") || type.startsWith("org.springframework.scheduling.concurrent.")
                ? Inheritance.NO
                : Inheritance.UNKNOWN;
    }

    /** With any decorator, this scheduler no longer finds its cancelled tasks, and would keep them until they are due. */
    private static boolean removesCancelledTasks(Object executor) {
        try {
            return executor instanceof ThreadPoolTaskScheduler scheduler
                    && scheduler.getScheduledThreadPoolExecutor() != null
                    && scheduler.getScheduledThreadPoolExecutor().getRemoveOnCancelPolicy();
        } catch (IllegalStateException notInitialized) {
            return false;
        }
    }

    /** A priority queue casts its tasks, so it would reject decorated ones. */
    private static boolean comparesTasks(Object executor) {
        ThreadPoolExecutor pool = poolOf(executor);
        return pool != null && pool.getQueue() instanceof PriorityBlockingQueue;
    }

    /** Returns null for an executor without such a pool, and for a mock. */
    private static @Nullable ThreadPoolExecutor poolOf(@Nullable Object executor) {
        try {
            return switch (executor) {
                case ThreadPoolTaskExecutor tasks -> tasks.getThreadPoolExecutor();
                case ConcurrentTaskExecutor adapter -> poolOf(adapter.getConcurrentExecutor());
                case TaskExecutorAdapter adapter -> poolOf(NonPublicMember.ADAPTED_EXECUTOR.read(adapter));
                case ThreadPoolExecutor pool -> pool;
                case null, default -> null;
            };
        } catch (IllegalStateException notInitialized) {
            return null;
        }
    }

    private record Decoratable<E>(Class<E> type, BiConsumer<E, TaskDecorator> setter) {

        /** Returns whether the tasks of {@code execute} now inherit the context. */
        boolean decorate(Object executor, String beanName, boolean alsoScheduler) {
            // A pool that cannot be inspected may have a priority queue.
            if (!NonPublicMember.TASK_DECORATOR.isIn(executor)
                    || NonPublicMember.ADAPTED_EXECUTOR.isMissingIn(executor)) {
                if (!alsoScheduler) {
                    LOGGER.warn(
                            "Tasks of the executor '{}' do not inherit fencing tokens, because its settings cannot be read."
                                    + " Wrap them with WorkContext.current().wrap(task)",
                            beanName);
                }
                return false;
            }
            TaskDecorator existing = (TaskDecorator) NonPublicMember.TASK_DECORATOR.read(executor);
            if (existing instanceof Propagating) {
                return true;
            }
            boolean isScheduler = executor instanceof TaskScheduler;
            if (isScheduler && existing != null && !(existing instanceof DetachingDecorator)) {
                existing = new DetachingDecorator(existing);
                setter.accept(type.cast(executor), existing);
            }
            if (isScheduler && (!alsoScheduler || (existing == null && removesCancelledTasks(executor)))) {
                return false;
            }
            setter.accept(type.cast(executor), new Propagating(existing, executor, beanName));
            return true;
        }
    }

    private record Propagating(@Nullable TaskDecorator existing, Object executor, String beanName)
            implements TaskDecorator {

        @Override
        public Runnable decorate(Runnable task) {
            Runnable decorated = existing == null ? task : existing.decorate(task);
            WorkContext context = WorkContext.current();
            if (context.isEmpty() || (executor instanceof TaskScheduler && DetachingDecorator.isScheduled(task))) {
                return decorated;
            }
            // Checked for each task, because an application can replace the pool or its handler at any time.
            ThreadPoolExecutor pool = poolOf(executor);
            if (pool != null) {
                UnwrappingHandler.addTo(pool, beanName);
            }
            return InheritingTask.of(decorated, context);
        }
    }
}
