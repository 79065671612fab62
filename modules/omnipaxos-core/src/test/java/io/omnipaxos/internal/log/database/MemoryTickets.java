package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.internal.node.tickets.TicketTable;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The statements of {@link TicketTable} on a map. */
final class MemoryTickets implements TicketTable {

    /** The claims of the holders that transactions have locked. */
    final Set<Long> locked = new HashSet<>();

    /** The keys that have a mark in the fencing table. */
    final Set<String> marked = new HashSet<>();

    private final TreeMap<Id, TicketRow> rows =
            new TreeMap<>(Comparator.comparing(Id::key).thenComparingLong(Id::place));
    private long counter;
    private long watermark = -1;
    private long watermarkWrites;

    private record Id(String key, long place) {}

    void copyFrom(MemoryTickets other) {
        rows.putAll(other.rows);
        marked.addAll(other.marked);
        counter = other.counter;
        watermark = other.watermark;
        watermarkWrites = other.watermarkWrites;
    }

    boolean hasSameRows(MemoryTickets other) {
        return rows.equals(other.rows) && watermark == other.watermark && watermarkWrites == other.watermarkWrites;
    }

    List<TicketRow> all() {
        return List.copyOf(rows.values());
    }

    @Nullable
    TicketRow holderOf(String key) {
        return rows.get(new Id(key, TicketRow.HOLDER));
    }

    private void put(TicketRow row, long number, long session, long keepUntil, boolean revoked) {
        rows.put(
                new Id(row.key(), row.place()),
                new TicketRow(
                        row.key(), row.place(), row.claim(), number, session, row.sinceMillis(), keepUntil, revoked));
    }

    @Override
    public Attempt take(TicketRow holder, long lastNumber) {
        TicketRow found = holderOf(holder.key());
        if (holder.key().equals(TicketRow.WATERMARK_KEY)) {
            watermark = Math.max(watermark, 0);
        } else if (found == null || found.claim() == holder.claim()) {
            put(holder, ++counter, holder.session(), holder.keepUntilMillis(), false);
        }
        return new Attempt(read(List.of(holder.key()), lastNumber), watermark, !marked.contains(holder.key()));
    }

    @Override
    public long enqueue(TicketRow waiter) {
        put(waiter, ++counter, waiter.session(), 0, false);
        return counter;
    }

    @Override
    public List<TicketRow> read(Collection<String> keys, long lastNumber) {
        return keys.stream()
                .flatMap(key -> rows.subMap(new Id(key, Long.MIN_VALUE), new Id(key, Long.MAX_VALUE)).values().stream())
                .filter(row -> row.isHolder() || row.number() <= lastNumber)
                .toList();
    }

    @Override
    public List<TicketRow> page(String from, int count) {
        return read(
                rows.tailMap(new Id(from, Long.MIN_VALUE)).keySet().stream()
                        .limit(count)
                        .map(Id::key)
                        .distinct()
                        .toList(),
                Long.MAX_VALUE);
    }

    @Override
    public int count(Collection<Long> sessions, long wallMillis) {
        return (int) rows.values().stream()
                .filter(row ->
                        row.isHolder() && (sessions.contains(row.session()) || row.keepUntilMillis() > wallMillis))
                .count();
    }

    @Override
    public boolean delete(String key, long session, long claim, long place) {
        return !locked.contains(claim)
                && rows.values()
                        .removeIf(row -> row.key().equals(key)
                                && row.session() == session
                                && (row.isHolder() ? row.claim() == claim : row.place() == place));
    }

    @Override
    public void deleteLeftover(TicketRow leftover) {
        Id id = new Id(leftover.key(), leftover.place());
        TicketRow row = rows.get(id);
        if (row != null
                && row.claim() == leftover.claim()
                && row.session() == leftover.session()
                && !locked.contains(row.claim())) {
            rows.remove(id);
        }
    }

    @Override
    public boolean keep(TicketRow holder, long session, long keepUntilMillis) {
        TicketRow row = holderOf(holder.key());
        boolean isFound = row != null
                && row.claim() == holder.claim()
                && (row.session() == holder.session() || row.session() == session);
        if (isFound) {
            put(row, row.number(), session, row.revoked() ? 0 : keepUntilMillis, row.revoked());
        }
        return isFound;
    }

    @Override
    public boolean revoke(String key, long number) {
        TicketRow row = holderOf(key);
        boolean isFound = row != null && row.number() == number;
        if (isFound) {
            put(row, number, row.session(), 0, true);
        }
        return isFound;
    }

    @Override
    public void raiseWatermark(long index) {
        if (watermark < 0) {
            throw new DatabaseException("The row of the watermark is missing", null);
        }
        watermark = Math.max(watermark, index);
        watermarkWrites++;
    }
}
