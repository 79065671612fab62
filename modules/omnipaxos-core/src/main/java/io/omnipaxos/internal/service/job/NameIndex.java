package io.omnipaxos.internal.service.job;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Values by the name of a job or key, in order. One thread writes, and any thread reads. */
final class NameIndex<V> {

    private final SortedMap<String, V> sorted = new ConcurrentSkipListMap<>();

    /** The same values. Each step of a job reads its own, and a search among thousands of keys would be most of its cost. */
    private final Map<String, V> hashed = Collections.synchronizedMap(new LinkedHashMap<>());

    @Nullable
    V get(String name) {
        return hashed.get(name);
    }

    void put(String name, V value) {
        // The scheduler keeps the name of each key too.
        String shared = name.intern();
        hashed.put(shared, value);
        sorted.put(shared, value);
    }

    void remove(String name) {
        sorted.remove(name);
        hashed.remove(name);
    }

    /** Returns a live view, which the caller must not change. */
    SortedMap<String, V> sorted() {
        return sorted;
    }
}
