package io.omnipaxos.internal.protocol.cbor;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one map, read by their names in any order; reading them in the order in which they were written is fastest.
 * Fields that nobody asks for are passed over, as a later release may have added them. A number that is missing or null is
 * 0, and such a flag is false; whatever else is missing or null is an error, unless a method says otherwise.
 */
public final class CborFields {

    /** In place of a length: a mark ends the items. */
    static final int UNTIL_BREAK = -1;

    private final CborReader reader;
    private final int announced;
    private final int begin;

    /** How many were read in the order in which they came. */
    private int read;

    /** Where each value begins, once a field was asked for out of that order. */
    private @Nullable Map<String, Integer> places;

    private int end;

    CborFields(CborReader reader, int announced) {
        this.reader = reader;
        this.announced = announced;
        this.begin = reader.position();
    }

    public long number(String name) {
        return find(name) && !reader.readNull() ? reader.number() : 0;
    }

    /** A number that fits into 32 bits. */
    public int integer(String name) {
        long value = number(name);
        if (value != (int) value) {
            throw reader.failure("a number is too large");
        }
        return (int) value;
    }

    public boolean flag(String name) {
        return find(name) && !reader.readNull() && reader.flag();
    }

    public String text(String name) {
        return required(name, CborReader::text);
    }

    public byte[] bytes(String name) {
        return required(name, CborReader::bytes);
    }

    /** What lies {@linkplain CborReader#embedded within} bytes. */
    public <T> T embedded(String name, Function<CborReader, T> item) {
        return required(name, bytes -> bytes.embedded(item));
    }

    public UUID uuid(String name) {
        return required(name, CborReader::uuid);
    }

    /** Anything, or null if it is missing or null. */
    public <T> @Nullable T orNull(String name, Function<CborReader, T> value) {
        return find(name) && !reader.readNull() ? value.apply(reader) : null;
    }

    /** A map within this one. */
    public <T> T map(String name, Function<CborFields, T> value) {
        return required(name, item -> item.map(value));
    }

    public <T> List<T> list(String name, Function<CborReader, T> item) {
        return required(name, list -> list.list(item));
    }

    /** A map whose names are numbers. */
    public <T> SortedMap<Long, T> numbered(String name, Function<CborReader, T> item) {
        return required(name, map -> {
            int length = map.begin(Head.MAP);
            SortedMap<Long, T> items = new TreeMap<>();
            for (int read = 0; map.hasNext(length, read); read++) {
                items.put(numberOf(map), item.apply(map));
            }
            map.endList();
            return items;
        });
    }

    private static long numberOf(CborReader map) {
        try {
            return Long.parseLong(map.name());
        } catch (NumberFormatException other) {
            throw map.failure("a name is not a number");
        }
    }

    /** Anything that has to be there. */
    public <T> T required(String name, Function<CborReader, T> value) {
        if (!find(name)) {
            throw reader.failure("'" + name + "' is missing");
        }
        return value.apply(reader);
    }

    /** Moves to the value of a field. */
    private boolean find(String name) {
        if (places == null) {
            if (reader.hasNext(announced, read) && reader.skipName(name)) {
                read++;
                return true;
            }
            places = places();
        }
        Integer place = places.get(name);
        if (place != null) {
            reader.moveTo(place);
        }
        return place != null;
    }

    private Map<String, Integer> places() {
        Map<String, Integer> found = new TreeMap<>();
        reader.moveTo(begin);
        for (int field = 0; reader.hasNext(announced, field); field++) {
            found.put(reader.name(), reader.position());
            reader.skip();
        }
        end = reader.position();
        return found;
    }

    /** Moves behind the map. */
    void end() {
        if (places == null) {
            for (; reader.hasNext(announced, read); read++) {
                reader.skip();
                reader.skip();
            }
        } else {
            reader.moveTo(end);
        }
    }
}
