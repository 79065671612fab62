package io.omnipaxos.internal.service.map;

import io.omnipaxos.internal.protocol.cbor.Utf8;
import io.omnipaxos.internal.service.map.MapResult.Outcome;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * All maps by name, with their values as bytes, which never change. Sorted, so that the same content is always written
 * in the same way. A map without entries is none. Not safe for use by several threads.
 */
final class MapContents {

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Heap per entry besides key and value: object headers, a tree node, and its copy while a snapshot is written. */
    private static final int ENTRY_OVERHEAD = 144;

    private static final int MAP_OVERHEAD = 256;

    private final SortedMap<String, StoredMap> maps = new TreeMap<>();
    private long fingerprint;
    private long footprint;

    /** The content of one map, empty if there is none. A view that must not be changed. */
    SortedMap<String, byte[]> of(String map) {
        StoredMap stored = maps.get(map);
        return stored == null ? Collections.emptySortedMap() : stored.values;
    }

    /** The names of all maps, sorted. A view that must not be changed. */
    Set<String> names() {
        return maps.keySet();
    }

    /** A copy that later commands do not change. */
    MapContents copy() {
        MapContents copy = new MapContents();
        maps.forEach((name, map) -> copy.maps.put(name, new StoredMap(map)));
        copy.fingerprint = fingerprint;
        copy.footprint = footprint;
        return copy;
    }

    /** A checksum of all entries, whatever their order; kept up to date, as nodes of several releases compare it. */
    long fingerprint() {
        return fingerprint;
    }

    /** The estimated heap use of all maps, in bytes. */
    long footprint() {
        return footprint;
    }

    static long footprint(String key, byte @Nullable [] value) {
        return value == null ? 0 : ENTRY_OVERHEAD + 2L * key.length() + value.length;
    }

    static long footprint(String map) {
        return MAP_OVERHEAD + 2L * map.length();
    }

    /** By how many bytes a command would increase the footprint. */
    long growth(MapCommand command) {
        byte[] present = of(command.map()).get(command.key());
        if (!command.appliesTo(present)) {
            return 0;
        }
        long newMap = maps.containsKey(command.map()) ? 0 : footprint(command.map());
        return newMap + footprint(command.key(), command.value()) - footprint(command.key(), present);
    }

    void put(String map, String key, byte[] value) {
        StoredMap stored = maps.get(map);
        if (stored == null) {
            stored = new StoredMap();
            maps.put(map, stored);
            footprint += footprint(map);
        }
        byte[] previous = stored.put(key, value);
        fingerprint += checksum(map, key, value) - checksum(map, key, previous);
        footprint += footprint(key, value) - footprint(key, previous);
    }

    MapResult apply(MapCommand command) {
        byte[] present = of(command.map()).get(command.key());
        if (!command.appliesTo(present)) {
            return new MapResult(Outcome.NOT_APPLIED, present);
        }
        byte[] value = command.value();
        if (value == null) {
            remove(command.map(), command.key());
            return new MapResult(Outcome.APPLIED, present);
        }
        Outcome refusal = refusal(command, value, present);
        if (refusal != null) {
            return new MapResult(refusal, present);
        }
        put(command.map(), command.key(), value);
        return new MapResult(Outcome.APPLIED, present);
    }

    /** A map that is over its limits, as another node has higher ones, may still shrink. */
    private @Nullable Outcome refusal(MapCommand command, byte[] value, byte @Nullable [] present) {
        StoredMap map = maps.getOrDefault(command.map(), new StoredMap());
        Integer maxEntries = command.maxEntries();
        if (present == null && maxEntries != null && map.values.size() >= maxEntries) {
            return Outcome.TOO_MANY_ENTRIES;
        }
        long growth = weight(command.key(), value) - weight(command.key(), present);
        Long maxBytes = command.maxBytes();
        return growth > 0 && maxBytes != null && map.bytes + growth > maxBytes ? Outcome.TOO_MANY_BYTES : null;
    }

    private void remove(String map, String key) {
        StoredMap stored = maps.get(map);
        if (stored != null) {
            byte[] removed = stored.remove(key);
            fingerprint -= checksum(map, key, removed);
            footprint -= footprint(key, removed);
            if (stored.values.isEmpty()) {
                maps.remove(map);
                footprint -= footprint(map);
            }
        }
    }

    private static long checksum(String map, String key, byte @Nullable [] value) {
        if (value == null) {
            return 0;
        }
        CRC32C place = new CRC32C();
        place.update(Utf8.encode(map));
        place.update(0);
        place.update(Utf8.encode(key));
        CRC32C content = new CRC32C();
        content.update(value);
        return (place.getValue() << Integer.SIZE | content.getValue()) * MULTIPLIER;
    }

    private static long weight(String key, byte @Nullable [] value) {
        return value == null ? 0 : Utf8.encode(key).length + value.length;
    }

    private static final class StoredMap {
        private final SortedMap<String, byte[]> values;
        private long bytes;

        StoredMap() {
            this.values = new TreeMap<>();
        }

        StoredMap(StoredMap copied) {
            this.values = new TreeMap<>(copied.values);
            this.bytes = copied.bytes;
        }

        byte @Nullable [] put(String key, byte[] value) {
            byte[] previous = values.put(key, value);
            bytes += weight(key, value) - weight(key, previous);
            return previous;
        }

        byte @Nullable [] remove(String key) {
            byte[] previous = values.remove(key);
            bytes -= weight(key, previous);
            return previous;
        }
    }
}
