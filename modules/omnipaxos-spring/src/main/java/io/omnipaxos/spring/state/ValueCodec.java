package io.omnipaxos.spring.state;

/**
 * Encodes the values of a map if neither strings nor the application's JSON mapping are suitable. Implementations must
 * be thread-safe.
 *
 * <p>Stored values outlive the application version that wrote them. A codec should read the formats of earlier
 * versions, and ignore data that later versions add.
 *
 * @param <V> the type of the values
 */
public interface ValueCodec<V> {

    /**
     * Encodes a value.
     *
     * @return the bytes, which must not be modified afterwards; equal values should produce equal bytes
     * @throws RuntimeException if the value cannot be encoded; the map operation then fails
     */
    byte[] encode(V value);

    /**
     * Decodes a value.
     *
     * @param bytes the stored bytes, possibly from another version of the application; must not be modified
     * @return never null
     * @throws RuntimeException if the bytes cannot be decoded; reported as an {@link UndecodableValueException}
     */
    V decode(byte[] bytes);
}
