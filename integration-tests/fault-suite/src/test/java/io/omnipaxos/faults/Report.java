package io.omnipaxos.faults;

import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.check.Rule;
import io.omnipaxos.faults.check.Violation;
import io.omnipaxos.faults.check.WorkTable;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.workload.Aim;
import io.omnipaxos.faults.workload.Effects;
import io.omnipaxos.faults.workload.KeyCatalog;
import io.omnipaxos.faults.workload.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of checking the history of a finished run. */
record Report(Settings settings, Path directory, History history) {

    private static final int VIOLATIONS_PER_RULE = 3;

    boolean isClean() {
        return Stream.of(Rule.values()).allMatch(rule -> rule.check(history).isEmpty());
    }

    String summary() {
        StringJoiner counts = new StringJoiner(", ");
        counts.add(history.of(Kind.FAULT).count() + " faults");
        for (Workload workload : Workload.values()) {
            long events = history.of(workload.kind())
                    .filter(event -> workload.subjects().contains(event.subject()))
                    .count();
            if (Progress.isRequired(history, workload)) {
                counts.add(events + " " + workload);
            }
        }
        history.of(Kind.TOTAL).forEach(total -> counts.add(finalState(total)));
        if (history.of(Kind.JOB_TOKEN).findAny().isPresent()) {
            counts.add(history.of(Kind.JOB_TOKEN).count() + " job starts on " + threads());
            counts.add("times without a start " + timesByDetail(Kind.JOB_PASSED));
            counts.add("unsuccessful runs " + timesByDetail(Kind.JOB_UNSUCCESSFUL));
        }
        if (history.of(Kind.KEYS_ORIGIN).findAny().isPresent()) {
            counts.add(keys());
        }
        return counts.toString() + new WorkTable(history);
    }

    private String keys() {
        List<Event> starts = history.of(Kind.CRON)
                .filter(start -> KeyCatalog.isKey(start.subject()))
                .toList();
        return "%d starts of %d keys, at most %d at once, %d rows of keys, %d attempts and %d successes of %d ids"
                .formatted(
                        starts.size(),
                        starts.stream().map(Event::subject).distinct().count(),
                        history.of(Kind.KEYS_RUNNING)
                                .mapToLong(Event::value)
                                .max()
                                .orElse(0),
                        history.of(Kind.KEY_ROW).count(),
                        history.of(Kind.ONCE_BEGIN).count(),
                        history.of(Kind.ONCE_DONE).count(),
                        history.bySubject(Kind.ONCE_DECLARED).size());
    }

    private String threads() {
        String kinds = history.of(Kind.THREADS)
                .map(event -> event.subject() + " threads of Java " + event.value())
                .distinct()
                .collect(Collectors.joining(" and "));
        return kinds + (settings.virtualThreads() ? " (SimpleAsyncTaskScheduler)" : " (pooled)");
    }

    /** Counts each time once, although every node reports it. */
    private Map<String, Integer> timesByDetail(Kind kind) {
        Map<String, Integer> counts = new TreeMap<>();
        for (List<Event> reports : history.bySubject(kind)) {
            int times =
                    (int) reports.stream().mapToLong(Event::value).distinct().count();
            counts.merge(reports.get(0).detail(), times, Integer::sum);
        }
        return counts;
    }

    private String finalState(Event total) {
        long rows = history.of(Kind.ROW)
                .filter(row -> row.subject().equals(Effects.JOB))
                .count();
        long omitted =
                history.of(Kind.JOB_SETTLED).mapToLong(Event::value).max().orElse(0);
        long failed =
                history.of(Kind.JOB_FAILURE).mapToLong(Event::value).distinct().count();
        return "a total of %d, %d rows of the job, %d times missed or skipped, %d failed"
                .formatted(total.value(), rows, omitted, failed);
    }

    String details() {
        StringJoiner text = new StringJoiner("\n");
        text.add("The fault suite failed. Repeat it with " + settings);
        text.add("History and logs: " + directory);
        text.add("Recorded: " + summary());
        text.add("Faults (times in seconds):");
        history.events().stream()
                .filter(event -> event.kind() == Kind.FAULT || event.kind() == Kind.RESTORE || isAim(event))
                .forEach(event -> text.add(line(event)));
        for (Rule rule : Rule.values()) {
            List<Violation> violations = rule.check(history);
            for (Violation violation : violations.subList(0, Math.min(violations.size(), VIOLATIONS_PER_RULE))) {
                text.add(rule + ": " + violation.message());
                violation.evidence().forEach(event -> text.add(line(event)));
            }
            if (violations.size() > VIOLATIONS_PER_RULE) {
                text.add(rule + ": " + (violations.size() - VIOLATIONS_PER_RULE) + " more violations");
            }
        }
        return text.toString();
    }

    private static boolean isAim(Event event) {
        return Stream.of(Aim.values()).anyMatch(aim -> aim.name().equals(event.subject()));
    }

    private String line(Event event) {
        return "  " + history.describe(event);
    }
}
