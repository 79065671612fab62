package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.node.AppendException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes the rows of the ticket table as locks. The methods that send a query are called without the monitor, and never fail. */
final class TicketListing {

    static final int ROWS_PER_PAGE = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(TicketListing.class);

    private final Locks locks;
    private final TicketLocks tickets;

    TicketListing(Locks locks, TicketLocks tickets) {
        this.locks = locks;
        this.tickets = tickets;
    }

    /** Returns where the page after these rows begins. */
    static String keyAfter(List<TicketRow> page) {
        return Collections.max(page, Comparator.comparing(TicketRow::key)).key() + '\0';
    }

    /** Returns the lock in the rows of one key, or null if it has no holder that this replica knows. */
    @Nullable
    LockEntry entryOf(List<TicketRow> rows) {
        synchronized (locks.monitor) {
            TicketRow holder =
                    rows.stream().filter(TicketRow::isHolder).findAny().orElse(null);
            if (holder == null || tickets.isLeftover(holder)) {
                return null;
            }
            boolean isHeld = locks.openSessions().contains(holder.session());
            long waiters = rows.stream()
                    .filter(row -> row.claim() != holder.claim() && !tickets.isLeftover(row))
                    .count();
            return !isHeld && !tickets.hasNoSession(holder)
                    ? null
                    : new LockEntry(
                            holder.key(),
                            isHeld ? holder.session() : 0,
                            tickets.tokenOf(holder),
                            holder.sinceMillis(),
                            holder.keepUntilMillis(),
                            (int) waiters,
                            holder.revoked());
        }
    }

    List<LockEntry> page(String prefix, String after, int size) {
        List<LockEntry> found = new ArrayList<>();
        for (String next = after.compareTo(prefix) < 0 ? prefix : after + '\0';
                found.size() < size && next.startsWith(prefix); ) {
            String from = next;
            List<TicketRow> rows = query(table -> table.page(from, Math.min(size, ROWS_PER_PAGE)), List.of());
            if (rows.isEmpty()) {
                break;
            }
            rows.stream()
                    .filter(row -> row.key().startsWith(prefix))
                    .collect(Collectors.groupingBy(TicketRow::key, TreeMap::new, Collectors.toList()))
                    .values()
                    .forEach(ofKey -> Stream.ofNullable(entryOf(ofKey)).forEach(found::add));
            next = keyAfter(rows);
        }
        return found.stream().limit(size).toList();
    }

    /** Leaves out the tickets that the log counts too. */
    int size() {
        long now = tickets.statements.attachment.wallMillis();
        int inTable = query(table -> table.count(locks.openSessions(), now), 0);
        synchronized (locks.monitor) {
            return Math.max(0, inTable - locks.table().countTickets());
        }
    }

    boolean isOrphaned(String key) {
        return query(table -> table.read(List.of(key), 0), List.<TicketRow>of()).stream()
                .anyMatch(holder -> holder.session() != 0 && tickets.hasNoSession(holder));
    }

    /** Throws if a query fails. */
    Set<Long> numbersOfHolders(TicketTable table) {
        Set<Long> numbers = new HashSet<>();
        for (var rows = table.page("", ROWS_PER_PAGE);
                !rows.isEmpty();
                rows = table.page(keyAfter(rows), ROWS_PER_PAGE)) {
            rows.stream()
                    .filter(row -> row.isHolder() && !tickets.hasNoSession(row))
                    .forEach(row -> numbers.add(row.number()));
        }
        return numbers;
    }

    private <T> T query(Function<TicketTable, T> statement, T inOutage) {
        try {
            return tickets.statements.call(statement);
        } catch (AppendException outage) {
            LOG.debug("Could not read the tickets", outage);
            return inOutage;
        }
    }
}
