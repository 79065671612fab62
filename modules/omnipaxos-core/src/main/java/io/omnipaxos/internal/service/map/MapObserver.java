package io.omnipaxos.internal.service.map;

import java.util.SortedMap;

/** Observes one map, or one of its keys. Called in log order while the maps are locked, so it must not block. */
public interface MapObserver {

    /** The name of the observed map. */
    String map();

    /** Whether this key is observed. */
    boolean covers(String key);

    /** Called first, with the observed entries as of the index. */
    void begin(long index, SortedMap<String, byte[]> entries);

    /** An observed entry has changed. */
    void changed(RawChange change);

    /** No more calls follow. */
    void end();
}
