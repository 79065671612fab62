package io.omnipaxos.faults.check;

import static java.util.stream.Collectors.toSet;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import java.util.Set;
import java.util.stream.Stream;

/** Checks what follows a run that hangs beyond its timeout. */
public final class Hangs {

    private Hangs() {}

    /** Returns whether a run with a higher token has committed while the run hung, and within the bound. */
    public static boolean isReplaced(History history, Event hang) {
        long token = ofRun(history, Kind.JOB_TOKEN, hang)
                .mapToLong(JobTimes::token)
                .findFirst()
                .orElseThrow();
        Set<Long> successors = ofJob(history, Kind.JOB_TOKEN, hang)
                .filter(start -> JobTimes.token(start) > token)
                .map(Event::value)
                .collect(toSet());
        long deadline = ofRun(history, Kind.HANG_END, hang)
                .mapToLong(Event::start)
                .reduce(hang.end() + Progress.BOUND.toNanos(), Math::min);
        return ofJob(history, Kind.JOB_COMMIT, hang)
                .anyMatch(commit -> successors.contains(commit.value()) && commit.end() < deadline);
    }

    static Stream<Violation> blockedSchedules(History history) {
        return history.of(Kind.HANG)
                .filter(hang -> !isReplaced(history, hang))
                .map(hang ->
                        new Violation(hang.subject() + " did not continue with a new token while a run hung", hang));
    }

    static Stream<Violation> lateWrites(History history) {
        return history.of(Kind.HANG)
                .flatMap(hang -> ofRun(history, Kind.ROW, hang)
                        .map(row -> new Violation(hang.subject() + " committed the write of a hung run", hang, row)));
    }

    private static Stream<Event> ofRun(History history, Kind kind, Event hang) {
        return ofJob(history, kind, hang).filter(event -> event.value() == hang.value());
    }

    private static Stream<Event> ofJob(History history, Kind kind, Event hang) {
        return history.of(kind).filter(event -> event.job().equals(hang.job()));
    }
}
