package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.node.tickets.TicketRow;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The requests of this process that wait for a key. Only the first one of each key polls, and the slow polls of all keys share a query.
 * Used under the monitor.
 */
final class TicketQueues {

    private static final int MAX_KEYS_PER_QUERY = 500;
    private static final int MAX_CONTENDED = 256;

    /** Requests for more keys than this share even their quick polls. */
    private static final int FEW_KEYS = 4;

    private static final long USUAL_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Limits the expected time of a holder, so that a slow one does not delay the quick ones after it. */
    private static final long MAX_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final Comparator<Ticket> ARRIVAL =
            Comparator.comparingLong(Ticket::numberInQueue).thenComparingLong(Ticket::place);

    private final TicketStatements statements;
    private final Map<String, NavigableSet<Ticket>> queues = new HashMap<>();

    /** The keys that were last seen with waiters. An insert for them would have to give way. Each has the time in which its queue last moved by one place. */
    private final LinkedHashMap<String, Long> contended = new LinkedHashMap<>();

    /** By key, the waiting requests that have no place yet. They get it one at a time, so that they keep their order. */
    private final Map<String, LinkedHashSet<Ticket>> arriving = new HashMap<>();

    private final Queue<Poll> due = new ArrayDeque<>();
    private boolean isPolling;

    private record Poll(Ticket ticket, Consumer<List<TicketRow>> done, Consumer<Throwable> failed) {}

    TicketQueues(TicketStatements statements) {
        this.statements = statements;
    }

    /** Returns whether no earlier request for the key has yet to arrive. Otherwise this one is woken in its turn. */
    boolean mayArrive(Ticket ticket) {
        LinkedHashSet<Ticket> line = arriving.computeIfAbsent(ticket.key, _ -> new LinkedHashSet<>());
        line.add(ticket);
        return line.getFirst().equals(ticket);
    }

    private void arrived(Ticket ticket) {
        LinkedHashSet<Ticket> line = arriving.get(ticket.key);
        boolean wasFirst = line != null && line.getFirst().equals(ticket);
        if (line != null && line.remove(ticket) && line.isEmpty()) {
            arriving.remove(ticket.key);
        } else if (line != null && wasFirst) {
            // Not at once, because thousands that are answered without a statement would overflow the stack.
            Ticket next = line.getFirst();
            statements.attachment.post(next::wake);
        }
    }

    void add(Ticket ticket) {
        queues.computeIfAbsent(ticket.key, _ -> new TreeSet<>(ARRIVAL)).add(ticket);
        arrived(ticket);
    }

    /** The next request then looks at the key. */
    void remove(Ticket ticket) {
        arrived(ticket);
        NavigableSet<Ticket> queue = queues.get(ticket.key);
        boolean wasFirst = isFirst(ticket);
        if (queue != null && queue.remove(ticket) && queue.isEmpty()) {
            queues.remove(ticket.key);
        } else if (wasFirst) {
            wake(ticket.key);
        }
    }

    boolean isFirst(Ticket ticket) {
        NavigableSet<Ticket> queue = queues.get(ticket.key);
        return queue != null && queue.first().equals(ticket);
    }

    void wake(String key) {
        NavigableSet<Ticket> queue = queues.get(key);
        if (queue != null) {
            queue.first().wake();
        }
    }

    boolean isContended(String key) {
        return queues.containsKey(key) || contended.containsKey(key);
    }

    void setContended(String key, boolean isContended) {
        if (!isContended) {
            contended.remove(key);
        } else if (contended.putIfAbsent(key, USUAL_TURN_NANOS) == null && contended.size() > MAX_CONTENDED) {
            contended.pollFirstEntry();
        }
    }

    boolean areMany() {
        return queues.size() > FEW_KEYS;
    }

    long turnNanos(String key) {
        return contended.getOrDefault(key, USUAL_TURN_NANOS);
    }

    void noteTurn(String key, long nanos) {
        contended.replace(key, Math.min(nanos, MAX_TURN_NANOS));
    }

    /** Reads the rows of a key together with those of the other requests that are due. */
    void poll(Ticket ticket, Consumer<List<TicketRow>> done, Consumer<Throwable> failed) {
        due.add(new Poll(ticket, done, failed));
        if (!isPolling) {
            isPolling = true;
            statements.attachment.post(this::sendPolls);
        }
    }

    private void sendPolls() {
        List<Poll> polls = Stream.generate(due::remove)
                .limit(Math.min(due.size(), MAX_KEYS_PER_QUERY))
                .toList();
        isPolling = !polls.isEmpty();
        if (!isPolling) {
            return;
        }
        List<String> keys = polls.stream().map(poll -> poll.ticket().key).toList();
        long last = polls.stream()
                .mapToLong(poll -> poll.ticket().numberInQueue())
                .max()
                .orElseThrow();
        statements.run(
                null,
                table -> table.read(keys, last).stream().collect(Collectors.groupingBy(TicketRow::key)),
                rows -> {
                    polls.forEach(poll -> poll.done().accept(rows.getOrDefault(poll.ticket().key, List.of())));
                    sendPolls();
                },
                failure -> {
                    polls.forEach(poll -> poll.failed().accept(failure));
                    sendPolls();
                });
    }
}
