package io.omnipaxos.internal.protocol.cbor;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * Reads CBOR that anybody may have sent: nothing is kept but what was asked for, memory is taken for what has arrived and
 * not for what is announced, and maps and lists lie in each other only to some depth. Used by one thread.
 */
public final class CborReader {

    /** The deepest that maps and lists may lie in each other. */
    private static final int MAX_DEPTH = 16;

    private final byte[] bytes;
    private final int limit;
    private final int maxTextBytes;
    private int position;
    private int depth;
    private String lastText = "";

    private CborReader(byte[] bytes, int position, int limit, int maxTextBytes) {
        this.bytes = bytes;
        this.position = position;
        this.limit = limit;
        this.maxTextBytes = maxTextBytes;
    }

    /**
     * Reads one item, after which nothing else may follow.
     *
     * @param maxTextBytes the longest text that is read, also as a name
     * @param item reads it
     * @throws CborException if the bytes are something else
     */
    public static <T> T read(byte[] bytes, int maxTextBytes, Function<CborReader, T> item) {
        return new CborReader(bytes, 0, bytes.length, maxTextBytes).only(item);
    }

    private <T> T only(Function<CborReader, T> item) {
        T read = item.apply(this);
        if (position != limit) {
            throw failure("unexpected data follows the end");
        }
        return read;
    }

    /** The one item that lies within bytes. These are passed over whatever becomes of it. */
    public <T> T embedded(Function<CborReader, T> item) {
        int end = endOfString(Head.BYTES);
        CborReader content;
        if (inPieces()) {
            byte[] whole = joined(end);
            content = new CborReader(whole, 0, whole.length, maxTextBytes);
        } else {
            content = new CborReader(bytes, end - length(), end, maxTextBytes);
        }
        position = end;
        return content.only(item);
    }

    /** Whether a map comes next. */
    public boolean isMap() {
        return type() == Head.MAP;
    }

    /** Whether a text comes next. */
    public boolean isText() {
        return type() == Head.TEXT;
    }

    /** Whether bytes come next. */
    public boolean isBytes() {
        return type() == Head.BYTES;
    }

    public <T> List<T> list(Function<CborReader, T> item) {
        int length = begin(Head.LIST);
        List<T> items = new ArrayList<>();
        while (hasNext(length, items.size())) {
            items.add(item.apply(this));
        }
        endList();
        return items;
    }

    /** A map of which the fields are read by their names. */
    public <T> T map(Function<CborFields, T> value) {
        CborFields fields = new CborFields(this, begin(Head.MAP));
        T read = value.apply(fields);
        fields.end();
        depth--;
        return read;
    }

    public long number() {
        int type = type();
        if (type != Head.UNSIGNED && type != Head.NEGATIVE) {
            throw failure("a number is expected");
        }
        long magnitude = argument();
        if (magnitude < 0) {
            throw failure("a number is too large");
        }
        return type == Head.UNSIGNED ? magnitude : ~magnitude;
    }

    /** Of many entries one is of the kind of the last, so that the same text often comes again. */
    public String text() {
        if (!skipName(lastText)) {
            lastText = decoded(string(Head.TEXT, maxTextBytes));
        }
        return lastText;
    }

    private String decoded(byte[] encoded) {
        try {
            return Utf8.decode(encoded);
        } catch (IllegalArgumentException malformed) {
            throw failure("a string is not valid UTF-8");
        }
    }

    public byte[] bytes() {
        return string(Head.BYTES, Integer.MAX_VALUE);
    }

    public UUID uuid() {
        ByteBuffer content = ByteBuffer.wrap(bytes());
        if (content.remaining() != 2 * Long.BYTES) {
            throw failure("a UUID must have 16 bytes");
        }
        return new UUID(content.getLong(), content.getLong());
    }

    /** Begins a list or a map. Returns how many items or fields follow, or that only a mark ends them. */
    int begin(int type) {
        if (type() != type) {
            throw failure(type == Head.MAP ? "a map is expected" : "a list is expected");
        }
        if (++depth > MAX_DEPTH) {
            throw failure("maps and lists are nested too deeply");
        }
        return isIndefinite() ? CborFields.UNTIL_BREAK : length();
    }

    void endList() {
        depth--;
    }

    /** Whether another item follows; passes over the mark at the end. */
    boolean hasNext(int announced, int read) {
        if (announced != CborFields.UNTIL_BREAK) {
            return read < announced;
        }
        if (peek() != Head.BREAK) {
            return true;
        }
        position++;
        return false;
    }

