package io.omnipaxos.spring.scheduling;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** Finds out why a scheduler does not run a due task. */
final class SchedulerProbe {

    private static final int MAX_LISTED = 5;

    /** The packages whose code lies between a scheduler thread and the application's task. */
    private static final List<String> INFRASTRUCTURE = List.of(
            "java.",
            "jdk.",
            "org.springframework.",
            "io.micrometer.",
            "io.omnipaxos.spring.",
            "io.omnipaxos.internal.",
            "io.omnipaxos.leadership.");

    private SchedulerProbe() {}

    /** Whether the task's scheduler refuses an empty task. */
    static boolean rejects(JobTask task) {
        Trigger once = context ->
                context.lastScheduledExecution() == null ? task.clock().instant() : null;
        try {
            Future<?> unused = task.scheduler().schedule(new EmptyTask(task.qualifier()), once);
            return false;
        } catch (RejectedExecutionException rejected) {
            return true;
        }
    }

    /** Names the jobs and the code that occupy the threads of its schedulers. May be empty. */
    static String blockers(Collection<Job> jobs) {
        List<String> blockers = new ArrayList<>();
        jobs.stream()
                .filter(job -> job.activeRuns().stream().anyMatch(Run::holdsSchedulerThread))
                .forEach(job -> blockers.add("the job " + job.name()));
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            String task = scheduledTask(stack);
            if (task != null) {
                blockers.add(task + " on the thread " + thread.getName());
            }
        });
        return blockers.isEmpty()
                ? ""
                : blockers.stream().limit(MAX_LISTED).collect(Collectors.joining(", ", "Now running: ", ""));
    }

    /** The outermost method of the application that a scheduler has called, or null for another kind of thread. */
    private static @Nullable String scheduledTask(StackTraceElement[] stack) {
        String outermost = null;
        for (StackTraceElement frame : stack) {
            String type = frame.getClassName();
            if (type.equals(ScheduledMethodRunnable.class.getName())
                    || type.equals(DelegatingErrorHandlingRunnable.class.getName())) {
                return outermost;
            }
            if (!type.contains("$$") && INFRASTRUCTURE.stream().noneMatch(type::startsWith)) {
                outermost = type + "." + frame.getMethodName() + "()";
            }
        }
        return null;
    }

    /** @param qualifier selects the scheduler */
    private record EmptyTask(@Nullable String qualifier) implements SchedulingAwareRunnable {

        @Override
        public void run() {}

        @Override
        public @Nullable String getQualifier() {
            return qualifier;
        }
    }
}
