package io.omnipaxos.faults.check;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.faults.workload.Workload.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks that the workloads do their work. */
public final class Progress {

    /**
     * The time for recovery. A job waits 45 seconds for the run of a silent node. The rest is far above the usual few seconds, so that a busy
     * machine causes no failure.
     */
    public static final Duration BOUND = Duration.ofSeconds(45 + 60);

    private static final Duration LONGEST_MEAN_INTERVAL = Duration.ofSeconds(10);
    private static final int MINIMUM_EVENTS = 3;

    private Progress() {}

    /** Returns the work that was not done within the bound after the {@linkplain Group#due event} of a group. */
    public static List<String> missing(History history, Event due) {
        List<String> missing = new ArrayList<>();
        for (Workload workload : Workload.values()) {
            for (String subject : workload.subjects()) {
                if (due.kind() == workload.group().due()
                        && !occurs(history, due, event -> workload.recorded(event, subject))) {
                    missing.add(workload.label(subject));
                }
            }
        }
        for (String node : due.subject().split(",")) {
            if (!occurs(history, due, event -> event.kind() == Kind.WRITE && event.isFrom(node))) {
                missing.add("a write of " + node);
            }
            if (due.kind() == Kind.APPENDS_DUE
                    && !occurs(history, due, event -> event.kind() == Kind.ACKNOWLEDGED && event.isFrom(node))) {
                missing.add("an append of " + node);
            }
        }
        return missing;
    }

    /** Returns whether the run has this workload. */
    public static boolean isRequired(History history, Workload workload) {
        return workload.group() == Group.BASIC
                || history.of(workload.group().due()).findAny().isPresent();
    }

    private static boolean occurs(History history, Event due, Predicate<Event> work) {
        long deadline = due.end() + BOUND.toNanos();
        return history.since(due.end()).anyMatch(event -> event.end() <= deadline && work.test(event));
    }

    static Stream<Violation> stalls(History history) {
        return Stream.of(Group.values()).map(Group::due).flatMap(history::of).flatMap(due -> {
            List<String> missing = missing(history, due);
            return missing.isEmpty()
                    ? Stream.empty()
                    : Stream.of(new Violation("missing after " + BOUND.toSeconds() + " s: " + missing, due));
        });
    }

    static Stream<Violation> shortfalls(History history) {
        long end = history.events().stream().mapToLong(Event::end).max().orElse(0);
        long required = Math.max(MINIMUM_EVENTS, (end - history.origin()) / LONGEST_MEAN_INTERVAL.toNanos());
        List<Violation> violations = new ArrayList<>();
        for (Workload workload : Workload.values()) {
            for (String subject : workload.subjects()) {
                long count = history.events().stream()
                        .filter(event -> workload.recorded(event, subject))
                        .count();
                if (count < required && isRequired(history, workload)) {
                    violations.add(new Violation(
                            workload.label(subject) + " recorded " + count + " of " + required + " required events"));
                }
            }
        }
        return violations.stream();
    }
}