    boolean readNull() {
        boolean isNull = peek() == Head.NULL;
        if (isNull) {
            position++;
        }
        return isNull;
    }

    boolean flag() {
        int value = peek();
        if (value != Head.TRUE && value != Head.FALSE) {
            throw failure("true or false is expected");
        }
        position++;
        return value == Head.TRUE;
    }

    /** The name of a field, for which some write numbers. */
    String name() {
        return isText() ? text() : Long.toString(number());
    }

    /** Passes over a text if it is this one, and short; makes no text of it. */
    boolean skipName(String expected) {
        int length = expected.length();
        if (length >= Head.ONE_BYTE || peek() != Head.of(Head.TEXT, length) || length >= limit - position) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (bytes[position + 1 + i] != expected.charAt(i)) {
                return false;
            }
        }
        position += 1 + length;
        return true;
    }

    /** Passes over whatever comes next. */
    public void skip() {
        int type = type();
        switch (type) {
            case Head.BYTES, Head.TEXT -> skipString(type);
            case Head.LIST, Head.MAP -> {
                int announced = begin(type);
                for (int read = 0; hasNext(announced, read); read++) {
                    skip();
                    if (type == Head.MAP) {
                        skip();
                    }
                }
                depth--;
            }
            case Head.TAG -> {
                argument();
                if (++depth > MAX_DEPTH) {
                    throw failure("tags are nested too deeply");
                }
                skip();
                depth--;
            }
            default -> argument();
        }
    }

    private void skipString(int type) {
        if (!isIndefinite()) {
            advance(length());
            return;
        }
        while (peek() != Head.BREAK) {
            if (type() != type || isIndefinite()) {
                throw failure("a chunk of a text or byte string is expected");
            }
            advance(length());
        }
        position++;
    }

    private byte[] string(int type, int maxBytes) {
        int begin = position;
        int end = endOfString(type);
        if (end - begin > maxBytes) {
            throw failure("a text is too long");
        }
        byte[] whole = inPieces() ? joined(end) : Arrays.copyOfRange(bytes, end - length(), end);
        position = end;
        return whole;
    }

    /** Where a text or bytes end that begin here; nothing is passed over. */
    private int endOfString(int type) {
        if (type() != type) {
            throw failure(type == Head.TEXT ? "a text is expected" : "bytes are expected");
        }
        int begin = position;
        skipString(type);
        int end = position;
        position = begin;
        return end;
    }

    /** The pieces up to the mark at the end. */
    private byte[] joined(int end) {
        ByteBuffer whole = ByteBuffer.allocate(end - position);
        position++;
        while (position < end - 1) {
            int length = length();
            whole.put(bytes, position, length);
            position += length;
        }
        return Arrays.copyOf(whole.array(), whole.position());
    }

    private int type() {
        return peek() >> 5;
    }

    private boolean inPieces() {
        return (peek() & 0x1f) == Head.INDEFINITE;
    }

    /** Passes over the head in that case. */
    private boolean isIndefinite() {
        boolean indefinite = inPieces();
        if (indefinite) {
            position++;
        }
        return indefinite;
    }

    /** Never more than there are bytes left, as every item takes one. */
    private int length() {
        long length = argument();
        if (length < 0 || length > limit - position) {
            throw failure("the declared length exceeds the remaining data");
        }
        return (int) length;
    }

    /** What the head says beside the type; negative if it is larger than a long. */
    private long argument() {
        int info = peek() & 0x1f;
        position++;
        if (info < Head.ONE_BYTE) {
            return info;
        }
        if (info > Head.EIGHT_BYTES) {
            throw failure("there is no such item");
        }
        int count = 1 << (info - Head.ONE_BYTE);
        advance(count);
        long value = 0;
        for (int i = position - count; i < position; i++) {
            value = value << Byte.SIZE | (bytes[i] & 0xff);
        }
        return value;
    }

    private void advance(int count) {
        if (count > limit - position) {
            throw failure("the end is missing");
        }
        position += count;
    }

    private int peek() {
        if (position >= limit) {
            throw failure("the end is missing");
        }
        return bytes[position] & 0xff;
    }

    int position() {
        return position;
    }

    void moveTo(int place) {
        position = place;
    }

    CborException failure(String message) {
        return new CborException(message, position);
    }
}
