package io.omnipaxos.internal.service.map;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A change as it lies in the state machine. */
public record RawChange(String key, byte @Nullable [] oldValue, byte @Nullable [] newValue, long index) {

    /** What references and a short key take, for counting. */
    private static final int FRAME_BYTES = 100;

    public boolean isNone() {
        return Arrays.equals(oldValue, newValue);
    }

    /** Both in one. */
    public RawChange and(RawChange later) {
        return new RawChange(key, oldValue, later.newValue, later.index);
    }

    public long weight() {
        return FRAME_BYTES + length(oldValue) + length(newValue);
    }

    private static long length(byte @Nullable [] value) {
        return value == null ? 0 : value.length;
    }
}
