package io.omnipaxos.faults.shop;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.history.Recorder;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What the {@link Bystanders} of a node hold or run, according to their own records. */
public enum Activity {
    LOCK,
    NAME,
    RUN,
    /** Only the cluster's leader has it. */
    TASK;

    void begin(Recorder recorder) {
        recorder.record(Kind.ACTIVITY_BEGUN, name(), System.currentTimeMillis());
    }

    void end(Recorder recorder) {
        recorder.record(Kind.ACTIVITY_ENDED, name(), System.currentTimeMillis());
    }

    public boolean isInProgress(History history, String source) {
        return events(history, Kind.ACTIVITY_BEGUN, source).count()
                > events(history, Kind.ACTIVITY_ENDED, source).count();
    }

    /** Returns when it first ended in a process after an instant. */
    public Optional<Instant> endAfter(Instant time, History history, String source) {
        return events(history, Kind.ACTIVITY_ENDED, source)
                .map(event -> Instant.ofEpochMilli(event.value()))
                .filter(time::isBefore)
                .findFirst();
    }

    private Stream<Event> events(History history, Kind kind, String source) {
        return history.of(kind)
                .filter(event ->
                        event.source().equals(source) && event.subject().equals(name()));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
