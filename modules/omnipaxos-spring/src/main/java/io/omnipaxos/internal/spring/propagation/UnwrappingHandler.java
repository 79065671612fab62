package io.omnipaxos.internal.spring.propagation;

import java.util.List;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the application's rejection handler a task of the application's own type as it was submitted. The handler runs on the
 * submitting thread, so the token is there if it runs the task or submits it again. Other tasks stay wrapped: their type tells the
 * handler nothing, and they keep their token wherever it puts them.
 */
final class UnwrappingHandler implements RejectedExecutionHandler {

    private static final Logger LOGGER = LoggerFactory.getLogger(UnwrappingHandler.class);

    private final RejectedExecutionHandler handler;
    private final String executorName;
    private final AtomicBoolean warned = new AtomicBoolean();

    private UnwrappingHandler(RejectedExecutionHandler handler, String executorName) {
        this.handler = handler;
        this.executorName = executorName;
    }

    /** Leaves the JDK's policies alone, which do not inspect a task. */
    static void addTo(ThreadPoolExecutor pool, String executorName) {
        RejectedExecutionHandler handler = pool.getRejectedExecutionHandler();
        if (!(handler instanceof UnwrappingHandler) && !isOfJdk(handler.getClass())) {
            pool.setRejectedExecutionHandler(new UnwrappingHandler(handler, executorName));
        }
    }

    @Override
    public void rejectedExecution(Runnable task, ThreadPoolExecutor pool) {
        Runnable original = task;
        while (original instanceof InheritingTask inheriting) {
            original = inheriting.original();
        }
        if (!(task instanceof InheritingTask) || isOpaque(original.getClass())) {
            handler.rejectedExecution(task, pool);
            return;
        }
        handler.rejectedExecution(original, pool);
        if (warned.compareAndSet(false, true)) {
            LOGGER.warn(
                    "The rejection handler of the executor '{}' has received a {} of leader-only work. The task has no fencing"
                            + " token if the handler stores it or puts it into a queue. In that case, let the handler pass on"
                            + " WorkContext.current().wrap(task)",
                    executorName,
                    original.getClass().getName());
        }
    }

    private static boolean isOpaque(Class<?> type) {
        return isOfJdk(type)
                || ((type.isSynthetic() || type.isAnonymousClass())
                        && List.of(type.getInterfaces()).equals(List.of(Runnable.class)));
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }
}
