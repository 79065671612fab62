package io.omnipaxos.internal.log.database;

import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The commands of this process that it has not yet read in the log (rule 3). Only {@link #add} is thread-safe. */
final class Outbox {

    private static final int BATCH_BYTES = 1 << 18;

    private final Queue<Command> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingCount = new AtomicInteger();
    private final Map<ProposalId, Command> sent = new LinkedHashMap<>();

    void add(Command command) {
        waitingCount.incrementAndGet();
        waiting.add(command);
    }

    boolean isEmpty() {
        return sent.isEmpty() && waiting.isEmpty();
    }

    int size() {
        return sent.size() + waitingCount.get();
    }

    /** Returns the commands for the next row, without those that nobody waits for any more. */
    Collection<Command> batch(Predicate<Command> pending) {
        sent.values().removeIf(pending.negate());
        long bytes = sent.values().stream().mapToLong(Command::size).sum();
        while (bytes < BATCH_BYTES && !waiting.isEmpty()) {
            Command command = waiting.remove();
            waitingCount.decrementAndGet();
            if (pending.test(command)) {
                sent.put(command.id(), command);
                bytes += command.size();
            }
        }
        return sent.values();
    }

    void committed(Command command) {
        sent.remove(command.id());
    }

    /** Gives up the commands that may be in rows which this process will never read. They time out as unknown. */
    void abandonSent() {
        sent.clear();
    }
}
