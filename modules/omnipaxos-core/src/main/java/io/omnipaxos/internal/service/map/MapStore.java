package io.omnipaxos.internal.service.map;

import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds all maps by name, also those that this node has no bean for. One thread applies, any may read.
 *
 * <p>A command that is not for a map is passed over. One that cannot be understood is reported and passed over, too: all
 * nodes see the same bytes and agree on that, whereas a node that stopped there would stop at each start.
 */
public final class MapStore implements StateMachine {

    private static final Logger LOGGER = LoggerFactory.getLogger(MapStore.class);

    private static final byte[] NO_ANSWER = new byte[0];

    /** How much of a snapshot is read next to the old state. A larger one first releases that state. */
    private static final long SIDE_BY_SIDE_BYTES = 4 << 20;

    private final LongAdder malformed = new LongAdder();
    private volatile @Nullable Thread applyThread;
    private volatile long footprint;

    // guarded by this
    private final List<MapObserver> watches = new ArrayList<>();
    private MapContents contents = new MapContents();
    private long appliedIndex;

    /** Whether a restore has released the old state and is not complete. Only observed entries are left. */
    private boolean released;

    /** Observers that begin when the restore is complete. */
    private final List<MapObserver> deferred = new ArrayList<>();

    @Override
    public byte[] apply(long index, Command command) {
        applyThread = Thread.currentThread();
        MapResult result = apply(index, understood(index, command));
        return result == null ? NO_ANSWER : MapCodec.encode(result);
    }

    private @Nullable MapCommand understood(long index, Command command) {
        try {
            return MapCodec.command(command.payload()).orElse(null);
        } catch (RuntimeException failure) {
            malformed.increment();
            LOGGER.warn("Skipped {} at index {}: {}", command, index, failure.getMessage());
            return null;
        }
    }

    private synchronized @Nullable MapResult apply(long index, @Nullable MapCommand command) {
        if (index <= appliedIndex) {
            throw new IllegalStateException("the command at index " + index + " comes after the one at " + appliedIndex
                    + ": before a log is replayed, the maps must be reset or restored");
        }
        appliedIndex = index;
        if (command == null) {
            return null;
        }
        MapResult result = contents.apply(command);
        if (result.outcome() == MapResult.Outcome.APPLIED) {
            RawChange change = new RawChange(command.key(), result.previous(), command.value(), index);
            footprint = contents.footprint();
            watches.forEach(watch -> publish(watch, command.map(), change));
        }
        return result;
    }

    @Override
    public synchronized Snapshot snapshot() {
        return new MapSnapshot(appliedIndex, contents.copy());
    }

    @Override
    public synchronized long fingerprint() {
        return contents.fingerprint();
    }

    /**
     * Replaces all maps. Watches are told what differs, with the index of the last command in the snapshot. No bytes at
     * all mean empty maps. If this fails, a large state is unavailable until the next restore.
     */
    @Override
    public void restore(InputStream source) throws IOException {
        replaceBy(MapSnapshot.readFrom(source, new Restore()));
    }

    /** Avoids holding the old and the new state together. */
    private final class Restore implements MapSnapshot.Values {

        private long bytesRead;

        @Override
        public byte[] intern(String map, String key, byte[] value) {
            bytesRead += MapContents.footprint(key, value);
            if (bytesRead > SIDE_BY_SIDE_BYTES) {
                release();
            }
            return peek(map, key).filter(old -> Arrays.equals(old, value)).orElse(value);
        }
    }

    /** Keeps only the observed entries, whose old values are part of the changes to publish. */
    private synchronized void release() {
        if (!released) {
            MapContents kept = new MapContents();
            watches.forEach(watch -> observed(watch).forEach((key, value) -> kept.put(watch.map(), key, value)));
            contents = kept;
            released = true;
        }
    }

    /**
     * Empties all maps, for a node that is started again and hands over its log from the beginning or after a snapshot.
     * Watches are told so, with the index 0.
     */
    public void reset() {
        replaceBy(new MapSnapshot(0, new MapContents()));
    }

    private synchronized void replaceBy(MapSnapshot snapshot) {
        watches.forEach(watch -> publishDifferences(watch, snapshot));
        contents = snapshot.contents();
        footprint = contents.footprint();
        appliedIndex = snapshot.index();
        released = false;
        deferred.forEach(this::begin);
        deferred.clear();
    }

    private void publishDifferences(MapObserver watch, MapSnapshot snapshot) {
        SortedMap<String, byte[]> old = contents.of(watch.map());
        SortedMap<String, byte[]> next = snapshot.contents().of(watch.map());
        TreeSet<String> keys = new TreeSet<>(old.keySet());
        keys.addAll(next.keySet());
        for (String key : keys) {
            publish(watch, watch.map(), new RawChange(key, old.get(key), next.get(key), snapshot.index()));
        }
    }

    private static void publish(MapObserver watch, String map, RawChange change) {
        if (map.equals(watch.map()) && watch.covers(change.key()) && !change.isNone()) {
            watch.changed(change);
        }
    }

    private SortedMap<String, byte[]> observed(MapObserver watch) {
        SortedMap<String, byte[]> entries = new TreeMap<>(contents.of(watch.map()));
        entries.keySet().removeIf(key -> !watch.covers(key));
        return entries;
    }

    /** The estimated heap use of all maps, in bytes. */
    public long footprint() {
        return footprint;
    }

    /** By how many bytes a command would increase the footprint if it were applied now; negative if it frees memory. */
    synchronized long growth(MapCommand command) {
        return contents.growth(command);
    }

    private void requireComplete() {
        if (released) {
            throw new AppendException(
                    AppendException.Outcome.OVERLOADED,
                    "this node is restoring its maps from a snapshot; try again later");
        }
    }

    /** What is applied here now, perhaps less than what is decided. */
    public synchronized Optional<byte[]> read(String map, String key) {
        requireComplete();
        return peek(map, key);
    }

    /** As {@link #read(String, String)}, but may miss the value during a restore instead of failing. */
    public synchronized Optional<byte[]> peek(String map, String key) {
        return Optional.ofNullable(contents.of(map).get(key));
    }

    /** The number of keys of a map as it is applied here now, without a copy. */
    public synchronized int size(String map) {
        requireComplete();
        return contents.of(map).size();
    }

    /** A whole map as it is applied here now, perhaps less than what is decided. */
    public synchronized Content read(String map) {
        requireComplete();
        return new Content(appliedIndex, new TreeMap<>(contents.of(map)));
    }

    /** One map, as it was after the command at the index. */
    public record Content(long index, SortedMap<String, byte[]> entries) {}

    /** Tells the watch what is there, and from then on what changes. */
    public synchronized void begin(MapObserver watch) {
        if (released) {
            deferred.add(watch);
        } else {
            watches.add(watch);
            watch.begin(appliedIndex, observed(watch));
        }
    }

    public synchronized void end(MapObserver watch) {
        watches.remove(watch);
        deferred.remove(watch);
    }

    public synchronized void endWatches() {
        watches.forEach(MapObserver::end);
        watches.clear();
        deferred.forEach(MapObserver::end);
        deferred.clear();
    }

    /** Whether the caller is the thread that applies the log, which nothing may wait on. */
    public boolean isApplyThread() {
        return Thread.currentThread() == applyThread;
    }

    /** How many commands could not be understood. */
    public long malformed() {
        return malformed.sum();
    }
}
