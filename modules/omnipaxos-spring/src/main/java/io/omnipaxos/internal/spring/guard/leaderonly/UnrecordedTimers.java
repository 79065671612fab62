package io.omnipaxos.internal.spring.guard.leaderonly;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;

/**
 * Warns once of each leader-only method that a cron task calls without being a job. A task does not reveal what it calls, so this
 * reads the stack of a refused call. Thread-safe.
 */
final class UnrecordedTimers {

    private static final Logger LOGGER = LoggerFactory.getLogger(UnrecordedTimers.class);

    private static final String TRIGGER_TASK = "org.springframework.scheduling.concurrent.ReschedulingRunnable";
    private static final String POOL_TASK = "java.util.concurrent.ScheduledThreadPoolExecutor$ScheduledFutureTask";

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** Called when this node refuses a call that does not come from the method's own {@code @Scheduled} annotation. */
    void refused(String method) {
        if (!warned.contains(method)
                && StackWalker.getInstance().walk(frames -> isCronTask(frames.iterator()))
                && warned.add(method)) {
            LOGGER.warn(
                    "A scheduled task without a run record calls {}, so a time that falls into a failover is lost on all"
                            + " nodes. Put @LeaderOnly and @Scheduled on one method, with a placeholder for a configurable"
                            + " cron expression. For schedules that change at run time, declare a keyed job with the bean"
                            + " KeyedJobs",
                    method);
        }
    }

    /** With virtual threads, each run has its own thread, which does not show whether the task has a trigger or a period. */
    private static boolean isCronTask(Iterator<StackFrame> frames) {
        boolean scheduled = false;
        while (frames.hasNext()) {
            StackFrame frame = frames.next();
            String type = frame.getClassName();
            boolean inLeaderOnlyWork = type.equals(LeaderOnlyInterceptor.class.getName())
                    && frame.getMethodName().equals("proceed");
            if (type.equals(TRIGGER_TASK)) {
                return true;
            } else if (inLeaderOnlyWork || type.equals(POOL_TASK)) {
                return false;
            }
            scheduled |= type.equals(DelegatingErrorHandlingRunnable.class.getName());
        }
        return scheduled;
    }
}
