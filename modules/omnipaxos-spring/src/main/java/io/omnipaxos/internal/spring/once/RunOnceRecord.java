package io.omnipaxos.internal.spring.once;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The latest attempt of an id.
 *
 * @param generation the same for all attempts until the id is forgotten. A fenced transaction commits once for it
 * @param token of the attempt's lock
 * @param duration null until the attempt has ended
 * @param confirmedAt when a node last declared the id
 */
public record RunOnceRecord(
        String id,
        State state,
        long generation,
        long token,
        long pid,
        String host,
        Instant startedAt,
        @Nullable Duration duration,
        Instant confirmedAt,
        @Nullable String error) {

    private static final int FIELDS = 9;
    private static final int MAX_TEXT_LENGTH = 300;

    /** The names are stored. */
    public enum State {
        /** This node has deferred the work, and knows of no attempt. Never stored. */
        PENDING,
        /** The attempt has begun. Its node may have crashed since. */
        RUNNING,
        FAILED,
        COMPLETED
    }

    public boolean isCompleted() {
        return state == State.COMPLETED;
    }

    public @Nullable Instant endedAt() {
        return duration == null ? null : startedAt.plus(duration);
    }

    RunOnceRecord ended(Duration after, @Nullable String failure) {
        State outcome = failure == null ? State.COMPLETED : State.FAILED;
        return new RunOnceRecord(id, outcome, generation, token, pid, host, startedAt, after, confirmedAt, failure);
    }

    /** One field on each line. Later releases may append lines. */
    String encode() {
        return String.join(
                "\n",
                Long.toString(confirmedAt.toEpochMilli()),
                state.name(),
                Long.toString(generation),
                Long.toString(token),
                Long.toString(pid),
                line(host),
                Long.toString(startedAt.toEpochMilli()),
                duration == null ? "" : Long.toString(duration.toMillis()),
                error == null ? "" : line(error));
    }

    /** Changes the time of confirmation in a stored record, and keeps the lines of later releases. */
    static String confirmed(String stored, Instant time) {
        return time.toEpochMilli() + stored.substring(stored.indexOf('\n'));
    }

    /** Adds to a stored record where the transaction of its work was seen to have left its row. */
    static String withPlaceOfRow(String stored, String place) {
        return stored + "\n" + place;
    }

    /** Returns null unless the record has such a place. */
    static @Nullable String placeOfRow(String stored) {
        String[] lines = stored.split("\n", -1);
        return lines.length > FIELDS ? lines[FIELDS] : null;
    }

    /** Returns null if the text is not a record. */
    static @Nullable RunOnceRecord decode(String id, String stored) {
        String[] lines = stored.split("\n", -1);
        if (lines.length < FIELDS) {
            return null;
        }
        try {
            return new RunOnceRecord(
                    id,
                    State.valueOf(lines[1]),
                    Long.parseLong(lines[2]),
                    Long.parseLong(lines[3]),
                    Long.parseLong(lines[4]),
                    lines[5],
                    Instant.ofEpochMilli(Long.parseLong(lines[6])),
                    lines[7].isEmpty() ? null : Duration.ofMillis(Long.parseLong(lines[7])),
                    Instant.ofEpochMilli(Long.parseLong(lines[0])),
                    lines[8].isEmpty() ? null : lines[8]);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** A map refuses unpaired surrogates. */
    private static String line(String text) {
        StringBuilder line = new StringBuilder();
        text.codePoints()
                .limit(MAX_TEXT_LENGTH)
                .map(each ->
                        Character.isISOControl(each) || Character.getType(each) == Character.SURROGATE ? ' ' : each)
                .forEach(line::appendCodePoint);
        return line.toString();
    }
}
