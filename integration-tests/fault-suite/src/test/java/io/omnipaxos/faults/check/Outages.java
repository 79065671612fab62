package io.omnipaxos.faults.check;

import io.omnipaxos.faults.application.Variant;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.workload.Workload;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that a database outage that all nodes share moves nothing. Each outage counts until the next fault. */
final class Outages {

    private static final Set<String> FAULTS = Set.of("DATABASE_OUTAGE", "DATABASE_FAILOVER");

    private Outages() {}

    static boolean isOutage(Event fault) {
        return FAULTS.contains(fault.subject());
    }

    static Stream<Violation> changes(History history) {
        WorkHistory work = new WorkHistory(history);
        if (!work.isComparison()) {
            return Stream.empty();
        }
        return history.of(Kind.WORK_STRUCK).filter(Outages::isOutage).flatMap(outage -> {
            long end = history.of(Kind.WORK_STRUCK)
                    .mapToLong(Event::start)
                    .filter(start -> start > outage.start())
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            return Stream.concat(newTokens(history, outage, end), overlaps(work, outage, end));
        });
    }

    /** The lock is left out, because its holders take turns. */
    private static Stream<Violation> newTokens(History history, Event outage, long end) {
        return history.bySubject(Kind.HOLD).stream()
                .filter(samples ->
                        !Workload.LOCKS.subjects().contains(samples.get(0).subject()))
                .flatMap(samples -> samples.stream()
                        .filter(sample -> sample.end() < outage.start())
                        .reduce((earlier, later) -> later)
                        .flatMap(before -> samples.stream()
                                .filter(sample -> sample.start() > outage.end() && sample.end() < end)
                                .filter(sample -> sample.value() != before.value())
                                .findFirst()
                                .map(after -> new Violation(
                                        after.subject() + " has a new token after an outage", before, outage, after)))
                        .stream());
    }

    private static Stream<Violation> overlaps(WorkHistory work, Event outage, long end) {
        return work.jobs().stream()
                .filter(job -> job.variant() != Variant.SHEDLOCK)
                .flatMap(job -> {
                    List<Call> calls = work.calls(job);
                    return calls.stream()
                            .filter(call -> call.start() > outage.end() && call.start() < end)
                            .flatMap(call -> calls.stream()
                                    .filter(call::beginsDuring)
                                    .map(earlier -> new Violation(
                                            job.name() + " ran beside itself after an outage",
                                            earlier.begin(),
                                            outage,
                                            call.begin())));
                });
    }
}
