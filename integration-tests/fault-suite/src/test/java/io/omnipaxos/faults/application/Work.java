package io.omnipaxos.faults.application;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The kinds of work. Each is due once per period, and most take half of it. Times are in epoch seconds. */
public enum Work {
    /** Many writes in one transaction. The method declares {@link InterruptedException}. */
    DECLARES,
    /** The same, but it restores the interrupt flag and returns. */
    RESTORES,
    /** The same, but it swallows an interrupt and continues with the next item. */
    SWALLOWS,
    /** The same, but it wraps an interrupt in an unchecked exception. */
    WRAPS,
    /** Throws a checked exception before its writes, at every third time. */
    CHECKED,
    /** Throws a checked exception in its first attempt, and has retry advice. */
    RETRIED,
    /** Has a transaction and a {@code catch} per item. One item is invalid. */
    LOOP,
    /** The same without {@code rerunInterrupted}, so that no rerun supplies what a run has left out. */
    BATCH,
    /** Fills an outbox, and sends each message before a transaction removes it. */
    OUTBOX,
    /** Locks a row. On request, it then executes a statement that outlasts its timeout. */
    REPORT,
    /** Writes one item. On request, it first computes for longer than a fault lasts, without the database. */
    COMPUTES,
    /** Is called on all nodes, and writes under a lock. An asynchronous after-commit listener writes the second item. */
    SHIP,
    /** The job of a guide. */
    BILL;

    public static final int PERIOD = 4;

    static final String CRON = "*/" + PERIOD + " * * * * *";
    static final int ITEMS = 20;
    static final int INVALID_ITEM = 3;

    /** Returns the latest time that was due. A timer can fire slightly early. */
    public static long currentTime() {
        return Instant.now().plusMillis(50).getEpochSecond() / PERIOD * PERIOD;
    }

    /** Returns the items that undisturbed work writes for a time. */
    public List<Integer> items(long time) {
        return switch (this) {
            case REPORT, COMPUTES -> List.of(0);
            case SHIP -> List.of(0, 1);
            case LOOP, BATCH ->
                IntStream.range(0, ITEMS)
                        .filter(item -> item != INVALID_ITEM)
                        .boxed()
                        .toList();
            default ->
                failsAt(time) ? List.of() : IntStream.range(0, ITEMS).boxed().toList();
        };
    }

    public boolean failsAt(long time) {
        return this == CHECKED && time / PERIOD % 3 == 0;
    }

    public boolean isOneTransaction() {
        return this != LOOP && this != BATCH && this != OUTBOX && this != SHIP;
    }

    String method() {
        return name().toLowerCase(Locale.ROOT);
    }
}
