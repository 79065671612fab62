package io.omnipaxos.internal.service.map;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The limit for all maps together. The proposer checks it against its own state plus its pending writes. It takes no part in
 * applying a command, so nodes with another limit, or with none, hold the same data. Thread-safe.
 */
public final class MapBudget {

    private final MapStore store;
    private final LongSupplier limit;
    private final AtomicLong reserved = new AtomicLong();

    public MapBudget(MapStore store, LongSupplier limit) {
        this.store = store;
        this.limit = limit;
    }

    /**
     * Proposes a command if there is room for it, and reserves that room until its outcome is known.
     *
     * @return the outcome, or empty if the command was not proposed
     */
    public <T> Optional<CompletableFuture<T>> propose(MapCommand command, Supplier<CompletableFuture<T>> proposal) {
        long maxBytes = limit.getAsLong();
        // Far from the limit, an upper bound avoids locking the maps.
        long bound = MapContents.footprint(command.map()) + MapContents.footprint(command.key(), command.value());
        long bytes = store.footprint() + reserved.get() + bound <= maxBytes / 2 ? bound : store.growth(command);
        if (bytes <= 0) {
            return Optional.of(proposal.get());
        }
        CompletableFuture<T> outcome = null;
        try {
            if (reserved.addAndGet(bytes) + store.footprint() <= maxBytes) {
                outcome = proposal.get().whenComplete((result, failure) -> reserved.addAndGet(-bytes));
            }
            return Optional.ofNullable(outcome);
        } finally {
            if (outcome == null) {
                reserved.addAndGet(-bytes);
            }
        }
    }
}
