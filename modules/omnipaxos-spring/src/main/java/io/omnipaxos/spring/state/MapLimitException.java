package io.omnipaxos.spring.state;

/** Thrown when a write is too large or its map is full. Nothing was changed. */
public class MapLimitException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The limit that was exceeded. */
    public enum Limit {
        /** The key has too many bytes. The write was not proposed. */
        KEY_SIZE,
        /** The value has too many bytes. The write was not proposed. */
        VALUE_SIZE,
        /** The map has the maximum number of entries. */
        ENTRIES,
        /** The total size of the map, or of all maps, would exceed its limit. */
        MAP_SIZE
    }

    private final Limit limit;

    public MapLimitException(Limit limit, String message) {
        super(message);
        this.limit = limit;
    }

    public Limit limit() {
        return limit;
    }
}
