package io.omnipaxos.faults.check;

import static java.util.stream.Collectors.toSet;

import io.omnipaxos.faults.application.Drop;
import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.application.Work;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The events and rows of one job for one scheduled time. */
record WorkTime(Job job, long time, List<Event> events) {

    Stream<Event> of(Kind kind) {
        return events.stream().filter(event -> event.kind() == kind);
    }

    /** Returns the calls of the job's method that have ended. */
    Stream<Event> ends() {
        return Stream.concat(of(Kind.WORK_RETURNED), of(Kind.WORK_THREW));
    }

    /** Returns everything that was reported for it. A rerun or a late result adds a second outcome. */
    Set<String> outcomes() {
        return of(Kind.WORK_OUTCOME).map(Event::detail).collect(toSet());
    }

    /** Returns the item of each row, in ascending order. */
    List<Integer> rows() {
        return of(Kind.WORK_ROWS)
                .flatMap(rows -> Stream.of(rows.detail().split(",")))
                .map(Integer::valueOf)
                .toList();
    }

    private List<Integer> sent() {
        return of(Kind.WORK_SENT).map(sent -> Integer.valueOf(sent.detail())).toList();
    }

    /** Returns the items without a row or, for the outbox, without a message. */
    List<Integer> missingItems() {
        List<Integer> rows = rows();
        List<Integer> sent = job.work() == Work.OUTBOX ? sent() : rows;
        return job.work().items(time).stream()
                .filter(item -> !rows.contains(item) || !sent.contains(item))
                .toList();
    }

    /** Returns whether a successful run may lack an item. */
    boolean excuses(int item) {
        if (job.work() == Work.SHIP) {
            // A crash can lose an after-commit listener.
            return item > 0;
        }
        return dropped(item, Drop.OTHER) || (!job.variant().isFenced() && dropped(item, Drop.DISCONNECTED));
    }

    private boolean dropped(int item, Drop cause) {
        return of(Kind.WORK_DROPPED).anyMatch(drop -> drop.detail().equals(item + ":" + cause));
    }

    boolean hasRepeatedRows() {
        return hasDuplicates(rows());
    }

    boolean hasRepeatedMessages() {
        return hasDuplicates(sent());
    }

    boolean hasBegun() {
        return of(Kind.WORK_BEGIN).findAny().isPresent();
    }

    /** Returns whether its work has begun, and an item is missing at the end. */
    boolean isLost() {
        return hasBegun() && !missingItems().isEmpty();
    }

    private static boolean hasDuplicates(List<Integer> items) {
        return Set.copyOf(items).size() < items.size();
    }

    Violation violation(String message) {
        return new Violation(
                job.name() + " at " + time + " " + message,
                events.stream().filter(event -> event.kind() != Kind.WORK_SENT).toList());
    }
}
