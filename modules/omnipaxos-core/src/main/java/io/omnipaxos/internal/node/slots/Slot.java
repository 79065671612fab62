package io.omnipaxos.internal.node.slots;

import java.nio.ByteBuffer;

/**
 * A taken row of the table {@code omnipaxos_lock}.
 *
 * @param claim identifies the request that has the slot
 */
public record Slot(int number, long claim, long session, String key) {

    /** Reads the column {@code holder}: the 64-bit session and time, a byte that marks a forced release, and the key in UTF-16, all big-endian. */
    public static Slot decode(int number, long claim, byte[] holder) {
        ByteBuffer bytes = ByteBuffer.wrap(holder);
        long session = bytes.getLong();
        return new Slot(
                number,
                claim,
                session,
                bytes.position(2 * Long.BYTES + 1).asCharBuffer().toString());
    }
}
