package io.omnipaxos.faults.check;

import static java.util.stream.Collectors.toMap;

import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.application.Variant;
import io.omnipaxos.faults.application.Work;
import io.omnipaxos.faults.cluster.Cluster;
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

    public WorkTable(History history) {
        this.history = history;
        this.work = new WorkHistory(history);
    }

    /** Returns a Markdown table and the outcomes of the guides' jobs, or nothing if no rows were read. */
    @Override
    public String toString() {
        if (!work.hasRows()) {
            return "";
        }
        StringJoiner text = new StringJoiner("\n", "\n", "");
        text.add(
                "| fault | variant | times | lost | not begun | repeated | sent twice | overlapping | seconds to resume, median / maximum |");
        text.add("|---|---|---|---|---|---|---|---|---|");
        Stream.concat(
                        Stream.of(NO_FAULT),
                        history.of(Kind.WORK_STRUCK).map(Event::subject).sorted())
                .distinct()
                .forEach(fault -> work.jobs().stream()
                        .map(Job::variant)
                        .distinct()
                        .forEach(variant -> text.add(row(fault, variant))));
        String leases = leasesAfterKills();
        if (!leases.isEmpty()) {
            text.add("Leases from a kill until a fenced job begins again, median / maximum: " + leases);
        }
        jobs(Variant.GUIDE).forEach(job -> text.add(job.name() + ": " + results(job)));
        return text.toString();
    }

    private String row(String fault, Variant variant) {
        List<WorkTime> times = jobs(variant)
                .flatMap(work::dueTimes)
                .filter(time ->
                        fault.equals(work.faultOf(time).map(Event::subject).orElse(NO_FAULT)))
                .toList();
        Map<Job, List<Call>> calls = jobs(variant).collect(toMap(job -> job, work::calls));
        return "| %s | %s | %d | %s | %s | %s | %s | %s | %s |"
                .formatted(
                        label(fault),
                        label(variant.name()),
                        times.size(),
                        count(times, WorkTime::isLost),
                        // Every variant skips times during a long computation.
                        count(times, time -> !time.hasBegun() && time.job().work() != Work.COMPUTES),
                        count(times, WorkTime::hasRepeatedRows),
                        count(times, WorkTime::hasRepeatedMessages),
                        count(times, time -> overlaps(time, calls.get(time.job()))),
                        resumption(fault, calls));
    }

    private Stream<Job> jobs(Variant variant) {
        return work.jobs().stream().filter(job -> job.variant() == variant);
    }

    private static long count(List<WorkTime> times, Predicate<WorkTime> condition) {
        return times.stream().filter(condition).count();
    }

    /** Returns whether a call for the time began during another call. Different orders have different locks. */
    private static boolean overlaps(WorkTime time, List<Call> calls) {
        return calls.stream()
                .filter(call -> call.time() == time.time())
                .anyMatch(call -> calls.stream()
                        .filter(other -> time.job().work() != Work.SHIP || other.time() == time.time())
                        .anyMatch(call::beginsDuring));
    }

    /** Measures from each fault until each job has returned from a later call whose time is complete. */
    private String resumption(String fault, Map<Job, List<Call>> calls) {
        return medianAndMaximum(
                "%.1f / %.1f",
                history.of(Kind.WORK_STRUCK)
                        .filter(struck -> struck.subject().equals(fault))
                        .flatMap(struck -> calls.keySet().stream()
                                .filter(job -> !Set.of(Work.SHIP, Work.CHECKED, Work.COMPUTES)
                                        .contains(job.work()))
                                .flatMap(job -> calls.get(job).stream()
                                        .filter(call -> call.returned() && call.start() > struck.end())
                                        .filter(call -> work.at(job, call.time())
                                                .missingItems()
                                                .isEmpty())
                                        .map(call -> (call.end() - struck.end()) / 1e9)
                                        .sorted()
                                        .limit(1))));
    }

    /** Measures from each kill until each fenced job whose call it ended begins again. */
    private String leasesAfterKills() {
        return medianAndMaximum(
                "%.2f / %.2f",
                history.of(Kind.WORK_STRUCK)
                        .filter(struck -> struck.subject().equals("KILL_IN_RUN"))
                        .flatMap(kill -> jobs(Variant.FENCED)
                                .filter(job -> job.work() != Work.SHIP)
                                .map(work::calls)
                                .filter(calls -> calls.stream()
                                        .anyMatch(call -> call.time() == kill.value() && !call.returned()))
                                .flatMap(calls -> calls.stream()
                                        .filter(call -> call.start() > kill.end())
                                        .map(call -> (double) (call.start() - kill.end()) / Cluster.LEASE.toNanos())
                                        .sorted()
                                        .limit(1))));
    }

    private static String medianAndMaximum(String format, Stream<Double> values) {
        List<Double> sorted = values.sorted().toList();
        return sorted.isEmpty()
                ? ""
                : String.format(Locale.ROOT, format, sorted.get(sorted.size() / 2), sorted.get(sorted.size() - 1));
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
