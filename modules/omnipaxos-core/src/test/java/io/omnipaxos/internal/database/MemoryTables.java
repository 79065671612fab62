package io.omnipaxos.internal.database;

import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.internal.slots.SlotChange;
import io.omnipaxos.internal.slots.SlotTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The statements of {@link LogTables} and {@link SlotTable} on maps. */
public final class MemoryTables implements LogTables, SlotTable<LogTables.Poll> {

    private final TreeMap<Long, LogRow> rows = new TreeMap<>();
    final Map<Long, SessionRow> sessions = new TreeMap<>();
    private final Map<Part, byte[]> parts = new HashMap<>();

    /** Only those that were ever taken. */
    private final Map<Integer, Slot> slots = new TreeMap<>();

    /** The slots that transactions have locked. */
    final Set<Integer> lockedSlots = new HashSet<>();

    int sessionReads;
    int scans;

    private boolean slotsCreated;
    private @Nullable ClusterRow cluster;
    private long logStart;

    private record Part(SnapshotKey snapshot, int number) {}

    synchronized void truncateLog() {
        rows.clear();
    }

    synchronized MemoryTables copy() {
        MemoryTables copy = new MemoryTables();
        copy.rows.putAll(rows);
        copy.sessions.putAll(sessions);
        copy.parts.putAll(parts);
        copy.slots.putAll(slots);
        copy.slotsCreated = slotsCreated;
        copy.cluster = cluster;
        copy.logStart = logStart;
        return copy;
    }

    /** Returns what is left if an operator overlooks the lock table. */
    synchronized MemoryTables onlySlots() {
        MemoryTables rest = new MemoryTables();
        rest.slots.putAll(slots);
        rest.slotsCreated = slotsCreated;
        return rest;
    }

    synchronized Slot slot(int number) {
        return slots.getOrDefault(number, Slot.free(number, 0));
    }

    synchronized List<Slot> takenSlots() {
        return slots.values().stream().filter(slot -> !slot.isFree()).toList();
    }

    synchronized int logRows() {
        return rows.size();
    }

    synchronized boolean hasSameRows(MemoryTables other) {
        return rows.equals(other.rows)
                && sessions.equals(other.sessions)
                && parts.equals(other.parts)
                && slots.equals(other.slots)
                && slotsCreated == other.slotsCreated
                && Objects.equals(cluster, other.cluster);
    }

    @Override
    public synchronized @Nullable ClusterRow readCluster() {
        return cluster;
    }

    @Override
    public synchronized void insertCluster(ClusterRow row) {
        cluster = cluster == null ? row : cluster;
    }

    @Override
    public synchronized Poll poll(long anchor, long end) {
        return poll(anchor, end, true);
    }

    private Poll poll(long anchor, long end, boolean withSessions) {
        sessionReads += withSessions ? 1 : 0;
        LogRow known = rows.get(anchor);
        return new Poll(
                cluster == null ? 0 : cluster.identity(),
                logStart,
                known == null ? null : known.checksum(),
                new TreeMap<>(rows.subMap(anchor, false, end, false)),
                withSessions ? new TreeMap<>(sessions) : Map.of());
    }

    @Override
    public synchronized void insertRow(LogRow row) {
        rows.putIfAbsent(row.position(), row);
    }

    @Override
    public synchronized void deleteRow(long position, long checksum) {
        rows.computeIfPresent(position, (key, row) -> row.checksum() == checksum ? null : row);
    }

    @Override
    public synchronized void deleteCompactedRows(long end) {
        rows.headMap(Math.min(end, logStart)).clear();
    }

    @Override
    public synchronized void insertSession(SessionRow session) {
        sessions.putIfAbsent(session.id(), session);
    }

    @Override
    public synchronized void renewSession(long id, long counter) {
        sessions.computeIfPresent(
                id, (key, row) -> new SessionRow(id, Math.max(counter, row.counter()), row.durationNanos()));
    }

    @Override
    public synchronized void deleteSession(long id, long counter) {
        sessions.computeIfPresent(id, (key, row) -> row.counter() <= counter ? null : row);
    }

    @Override
    public synchronized void insertPart(SnapshotKey snapshot, int part, byte[] content) {
        parts.putIfAbsent(new Part(snapshot, part), content);
    }

    @Override
    public synchronized byte @Nullable [] readPart(SnapshotKey snapshot, int part) {
        return parts.get(new Part(snapshot, part));
    }

    @Override
    public synchronized void publishSnapshot(SnapshotKey snapshot, int count, long checksum) {
        LogRow last = rows.get(snapshot.position());
        if (cluster != null
                && cluster.snapshot().position() < snapshot.position()
                && last != null
                && last.checksum() == checksum
                && parts.keySet().stream()
                                .filter(part -> part.snapshot().equals(snapshot))
                                .count()
                        == count) {
            logStart = cluster.snapshot().position();
            cluster = new ClusterRow(cluster.identity(), snapshot);
        }
    }

    @Override
    public synchronized void deleteCompactedSnapshots() {
        parts.keySet().removeIf(part -> part.snapshot().position() < logStart);
    }

    @Override
    public synchronized void createSlots() {
        slotsCreated = true;
    }

    @Override
    public synchronized void changeSlots(List<SlotChange> changes) {
        for (SlotChange change : changes) {
            Slot found = slot(change.number());
            Slot next = change.next();
            if (slotsCreated && found.claim() == change.expected() && !lockedSlots.contains(found.number())) {
                long token = found.isFree() ? Math.max(found.token() + 1, next.token()) : found.token();
                slots.put(found.number(), Slot.decode(found.number(), next.claim(), token, next.holder()));
            }
        }
    }

    @Override
    public synchronized Read<Poll> pollWithSlots(long anchor, long end, Set<Integer> numbers, Extent extent) {
        boolean allTaken = extent == Extent.SESSIONS_AND_TAKEN_SLOTS;
        scans += allTaken ? 1 : 0;
        Map<Integer, Slot> read = new TreeMap<>(slots);
        read.values().removeIf(slot -> !numbers.contains(slot.number()) && (slot.isFree() || !allTaken));
        return new Read<>(poll(anchor, end, extent != Extent.NO_SESSIONS), read);
    }

    @Override
    public void deferWrites() {}

    @Override
    public void close() {}
}
