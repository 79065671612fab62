package io.omnipaxos.spring.state;

import org.jspecify.annotations.Nullable;

/**
 * The result of a committed write to a {@link ReplicatedMap}.
 *
 * @param index the log index of the write, which increases with each write to any map
 * @param previous the value before the write, null if there was none
 * @param applied whether the write took effect; false if {@code putIfAbsent} found a value, {@code replace} did not
 *     find the expected value, or {@code remove} found no value or not the expected one
 * @param undecodable why the previous value cannot be decoded, or null if it can
 */
public record MapWrite<V>(
        long index,
        @Nullable V previous,
        boolean applied,
        @Nullable UndecodableValueException undecodable) {

    /** Creates the result of a write whose previous value is absent or decodable. */
    public MapWrite(long index, @Nullable V previous, boolean applied) {
        this(index, previous, applied, null);
    }

    /**
     * The value before the write, null if there was none.
     *
     * @throws UndecodableValueException if the value cannot be decoded; {@link #applied} still reports the result of
     *     the write
     */
    @Override
    public @Nullable V previous() {
        if (undecodable != null) {
            throw undecodable;
        }
        return previous;
    }
}
