package io.omnipaxos.spring.state;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An immutable copy of a map at one point in time.
 *
 * @param index the last applied log index; all maps share one sequence
 * @param values the decoded values, by key
 * @param undecodable the failure for each key whose value cannot be decoded
 */
public record MapEntries<V>(
        long index, SortedMap<String, V> values, SortedMap<String, UndecodableValueException> undecodable) {

    public MapEntries {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
        undecodable = Collections.unmodifiableSortedMap(new TreeMap<>(undecodable));
    }

    /** Returns all keys, including those whose values cannot be decoded. */
    public SortedSet<String> keys() {
        SortedSet<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(undecodable.keySet());
        return Collections.unmodifiableSortedSet(keys);
    }
}
