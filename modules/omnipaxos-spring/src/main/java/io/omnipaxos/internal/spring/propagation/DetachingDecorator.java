package io.omnipaxos.internal.spring.propagation;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;

/**
 * Hides the tokens from a scheduler's own decorator while a task is scheduled for later. A decorator that propagates context would
 * otherwise tie the task to this leadership, and it would be refused in all later ones. Tasks of {@code execute} and {@code submit}
 * are decorated as usual.
 */
record DetachingDecorator(TaskDecorator existing) implements TaskDecorator {

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    @Override
    public Runnable decorate(Runnable task) {
        if (WorkContext.current().isEmpty() || !isScheduled(task)) {
            return existing.decorate(task);
        }
        try (Admission.Scope _ = WorkContext.empty().bind()) {
            return existing.decorate(task);
        }
    }

    /** The task alone does not tell: one of a trigger that is due looks like one of {@code execute}. */
    static boolean isScheduled(Runnable task) {
        return (task instanceof RunnableScheduledFuture<?> future
                        && (future.isPeriodic() || future.getDelay(TimeUnit.NANOSECONDS) > 0))
                || STACK.walk(frames ->
                        frames.anyMatch(frame -> TaskScheduler.class.isAssignableFrom(frame.getDeclaringClass())
                                && frame.getMethodName().startsWith("schedule")));
    }
}
