package io.omnipaxos.internal.slots;

import java.nio.ByteBuffer;

/**
 * One row of the lock table. Each key belongs to one slot, which holds one key at a time.
 *
 * <p>The column {@code holder} is empty in a free slot. Otherwise it has the 64-bit session and wall-clock time in milliseconds, a
 * byte that is 1 if the lock is revoked, and the key in UTF-16, all big-endian.
 *
 * @param claim identifies the request that has the slot, and is negative; 0 if the slot is free
 * @param token rises whenever the slot is taken, and stays when it is freed
 * @param revoked whether an operator has asked the holder to release the lock
 */
public record Slot(int number, long claim, long token, long session, long sinceMillis, boolean revoked, String key) {

    public static final int COUNT = 4096;

    /** Longer keys are granted only by the log. */
    public static final int MAX_KEY_LENGTH = 256;

    private static final int HEADER_BYTES = 2 * Long.BYTES + 1;

    /** Returns the slot of a key. All replicas must agree on it, so it is part of the format. */
    public static int of(String key) {
        return (key.hashCode() * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(COUNT - 1);
    }

    public static Slot free(int number, long token) {
        return new Slot(number, 0, token, 0, 0, false, "");
    }

    public static Slot decode(int number, long claim, long token, byte[] holder) {
        if (claim == 0) {
            return free(number, token);
        }
        ByteBuffer bytes = ByteBuffer.wrap(holder);
        return new Slot(
                number,
                claim,
                token,
                bytes.getLong(),
                bytes.getLong(),
                bytes.get() != 0,
                bytes.asCharBuffer().toString());
    }

    public byte[] holder() {
        if (isFree()) {
            return new byte[0];
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + Character.BYTES * key.length());
        bytes.putLong(session).putLong(sinceMillis).put((byte) (revoked ? 1 : 0));
        bytes.asCharBuffer().put(key);
        return bytes.array();
    }

    public boolean isFree() {
        return claim == 0;
    }
}
