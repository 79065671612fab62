package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.internal.slots.HeldSlot;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What fencing and jobs ask about the tokens of names and locks, whether those are in the log or in slots. Thread-safe. */
public final class TokenQueries {

    private final Object monitor;
    private final Supplier<SessionTable> tables;
    private final SlotLocks slots;

    TokenQueries(Object monitor, Supplier<SessionTable> tables, SlotLocks slots) {
        this.monitor = monitor;
        this.tables = tables;
        this.slots = slots;
    }

    /**
     * Returns whether this node has applied the end of a token's assignment. The token is then never assigned again. From feature
     * level 4, locks on different keys can have the same token, so use {@link #hasLockEnded} for a lock.
     */
    public boolean hasEnded(long token) {
        synchronized (monitor) {
            return token <= table().highestToken()
                    && !table().isAssigned(token)
                    && !(table().locks().isLevel4() && lockTokens().anyMatch(held -> held == token));
        }
    }

    /** Returns whether an acquisition by this process has ended, as far as this node knows. */
    public boolean hasLockEnded(String key, long token) {
        synchronized (monitor) {
            if (!table().locks().isLevel4()) {
                return hasEnded(token);
            }
            LockEntry lock = table().locks().find(key);
            return slots.claimOf(key, token) == null && (lock == null || lock.session() == 0 || lock.token() != token);
        }
    }

    /**
     * Returns a test of whether a lock that was granted before this call has ended, by its token. Locks on different keys can have
     * the same token, so an ended one may pass as held. The future never fails, but waits through an outage.
     */
    public CompletableFuture<LongPredicate> endedLocks() {
        synchronized (monitor) {
            if (!table().locks().isLevel4()) {
                return CompletableFuture.completedFuture(endedLocksUpTo(table().highestToken()));
            }
            return slots.refresh().thenApply(read -> {
                synchronized (monitor) {
                    long newest = table().sessions().isEmpty()
                            ? 0
                            : table().sessions().lastKey();
                    return endedLocksUpTo(table().locks().highestSlotToken(newest));
                }
            });
        }
    }

    /** Returns the slot in which this process holds a key under a token, or null. */
    public @Nullable HeldSlot slotOf(String key, long token) {
        synchronized (monitor) {
            return slots.claimOf(key, token);
        }
    }

    /** Returns whether any replica may hold a lock in a slot. */
    public boolean usesSlots() {
        synchronized (monitor) {
            return slots.isInUse();
        }
    }

    private LongStream lockTokens() {
        return LongStream.concat(table().locks().heldTokens(), slots.tokens());
    }

    private LongPredicate endedLocksUpTo(long highest) {
        long[] held = lockTokens().sorted().toArray();
        return token -> token <= highest && Arrays.binarySearch(held, token) < 0;
    }

    private SessionTable table() {
        return tables.get();
    }
}
