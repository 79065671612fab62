package io.omnipaxos.spring.state;

import org.slf4j.LoggerFactory;

/**
 * Notified of changes to a map. Calls are made one at a time, and never on a thread of the node, so a listener may
 * block and may call the map. An exception is logged, and the listener still receives the next change.
 *
 * @param <V> the type of the values
 */
@FunctionalInterface
public interface MapListener<V> {

    /**
     * Called once, before any other method, with the local entries at the start of the watch. They may lag behind the
     * cluster. The changes that follow continue from this state without a gap.
     */
    default void present(MapEntries<V> entries) {}

    /** Called for each change, in log order. */
    void changed(MapChange<V> change);

    /**
     * Called instead of {@link #changed} for an existing or new value that cannot be decoded. The default
     * implementation logs the failure.
     *
     * @param failure identifies the map and the key
     * @param index as in {@link MapChange}
     */
    default void undecodable(UndecodableValueException failure, long index) {
        LoggerFactory.getLogger(MapListener.class).warn("At index {}: {}", index, failure.getMessage());
    }
}
