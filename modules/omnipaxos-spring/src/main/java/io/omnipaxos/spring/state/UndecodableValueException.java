package io.omnipaxos.spring.state;

/**
 * Thrown when the value of a key cannot be decoded, for example because a later version of the application wrote it or
 * its type has changed. The stored value is preserved, also in snapshots, and other keys are not affected. A version
 * that knows the format can still read it, and {@code put} and {@code remove} work without decoding it.
 */
public class UndecodableValueException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String map;
    private final String key;

    /**
     * Creates an exception that identifies the value.
     *
     * @param map the map's name
     * @param cause the codec's failure
     */
    public UndecodableValueException(String map, String key, Throwable cause) {
        super(
                "the value of key '" + key + "' in map '" + map + "' cannot be read: " + firstLine(cause)
                        + "; it is kept as it is: read it with a release that supports its format, overwrite it or"
                        + " remove it",
                cause);
        this.map = map;
        this.key = key;
    }

    public String map() {
        return map;
    }

    public String key() {
        return key;
    }

    private static String firstLine(Throwable cause) {
        return String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    }
}
