package io.omnipaxos.spring.state;

import org.jspecify.annotations.Nullable;

/**
 * A change of the value of a key.
 *
 * @param oldValue null if there was none
 * @param newValue null if it was removed
 * @param index the log index of the write or snapshot that produced the value; all maps share one sequence
 * @param undecodable why the old value cannot be decoded, or null if it can
 */
public record MapChange<V>(
        String key,
        @Nullable V oldValue,
        @Nullable V newValue,
        long index,
        @Nullable UndecodableValueException undecodable) {

    /**
     * Returns the old value, or null if there was none.
     *
     * @throws UndecodableValueException if the value cannot be decoded
     */
    @Override
    public @Nullable V oldValue() {
        if (undecodable != null) {
            throw undecodable;
        }
        return oldValue;
    }
}
