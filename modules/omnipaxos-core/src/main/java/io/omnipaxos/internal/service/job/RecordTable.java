package io.omnipaxos.internal.service.job;

import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Holds the records by name. Those of keys are {@linkplain PackedRecord packed}, so two reads may return different instances. One
 * thread writes, and any thread reads.
 */
final class RecordTable {

    /** A power of two, and more than the keys that a node starts at once. */
    private static final int CACHED = 512;

    private final NameIndex<Cell> byName = new NameIndex<>();

    /** The records that were used last, by the hash of their name. */
    private final AtomicReferenceArray<@Nullable Unpacked> cache = new AtomicReferenceArray<>(CACHED);

    private final PackedErrors errors = new PackedErrors();

    /** Lets a record change without a search in the sorted map. */
    private static final class Cell {

        /** A {@link JobRecord} or a {@link PackedRecord}. */
        volatile Object record;

        Cell(Object record) {
            this.record = record;
        }
    }

    private record Unpacked(PackedRecord packed, JobRecord record) {}

    JobRecord get(String name) {
        Cell cell = byName.get(name);
        Object stored = cell == null ? JobRecord.EMPTY : cell.record;
        if (!(stored instanceof PackedRecord packed)) {
            return (JobRecord) stored;
        }
        Unpacked cached = cache.get(slot(name));
        if (cached == null || !cached.packed().equals(packed)) {
            cached = new Unpacked(packed, packed.unpack(errors));
            cache.set(slot(name), cached);
        }
        return cached.record();
    }

    JobRecord outline(String name) {
        Cell cell = byName.get(name);
        Object stored = cell == null ? JobRecord.EMPTY : cell.record;
        if (!(stored instanceof PackedRecord packed)) {
            return (JobRecord) stored;
        }
        Unpacked cached = cache.get(slot(name));
        return cached != null && cached.packed().equals(packed) ? cached.record() : packed.unpackWithoutErrors();
    }

    /** An empty record is removed. */
    void put(String name, JobRecord record) {
        if (record.isEmpty()) {
            byName.remove(name);
            return;
        }
        Cell cell = byName.get(name);
        Object stored = KeyNames.isKey(name) ? pack(name, record, cell) : record;
        if (cell != null) {
            cell.record = stored;
            return;
        }
        byName.put(name, new Cell(stored));
    }

    private PackedRecord pack(String name, JobRecord record, @Nullable Cell former) {
        List<String> thrown = PackedErrors.of(record);
        PackedRecord packed = new PackedRecord(
                record,
                former != null
                                && former.record instanceof PackedRecord known
                                && thrown.equals(PackedErrors.of(get(name)))
                        ? known.errors
                        : errors.pack(thrown));
        cache.set(slot(name), new Unpacked(packed, record));
        return packed;
    }

    private static int slot(String name) {
        int hash = name.hashCode();
        return (hash ^ (hash >>> 9)) & (CACHED - 1);
    }

    /** Returns a live view, which unpacks a record when its value is read. A scan does not displace the cached records. */
    SortedMap<String, JobRecord> view() {
        return Collections.unmodifiableSortedMap(new View(byName.sorted()));
    }

    /** As {@link #view}, but of the records as they are now. */
    SortedMap<String, JobRecord> copy() {
        SortedMap<String, Cell> copy = new TreeMap<>(byName.sorted());
        copy.replaceAll((name, cell) -> new Cell(cell.record));
        return new View(copy);
    }

    private JobRecord unpack(Cell cell) {
        Object stored = cell.record;
        return stored instanceof PackedRecord packed ? packed.unpack(errors) : (JobRecord) stored;
    }

    @SuppressWarnings("JdkObsolete") // The type of JobService.records().
    private final class View extends AbstractMap<String, JobRecord> implements SortedMap<String, JobRecord> {

        private final SortedMap<String, Cell> stored;

        View(SortedMap<String, Cell> stored) {
            this.stored = stored;
        }

        @Override
        public @Nullable JobRecord get(Object name) {
            Cell found = stored.get(name);
            return found == null ? null : unpack(found);
        }

        @Override
        public boolean containsKey(Object name) {
            return stored.containsKey(name);
        }

        @Override
        public boolean isEmpty() {
            return stored.isEmpty();
        }

        @Override
        public Set<String> keySet() {
            return stored.keySet();
        }

        @Override
        public Collection<JobRecord> values() {
            return new AbstractCollection<>() {
                @Override
                public Iterator<JobRecord> iterator() {
                    return Spliterators.iterator(spliterator());
                }

                // The inherited one would expect the size to stay the same.
                @Override
                public Spliterator<JobRecord> spliterator() {
                    return stored.values().stream()
                            .map(RecordTable.this::unpack)
                            .spliterator();
                }

                @Override
                public int size() {
                    return stored.size();
                }
            };
        }

        @Override
        public Set<Map.Entry<String, JobRecord>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<String, JobRecord>> iterator() {
                    return Spliterators.iterator(spliterator());
                }

                @Override
                public Spliterator<Map.Entry<String, JobRecord>> spliterator() {
                    return stored.entrySet().stream()
                            .map(entry -> Map.entry(entry.getKey(), unpack(entry.getValue())))
                            .spliterator();
                }

                @Override
                public int size() {
                    return stored.size();
                }
            };
        }

        @Override
        public @Nullable Comparator<? super String> comparator() {
            return null;
        }

        @Override
        public SortedMap<String, JobRecord> subMap(String from, String to) {
            return new View(stored.subMap(from, to));
        }

        @Override
        public SortedMap<String, JobRecord> headMap(String to) {
            return new View(stored.headMap(to));
        }

        @Override
        public SortedMap<String, JobRecord> tailMap(String from) {
            return new View(stored.tailMap(from));
        }

        @Override
        public String firstKey() {
            return stored.firstKey();
        }

        @Override
        public String lastKey() {
            return stored.lastKey();
        }
    }
}
