package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.jobs.runtime.Run;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** Finds out what keeps a scheduler from running a due task. */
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
}
