package io.omnipaxos.spring.state;

import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * A small, linearizable map that is replicated to every node and survives the loss of any node. It is intended for
 * state such as a leader's progress, not for the application's data. Thread-safe, and usable on any node.
 *
 * <p>Calls block until the cluster responds, at most for the append timeout. On failure they throw
 * {@link io.omnipaxos.node.AppendException}, whose outcome indicates whether the write may still have been applied. On
 * the thread that applies the log, blocking calls throw {@link IllegalStateException}. Each has an asynchronous variant
 * that returns a future, whose dependent stages may block.
 *
 * <p>Within leader-only work, writes carry the work's fencing token and are rejected once a newer leadership has begun.
 *
 * <p>A write fails with {@link MapLimitException} if it is too large or the map is full. A value that cannot be decoded
 * causes an {@link UndecodableValueException} only when that value is accessed.
 *
 * <p>In embedded mode, a call waits up to two election timeouts for a leader. {@link #putIfAbsent} and {@link #replace} are safe to retry.
 * A write outside leader-only work has no token, and is accepted on every node.
 *
 * <h2>Values</h2>
 *
 * <p>Values are text, JSON written with the application's mapper, or whatever a {@link ValueCodec} writes. Consecutive releases of the
 * application read each other's values. Missing optional and unknown properties are accepted, but a release that rewrites a value drops
 * those that it does not know. An unreadable value is retained.
 *
 * <h2>Limits</h2>
 *
 * <p>The {@code omnipaxos.map} limits can change in a rolling update. A map that exceeds a lowered limit can only shrink.
 *
 * <p>{@code omnipaxos.map.max-total-size} limits the state, so set it for the node with the smallest heap. The state is the bytes of the
 * values, plus 2 for each character of the keys and map names, 144 for each entry and 256 for each map. Besides the application and the
 * state, the heap must hold 32 times {@code omnipaxos.transport.max-message-size}, and the old values that a snapshot or a listener still
 * needs, which at worst equal the state. In-memory storage also keeps the log and the snapshots in the heap. A node that restores a
 * snapshot above 4 MB first releases its unwatched entries, and a read at that moment fails with {@code OVERLOADED}.
 *
 * @param <V> the type of the values; keys are strings
 */
public interface ReplicatedMap<V> {

    /** Returns the cluster-wide name of the map. */
    String name();

    /**
     * Returns a view of this map that rejects writes without a fencing token with a
     * {@link io.omnipaxos.leadership.NotLeaderException}. Use it for data that only the leader writes, so that a write from a
     * parallel stream or an unmanaged thread fails instead of bypassing fencing. Reads and watches work everywhere.
     */
    default ReplicatedMap<V> requireToken() {
        throw new UnsupportedOperationException(getClass().getName() + " does not support fencing tokens");
    }

    /** Returns the value of a key. The result reflects every write that any node acknowledged before this call. */
    Optional<V> get(String key);

    /** As {@link #get}, without blocking. */
    CompletableFuture<Optional<V>> getAsync(String key);

    /** Returns an immutable copy of all keys, with the same consistency as {@link #get}. */
    SortedSet<String> keys();

    /** As {@link #keys}, without blocking. */
    CompletableFuture<SortedSet<String>> keysAsync();

    /** Returns all entries at one point in time, with the same consistency as {@link #get}. */
    MapEntries<V> entries();

    /** As {@link #entries}, without blocking. */
    CompletableFuture<MapEntries<V>> entriesAsync();

    /** Writes the value, replacing any existing one. */
    MapWrite<V> put(String key, V value);

    /** As {@link #put}, without blocking. */
    CompletableFuture<MapWrite<V>> putAsync(String key, V value);

    /** Writes the value if the key has none. */
    MapWrite<V> putIfAbsent(String key, V value);

    /** As {@link #putIfAbsent}, without blocking. */
    CompletableFuture<MapWrite<V>> putIfAbsentAsync(String key, V value);

    /**
     * Writes the value if the current value is the expected one (compare-and-set).
     *
     * @param expected the required current value, compared by {@code equals} or by its encoded form. A value that was
     *     read from this map matches until it is overwritten. While application versions that encode a value
     *     differently run side by side, an equal value may occasionally fail to match. The write is then not applied,
     *     and {@link MapWrite#previous} equals the expected value
     */
    MapWrite<V> replace(String key, V expected, V value);

    /** As {@link #replace}, without blocking. */
    CompletableFuture<MapWrite<V>> replaceAsync(String key, V expected, V value);

    /** Removes the value, if there is one. */
    MapWrite<V> remove(String key);

    /** As {@link #remove(String)}, without blocking. */
    CompletableFuture<MapWrite<V>> removeAsync(String key);

    /** Removes the value if it is the expected one, in the sense of {@link #replace}. */
    MapWrite<V> remove(String key, V expected);

    /** As {@link #remove(String, Object)}, without blocking. */
    CompletableFuture<MapWrite<V>> removeAsync(String key, V expected);

    /**
     * Notifies a listener of this node's current entries, and then of every change. May be called before the node has
     * started.
     *
     * <p>No change is missed, but changes to one key are merged into one, from the oldest value to the newest, when
     * this node installs a snapshot or the listener falls more than 4 MB behind. Writing the existing value is not a
     * change. If the node restarts within the same application, it rebuilds its maps from the log: the listener
     * receives the changes back to the earlier state, with index 0 or that of a snapshot, and then the later changes
     * again.
     *
     * @return a handle that ends the watch when closed. The watch also ends when the application stops
     */
    MapWatch watch(MapListener<V> listener);

    /** As {@link #watch(MapListener)}, for one key alone. */
    MapWatch watch(String key, MapListener<V> listener);
}
