package io.omnipaxos.spring.state;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Remembers from which bytes each value was decoded, for as long as the application holds that instance. A class that fills a
 * missing property with a timestamp or a random id decodes the same bytes differently each time, so comparing contents cannot
 * recognize a value that was just read. Thread-safe.
 */
final class ValueOrigins {

    private final Map<Instance, Long> checksums = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    void add(Object value, byte[] bytes) {
        if (value instanceof String || value instanceof Number || value instanceof Boolean) {
            return;
        }
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            checksums.remove(gone);
        }
        checksums.put(new Instance(value, collected), checksum(bytes));
    }

    boolean wasDecodedFrom(Object value, byte[] bytes) {
        Long origin = checksums.get(new Instance(value, null));
        return origin != null && origin == checksum(bytes);
    }

    /** Keeping the bytes themselves would retain overwritten values. */
    private static long checksum(byte[] bytes) {
        CRC32C high = new CRC32C();
        high.update(bytes);
        CRC32 low = new CRC32();
        low.update(bytes);
        return high.getValue() << Integer.SIZE | low.getValue();
    }

    private static final class Instance extends WeakReference<Object> {

        private final int hash;

        Instance(Object value, @Nullable ReferenceQueue<Object> queue) {
            super(value, queue);
            this.hash = System.identityHashCode(value);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object value = get();
            return other == this || (value != null && other instanceof Instance that && that.refersTo(value));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
