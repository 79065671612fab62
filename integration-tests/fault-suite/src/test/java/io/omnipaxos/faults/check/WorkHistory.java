package io.omnipaxos.faults.check;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.application.Work;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The events of the application's work, by job and scheduled time. */
final class WorkHistory {

    private final History history;
    private final List<Job> jobs;
    private final List<Event> faults;
    private final Map<String, TreeMap<Long, List<Event>>> events;
    private final Map<String, Long> lastSigns = new HashMap<>();

    WorkHistory(History history) {
        this.history = history;
        this.jobs = history.of(Kind.WORK_SELECTED)
                .flatMap(selected -> Job.Selection.valueOf(selected.subject()).jobs().stream())
                .toList();
        this.faults = history.of(Kind.WORK_STRUCK).toList();
        // The rows cannot contain what happened after they were read.
        long end = history.of(Kind.WORK_ROWS_READ).mapToLong(Event::start).min().orElse(Long.MAX_VALUE);
        this.events = history.events().stream()
                .filter(event -> event.kind().name().startsWith("WORK_"))
                .filter(event -> event.end() < end || event.kind() == Kind.WORK_ROWS)
                .collect(groupingBy(Event::job, groupingBy(Event::value, TreeMap::new, toList())));
    }

    List<Job> jobs() {
        return jobs;
    }

    boolean hasRows() {
        return history.of(Kind.WORK_ROWS_READ).findAny().isPresent();
    }

    /** Returns whether this is a finished run of the comparison with ShedLock. */
    boolean isComparison() {
        return hasRows() && jobs.equals(Job.Selection.COMPARISON.jobs());
    }

    WorkTime at(Job job, long time) {
        return new WorkTime(job, time, eventsOf(job).getOrDefault(time, List.of()));
    }

    /** Returns the times for which the job has any event or row. */
    Stream<WorkTime> times(Job job) {
        return eventsOf(job).keySet().stream().map(time -> at(job, time));
    }

    List<Call> calls(Job job) {
        return times(job)
                .flatMap(time -> time.of(Kind.WORK_BEGIN)
                        .map(begin -> time.ends()
                                .filter(end -> end.start() == begin.start())
                                .map(end -> new Call(begin, end.end(), end.kind() == Kind.WORK_RETURNED))
                                .findFirst()
                                .orElseGet(() -> new Call(begin, lastSign(begin.source()), false))))
                .toList();
    }

    private long lastSign(String source) {
        return lastSigns.computeIfAbsent(
                source,
                key -> history.events().stream()
                        .filter(event -> event.source().equals(source))
                        .mapToLong(Event::end)
                        .max()
                        .orElseThrow());
    }

    /** Returns each time from the first that all jobs have after their warm-up, up to the last recovery. */
    Stream<WorkTime> dueTimes(Job job) {
        long first = jobs.stream()
                .mapToLong(
                        any -> times(any).mapToLong(WorkTime::time).findFirst().orElse(Long.MAX_VALUE))
                .max()
                .orElseThrow();
        LongSummaryStatistics dues =
                history.of(Kind.WORK_DUE).mapToLong(Event::value).summaryStatistics();
        return LongStream.iterate(
                        Math.max(first, dues.getMin()), time -> time < dues.getMax(), time -> time + Work.PERIOD)
                .mapToObj(time -> at(job, time));
    }

    /** Returns the latest fault that struck at or before a time, or before the end of a late call for it. */
    Optional<Event> faultOf(WorkTime time) {
        return faults.stream()
                .filter(fault -> fault.value() <= time.time() || time.ends().anyMatch(end -> end.end() > fault.end()))
                .reduce((earlier, later) -> later);
    }

    private TreeMap<Long, List<Event>> eventsOf(Job job) {
        return events.getOrDefault(job.name(), new TreeMap<>());
    }
}
