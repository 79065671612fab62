package io.omnipaxos.internal.protocol.cbor;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Writes CBOR into memory. What a method writes stands where the order of the calls puts it: within a map each value follows
 * its {@link #name}. Used by one thread.
 */
public final class CborWriter {

    private static final int FIRST_SIZE = 256;

    private byte[] buffer;
    private int size;

    public CborWriter() {
        this(FIRST_SIZE);
    }

    /** @param expected how many bytes will be written, as far as that is known; they need no other memory then */
    public CborWriter(int expected) {
        buffer = new byte[expected];
    }

    /** Begins a map, which {@link #end()} ends. */
    public CborWriter map() {
        return put(Head.of(Head.MAP, Head.INDEFINITE));
    }

    /** Ends the map that was begun last. */
    public CborWriter end() {
        return put(Head.BREAK);
    }

    /** Begins a list of so many items, which needs no end. */
    public CborWriter list(int length) {
        return head(Head.LIST, length);
    }

    /** Writes the name of a field. */
    public CborWriter name(String name) {
        return text(name);
    }

    public CborWriter number(String name, long value) {
        return name(name).number(value);
    }

    public CborWriter flag(String name, boolean value) {
        return name(name).put(value ? Head.TRUE : Head.FALSE);
    }

    public CborWriter text(String name, String value) {
        return name(name).text(value);
    }

    public CborWriter bytes(String name, byte[] value) {
        return name(name).bytes(value, value.length);
    }

    /** Writes as bytes what this writer is given meanwhile. */
    public CborWriter bytes(String name, Runnable content) {
        int begin = name(name).size;
        content.run();
        // The head says how long the content is: it is written last, and put in front.
        int end = size;
        byte[] head = Arrays.copyOfRange(head(Head.BYTES, end - begin).buffer, end, size);
        System.arraycopy(buffer, begin, buffer, begin + head.length, end - begin);
        System.arraycopy(head, 0, buffer, begin, head.length);
        return this;
    }

    /** Writes so many bytes, which this action puts. */
    public CborWriter bytes(String name, int length, Consumer<ByteBuffer> content) {
        name(name).head(Head.BYTES, length).makeRoom(length);
        content.accept(ByteBuffer.wrap(buffer, size, length));
        size += length;
        return this;
    }

    public CborWriter uuid(String name, UUID value) {
        return name(name).uuid(value);
    }

    /** Writes a field that is there without a value. */
    public CborWriter nothing(String name) {
        return name(name).put(Head.NULL);
    }

    public CborWriter number(long value) {
        return value < 0 ? head(Head.NEGATIVE, ~value) : head(Head.UNSIGNED, value);
    }

    public CborWriter text(String value) {
        return isAscii(value) ? ascii(value) : encoded(value);
    }

    private static boolean isAscii(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** Most of what is written is names, for which no array is made. */
    private CborWriter ascii(String value) {
        head(Head.TEXT, value.length()).makeRoom(value.length());
        for (int i = 0; i < value.length(); i++) {
            buffer[size++] = (byte) value.charAt(i);
        }
        return this;
    }

    private CborWriter encoded(String value) {
        byte[] encoded = value.getBytes(StandardCharsets.UTF_8);
        return head(Head.TEXT, encoded.length).raw(encoded, encoded.length);
    }

    public CborWriter uuid(UUID value) {
        return head(Head.BYTES, 2 * Long.BYTES)
                .fixed(value.getMostSignificantBits(), Long.BYTES)
                .fixed(value.getLeastSignificantBits(), Long.BYTES);
    }

    private CborWriter bytes(byte[] value, int length) {
        return head(Head.BYTES, length).raw(value, length);
    }

    /** All that was written. */
    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    /** In as few bytes as there may be. */
    private CborWriter head(int type, long value) {
        if (value < Head.ONE_BYTE) {
            return put(Head.of(type, (int) value));
        }
        if (value <= 0xff) {
            return put(Head.of(type, Head.ONE_BYTE)).fixed(value, Byte.BYTES);
        }
        if (value <= 0xffff) {
            return put(Head.of(type, Head.TWO_BYTES)).fixed(value, Short.BYTES);
        }
        return value <= 0xffff_ffffL
                ? put(Head.of(type, Head.FOUR_BYTES)).fixed(value, Integer.BYTES)
                : put(Head.of(type, Head.EIGHT_BYTES)).fixed(value, Long.BYTES);
    }

    private CborWriter fixed(long value, int bytes) {
        makeRoom(bytes);
        for (int shift = (bytes - 1) * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            buffer[size++] = (byte) (value >> shift);
        }
        return this;
    }

    private CborWriter raw(byte[] bytes, int length) {
        makeRoom(length);
        System.arraycopy(bytes, 0, buffer, size, length);
        size += length;
        return this;
    }

    private CborWriter put(int value) {
        makeRoom(1);
        buffer[size++] = (byte) value;
        return this;
    }

    private void makeRoom(int bytes) {
        int needed = Math.addExact(size, bytes);
        if (needed > buffer.length) {
            buffer =
                    Arrays.copyOf(buffer, (int) Math.min(Integer.MAX_VALUE - 8L, Math.max(needed, 2L * buffer.length)));
        }
    }
}
