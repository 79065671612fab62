package io.omnipaxos.internal.http.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A request or an answer on a connection that was upgraded: what HTTP says once for each connection is left out.
 *
 * <p>On the wire: the number of bytes that follow (4 bytes), the counter (8), the length of the signature (2), the
 * signature and the body.
 *
 * @param counter of the request, also in its answer
 * @param signature as in the header of that name; empty if nothing is signed
 * @param body the messages, without the rest of the batch
 */
public record Frame(long counter, String signature, byte[] body) {

    /** How many requests a client may send on one connection before the first is answered. */
    public static final int MAX_IN_FLIGHT = 8;

    /** What comes before the signature, without the number of bytes. */
    static final int HEAD = Long.BYTES + Short.BYTES;

    public byte[] toBytes() {
        byte[] signed = signature.getBytes(StandardCharsets.ISO_8859_1);
        int length = HEAD + signed.length + body.length;
        return ByteBuffer.allocate(Integer.BYTES + length)
                .putInt(length)
                .putLong(counter)
                .putShort((short) signed.length)
                .put(signed)
                .put(body)
                .array();
    }

    /**
     * Reads what follows the number of bytes.
     *
     * @param bytes with all of it
     */
    static Frame of(ByteBuffer bytes) throws MalformedBodyException {
        long counter = bytes.getLong();
        int signature = Short.toUnsignedInt(bytes.getShort());
        if (signature > bytes.remaining()) {
            throw new MalformedBodyException("a frame is shorter than its signature");
        }
        byte[] signed = new byte[signature];
        bytes.get(signed);
        byte[] body = new byte[bytes.remaining()];
        bytes.get(body);
        return new Frame(counter, new String(signed, StandardCharsets.ISO_8859_1), body);
    }
}
