package io.omnipaxos.internal.spring.candidacy;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.service.map.MapObserver;
import io.omnipaxos.internal.service.map.MapStore;
import io.omnipaxos.internal.service.map.RawChange;
import io.omnipaxos.spring.state.ReplicatedMap;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reserved map of the nodes on standby, by pid. A record names one process, so a restart ends it without a write. Any node requests
 * and removes a record, and only the node itself confirms it and reports its work. Thread-safe.
 */
public final class StandbyRecords implements MapObserver {

    public static final String MAP = "omnipaxos.standby";

    private final Supplier<ReplicatedMap<String>> map;
    private final Supplier<MapStore> replica;
    private final NodeDirectory directory;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};

    /** The names are part of the stored format. */
    enum State {
        REQUESTED,
        WORKING,
        IDLE
    }

    record Entry(long incarnation, long sinceMillis, State state) {

        private String encode() {
            return incarnation + " " + sinceMillis + " " + state;
        }

        private static @Nullable Entry decode(byte @Nullable [] value) {
            String[] parts = value == null ? new String[0] : new String(value, StandardCharsets.UTF_8).split(" ", -1);
            try {
                return parts.length != 3
                        ? null
                        : new Entry(Long.parseLong(parts[0]), Long.parseLong(parts[1]), State.valueOf(parts[2]));
            } catch (IllegalArgumentException ofLaterRelease) {
                return null;
            }
        }
    }

    public StandbyRecords(Supplier<ReplicatedMap<String>> map, Supplier<MapStore> replica, NodeDirectory directory) {
        this.map = map;
        this.replica = replica;
        this.directory = directory;
    }

    /** @param onChange called when this node's standby begins or ends; must not block */
    void watch(Runnable onChange) {
        listener = onChange;
        replica.get().begin(this);
        if (directory.isOnStandby()) {
            // The context was stopped and started.
            onChange.run();
        }
    }

    void unwatch() {
        replica.get().end(this);
    }

    /** Returns null unless the current process of a node has a record. */
    @Nullable
    Entry of(long pid) {
        Entry entry = entries.get(Long.toString(pid));
        return entry != null && entry.incarnation() == directory.incarnation(pid) ? entry : null;
    }

    @Nullable
    Entry own() {
        return of(directory.self().pid());
    }

    Set<String> pids() {
        return Set.copyOf(entries.keySet());
    }

    ReplicatedMap<String> stored() {
        return map.get();
    }

    void request(long pid) {
        Entry entry = new Entry(directory.incarnation(pid), System.currentTimeMillis(), State.REQUESTED);
        map.get().put(Long.toString(pid), entry.encode());
    }

    /** Has no effect if the record has changed, so that it cannot undo a resumption. */
    CompletableFuture<?> report(Entry own, State state) {
        Entry next = new Entry(own.incarnation(), own.sinceMillis(), state);
        return map.get().replaceAsync(Long.toString(directory.self().pid()), own.encode(), next.encode());
    }

    @Override
    public String map() {
        return MAP;
    }

    @Override
    public boolean covers(String key) {
        return true;
    }

    @Override
    public void begin(long index, SortedMap<String, byte[]> present) {
        entries.clear();
        present.forEach((pid, value) -> entries.compute(pid, (same, absent) -> Entry.decode(value)));
        publish();
    }

    @Override
    public void changed(RawChange change) {
        entries.compute(change.key(), (same, former) -> Entry.decode(change.newValue()));
        publish();
    }

    private void publish() {
        boolean standby = own() != null;
        if (standby != directory.isOnStandby()) {
            directory.setOnStandby(standby);
            listener.run();
        }
    }

    @Override
    public void end() {}
}
