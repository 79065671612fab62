package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.node.slots.Slot;
import io.omnipaxos.internal.node.slots.SlotTable;
import java.util.ArrayList;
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

    final MemoryTickets tickets = new MemoryTickets();

    /** The slots that replicas of an earlier release have taken. */
    final List<Slot> slots = new ArrayList<>();

    /** The slots that transactions have locked. */
    final Set<Slot> lockedSlots = new HashSet<>();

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
        copy.slots.addAll(slots);
        copy.tickets.copyFrom(tickets);
        copy.cluster = cluster;
        copy.logStart = logStart;
        return copy;
    }

    /** Returns what is left if an operator overlooks the ticket table. */
    synchronized MemoryTables onlyTickets() {
        MemoryTables rest = new MemoryTables();
        rest.tickets.copyFrom(tickets);
        return rest;
    }

    synchronized int logRows() {
        return rows.size();
    }

    synchronized boolean hasSameRows(MemoryTables other) {
        return rows.equals(other.rows)
                && sessions.equals(other.sessions)
                && parts.equals(other.parts)
                && slots.equals(other.slots)
                && tickets.hasSameRows(other.tickets)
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

        LogRow known = rows.get(anchor);
        return new Poll(
                cluster == null ? 0 : cluster.identity(),
                logStart,
                known == null ? null : known.checksum(),
                new TreeMap<>(rows.subMap(anchor, false, end, false)),
                new TreeMap<>(sessions));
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
    public synchronized void free(Slot slot) {
        if (!lockedSlots.contains(slot)) {
            slots.remove(slot);
        }
    }

    @Override
    public synchronized Read<Poll> pollWithSlots(long anchor, long end) {
        return new Read<>(poll(anchor, end), List.copyOf(slots));
    }

    @Override
    public void close() {}
}
