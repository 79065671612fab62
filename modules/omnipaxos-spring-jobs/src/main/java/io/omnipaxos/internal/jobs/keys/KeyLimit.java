package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.support.heap.HeapBudget;
import io.omnipaxos.service.job.JobRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys that a node serves from a list that is too long. Keys with a past continue. The others follow in the order in which
 * they are due, so that due instants are worked off, which shortens the list.
 */
public final class KeyLimit {

    /** An idle key with a full history takes 2 kB, and about twice as much while all keys are due, listed or moved at once. */
    private static final long KEY_BYTES = 4 << 10;

    private final int configured;
    private final HeapBudget heap;
    private final LongSupplier room;
    private final AtomicInteger served = new AtomicInteger();

    /** @param configured the property {@code max-keys} */
    public KeyLimit(String job, int configured, HeapBudget heap) {
        this.configured = configured;
        this.heap = heap;
        this.room = heap.share(HeapBudget.Kind.KEYS, job, () -> served.get() * KEY_BYTES);
    }

    /**
     * @param retained keys beyond the limit whose records must stay, because their times would otherwise run again
     * @param excess what an operator is told, or null if all keys are served
     */
    record Selection(
            List<ListedKey> served,
            List<String> retained,
            @Nullable String excess) {}

    private record Ranked(ListedKey key, long due) {
        String text() {
            return key.key();
        }

        boolean hasPast() {
            return due == Long.MIN_VALUE;
        }
    }

    int configured() {
        return configured;
    }

    public int keys() {
        return (int) Math.min(configured, room.getAsLong() / KEY_BYTES);
    }

    Selection select(List<ListedKey> listed, Function<String, JobRecord> records, long now) {
        int limit;
        // Jobs that list their keys at the same time must not count on the same room.
        synchronized (heap) {
            limit = keys();
            served.set(Math.min(limit, listed.size()));
        }
        if (listed.size() <= limit) {
            return new Selection(listed, List.of(), null);
        }
        List<Ranked> ranked = new ArrayList<>(listed.size());
        for (ListedKey key : listed) {
            ranked.add(new Ranked(key, due(key, records.apply(key.key()), now)));
        }
        ranked.sort(Comparator.comparingLong(Ranked::due).thenComparing(Ranked::text));
        return new Selection(
                ranked.stream().limit(limit).map(Ranked::key).toList(),
                ranked.stream()
                        .skip(limit)
                        .filter(Ranked::hasPast)
                        .map(Ranked::text)
                        .toList(),
                describe(listed.size()));
    }

    /** An instant that has not started loses nothing with its record. */
    private static long due(ListedKey key, JobRecord record, long now) {
        if (key.value() instanceof Instant instant && record.totals().started() == 0 && !record.paused()) {
            return instant.getEpochSecond();
        }
        return record.isEmpty() ? now / 1000 : Long.MIN_VALUE;
    }

    public String describe(int listed) {
        String cause = keys() < configured
                ? "the heap, which it shares with maps, locks and other keyed jobs, holds only " + keys()
                        + ", which is less than omnipaxos.scheduling.max-keys. List fewer keys, or increase the heap with -Xmx"
                : "omnipaxos.scheduling.max-keys is " + configured + ". List fewer keys, or raise the limit";
        return "The key supplier returned " + listed + " keys, but " + cause;
    }
}
