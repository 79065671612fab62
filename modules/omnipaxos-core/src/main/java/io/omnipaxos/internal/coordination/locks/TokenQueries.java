package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.tickets.HeldTicket;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.SessionTable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What fencing and jobs ask about the tokens of names and locks. Thread-safe. */
public final class TokenQueries {

    private final Supplier<SessionTable> tables;
    private final Locks locks;

    public TokenQueries(Supplier<SessionTable> tables, Locks locks) {
        this.tables = tables;
        this.locks = locks;
    }

    /**
     * Returns whether this node has applied the end of a token's assignment. The token is then never assigned again. From feature
     * level 4, a name and a lock can have the same token, so use {@link #hasLockEnded} for a lock.
     */
    public boolean hasEnded(long token) {
        synchronized (locks.monitor) {
            SessionTable table = tables.get();
            return token <= table.highestToken()
                    && !table.isAssigned(token)
                    && !(table.locks().level() >= Services.LOCK_SLOTS_LEVEL
                            && table.locks().heldTokens().anyMatch(held -> held == token));
        }
    }

    /** Returns whether an acquisition by this process has ended, as far as this node knows. */
    public boolean hasLockEnded(String key, long token) {
        synchronized (locks.monitor) {
            if (locks.table().level() < Services.LOCK_SLOTS_LEVEL) {
                return hasEnded(token);
            }
            LockEntry lock = locks.table().find(key);
            return ticketOf(key, token) == null && (lock == null || lock.session() == 0 || lock.token() != token);
        }
    }

    /** Returns a test of whether a lock that was granted before this call is known to have ended, by its token. Never fails. */
    public CompletableFuture<LongPredicate> endedLocks() {
        synchronized (locks.monitor) {
            return locks.protocols().stream()
                    .map(LockProtocol::heldTokens)
                    .reduce((first, second) -> first.thenCombine(second, LongPredicate::or))
                    .orElseGet(() -> CompletableFuture.completedFuture(_ -> true))
                    .handle((held, failure) -> failure == null ? held.negate() : _ -> false);
        }
    }

    /** Returns the ticket with which this process holds a key under a token, or null. */
    public @Nullable HeldTicket ticketOf(String key, long token) {
        synchronized (locks.monitor) {
            TicketLocks tickets = locks.tickets();
            return tickets == null ? null : tickets.heldWith(key, token);
        }
    }
}
