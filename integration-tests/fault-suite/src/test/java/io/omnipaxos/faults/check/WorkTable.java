package io.omnipaxos.faults.check;

import static java.util.stream.Collectors.toMap;

import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.application.Variant;
import io.omnipaxos.faults.application.Work;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts the scheduled times whose work was lost, repeated or overlapping, for each kind of fault and each variant. A
 * time belongs to the latest fault that struck it or an earlier time.
 */
public final class WorkTable {

    private static final String NO_FAULT = "NONE";

    private final History history;
    private final WorkHistory work;
    private final Map<String, Long> lastSigns;

    /** One call of a job's method. */
    private record Call(long time, long start, long end, boolean returned) {}

    public WorkTable(History history) {
        this.history = history;
        this.work = new WorkHistory(history);
        this.lastSigns = history.events().stream().collect(toMap(Event::source, Event::end, Math::max));
    }

    /** Returns a Markdown table and the outcomes of the guides' jobs, or nothing if no rows were read. */
    @Override
    public String toString() {
        if (!work.hasRows()) {
            return "";
        }
        StringJoiner text = new StringJoiner("\n", "\n", "");
        text.add("| fault | variant | times | lost | repeated | overlapping | seconds to resume, median / maximum |");
        text.add("|---|---|---|---|---|---|---|");
        Stream.concat(
                        Stream.of(NO_FAULT),
                        history.of(Kind.WORK_STRUCK).map(Event::subject).sorted())
                .distinct()
                .forEach(fault -> work.jobs().stream()
                        .map(Job::variant)
                        .distinct()
                        .forEach(variant -> text.add(row(fault, variant))));
        jobs(Variant.GUIDE).forEach(job -> text.add(job.name() + ": " + results(job)));
        return text.toString();
    }

    private String row(String fault, Variant variant) {
        List<WorkTime> times = jobs(variant)
                .flatMap(work::dueTimes)
                .filter(time ->
                        fault.equals(work.faultOf(time).map(Event::subject).orElse(NO_FAULT)))
                .toList();
        Map<Job, List<Call>> calls = jobs(variant).collect(toMap(job -> job, this::calls));
        return "| %s | %s | %d | %s | %s | %s | %s |"
                .formatted(
                        label(fault),
                        label(variant.name()),
                        times.size(),
                        count(times, time -> !time.missingItems().isEmpty()),
                        count(times, WorkTime::isRepeated),
                        count(times, time -> overlaps(time, calls.get(time.job()))),
                        resumption(fault, calls));
    }

    private Stream<Job> jobs(Variant variant) {
        return work.jobs().stream().filter(job -> job.variant() == variant);
    }

    private static long count(List<WorkTime> times, Predicate<WorkTime> condition) {
        return times.stream().filter(condition).count();
    }

    /** A call without an end lasts until the last event of its process. */
    private List<Call> calls(Job job) {
        return work.times(job)
                .flatMap(time -> time.of(Kind.WORK_BEGIN)
                        .map(begin -> time.ends()
                                .filter(end -> end.start() == begin.start())
                                .map(end ->
                                        new Call(time.time(), end.start(), end.end(), end.kind() == Kind.WORK_RETURNED))
                                .findFirst()
                                .orElseGet(() ->
                                        new Call(time.time(), begin.start(), lastSigns.get(begin.source()), false))))
                .toList();
    }

    /** Returns whether a call for the time began during another call. Different orders have different locks. */
    private static boolean overlaps(WorkTime time, List<Call> calls) {
        return time.of(Kind.WORK_BEGIN)
                .anyMatch(begin -> calls.stream()
                        .filter(other -> time.job().work() != Work.SHIP || other.time() == time.time())
                        .anyMatch(other -> other.start() < begin.start() && begin.start() < other.end()));
    }

    /** Measures from each fault until each job has returned from a later call whose time is complete. */
    private String resumption(String fault, Map<Job, List<Call>> calls) {
        List<Double> seconds = history.of(Kind.WORK_STRUCK)
                .filter(struck -> struck.subject().equals(fault))
                .flatMap(struck -> calls.keySet().stream()
                        .filter(job -> job.work() != Work.SHIP && job.work() != Work.CHECKED)
                        .flatMap(job -> calls.get(job).stream()
                                .filter(call -> call.returned() && call.start() > struck.end())
                                .filter(call ->
                                        work.at(job, call.time()).missingItems().isEmpty())
                                .map(call -> (call.end() - struck.end()) / 1e9)
                                .sorted()
                                .limit(1)))
                .sorted()
                .toList();
        return seconds.isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT, "%.1f / %.1f", seconds.get(seconds.size() / 2), seconds.get(seconds.size() - 1));
    }

    /** Counts the times by their outcomes and rows. */
    private Map<String, Long> results(Job job) {
        return work.dueTimes(job)
                .collect(Collectors.groupingBy(WorkTable::result, TreeMap::new, Collectors.counting()));
    }

    private static String result(WorkTime time) {
        Set<String> outcomes = new TreeSet<>(time.outcomes());
        return outcomes + " with " + time.rows().size() + " rows";
    }

    private static String label(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
