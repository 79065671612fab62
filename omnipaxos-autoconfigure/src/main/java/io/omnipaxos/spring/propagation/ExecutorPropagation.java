package io.omnipaxos.spring.propagation;

import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ReflectionUtils;

/**
 * Adds a task decorator around the one that an executor already has. A {@code TaskDecorator} bean would disable the
 * application's own on Spring Boot 3.5, and would miss the executors that the application defines.
 */
final class ExecutorPropagation {

    private static final Logger LOGGER = LoggerFactory.getLogger(ExecutorPropagation.class);

    private static final List<Decoratable<?>> TYPES = List.of(
            new Decoratable<>(ThreadPoolTaskExecutor.class, ThreadPoolTaskExecutor::setTaskDecorator),
            new Decoratable<>(ThreadPoolTaskScheduler.class, ThreadPoolTaskScheduler::setTaskDecorator),
            new Decoratable<>(SimpleAsyncTaskExecutor.class, SimpleAsyncTaskExecutor::setTaskDecorator),
            new Decoratable<>(ConcurrentTaskExecutor.class, ConcurrentTaskExecutor::setTaskDecorator),
            new Decoratable<>(TaskExecutorAdapter.class, TaskExecutorAdapter::setTaskDecorator));

    private static final @Nullable Field ADAPTED =
            ReflectionUtils.findField(TaskExecutorAdapter.class, "concurrentExecutor");

    private ExecutorPropagation() {}

    static void addTo(Object bean, String beanName) {
        for (Decoratable<?> type : TYPES) {
            if (type.type().isInstance(bean) && !comparesTasks(bean)) {
                type.decorate(bean, beanName);
            }
        }
    }

    /** A priority queue casts its tasks, so it would reject decorated ones. */
    private static boolean comparesTasks(Object executor) {
        ThreadPoolExecutor pool = poolOf(executor);
        return pool != null && pool.getQueue() instanceof PriorityBlockingQueue;
    }

    /** Returns null for an executor without such a pool, and for a mock. */
    private static @Nullable ThreadPoolExecutor poolOf(@Nullable Object executor) {
        if (executor instanceof ThreadPoolTaskExecutor tasks) {
            try {
                return tasks.getThreadPoolExecutor();
            } catch (IllegalStateException notInitialized) {
                return null;
            }
        }
        if (executor instanceof ConcurrentTaskExecutor adapter) {
            return poolOf(adapter.getConcurrentExecutor());
        }
        if (executor instanceof TaskExecutorAdapter && ADAPTED != null) {
            return poolOf(read(ADAPTED, executor));
        }
        return executor instanceof ThreadPoolExecutor pool ? pool : null;
    }

    private static @Nullable Object read(Field field, Object executor) {
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, executor);
    }

    static void registerHints(RuntimeHints hints) {
        Stream.concat(TYPES.stream().map(Decoratable::field), Stream.ofNullable(ADAPTED))
                .filter(Objects::nonNull)
                .forEach(hints.reflection()::registerField);
    }

    private record Decoratable<E>(Class<E> type, BiConsumer<E, TaskDecorator> setter) {

        /** Spring has no getter for the decorator. */
        @Nullable
        Field field() {
            return ReflectionUtils.findField(type, "taskDecorator");
        }

        void decorate(Object executor, String beanName) {
            Field field = field();
            if (field == null) {
                LOGGER.warn(
                        "Tasks of the executor '{}' do not inherit fencing tokens, because its task decorator cannot be read."
                                + " Wrap them with WorkContext.current().wrap(task)",
                        beanName);
                return;
            }
            TaskDecorator existing = (TaskDecorator) read(field, executor);
            if (existing instanceof Propagating || existing instanceof DetachingDecorator) {
                return;
            }
            if (!(executor instanceof TaskScheduler)) {
                setter.accept(type.cast(executor), new Propagating(existing, executor, beanName));
            } else if (existing != null) {
                setter.accept(type.cast(executor), new DetachingDecorator(existing));
            }
        }
    }

    private record Propagating(@Nullable TaskDecorator existing, Object executor, String beanName)
            implements TaskDecorator {

        @Override
        public Runnable decorate(Runnable task) {
            Runnable decorated = existing == null ? task : existing.decorate(task);
            WorkContext context = WorkContext.current();
            if (context.isEmpty()) {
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
