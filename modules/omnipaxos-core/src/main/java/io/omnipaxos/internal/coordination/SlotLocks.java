package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.internal.slots.SlotChange;
import io.omnipaxos.internal.slots.SlotView;
import io.omnipaxos.internal.slots.Slots;
import io.omnipaxos.log.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Grants uncontended locks in slots, and keeps the log from granting a key that a slot holds. This module's README has
 * the rules. Has no effect below their feature level. Used under the monitor.
 */
final class SlotLocks {

    /** Further locks go to the log, because every replica polls the taken slots. */
    private static final int MAX_TAKEN = 512;

    private static final Duration REPEAT_AFTER = Duration.ofMillis(50);

    private final Coordinator coordinator;

    /** The taken slots, as each was last read. */
    private final Map<Integer, Slot> known = new LinkedHashMap<>();

    private final Map<Long, SlotClaim> claims = new LinkedHashMap<>();
    private final Map<String, SlotClaim> undecided = new LinkedHashMap<>();
    private final Map<String, SlotClaim> granted = new LinkedHashMap<>();

    /** The requests in the log that have not yet seen their key's slot without that key (rule 3). */
    private final Map<String, List<LockClaim>> unchecked = new LinkedHashMap<>();

    private final Set<SlotChange> repeating = new HashSet<>();

    private int openSessions;
    private long newestSession;
    private long lostTokens;
    private @Nullable Attachment attachment;
    private @Nullable Slots port;

    /**
     * What the commands at the end of the log, which are not applied yet, may change.
     *
     * @param recordedKeys those of the keys that a slot's holder enters in the log
     */
    record Pending(Set<String> keys, Set<String> recordedKeys, boolean changesSessions, boolean closesSessions) {

        static Pending of(List<Command> commands) {
            Set<String> keys = new HashSet<>();
            Set<String> recordedKeys = new HashSet<>();
            boolean opens = false;
            boolean closes = false;
            for (Command command : commands) {
                SessionCommand decoded = SessionTable.commandIn(command);
                if (decoded instanceof SessionCommand.UpdateLock update) {
                    keys.add(update.key());
                } else if (decoded instanceof SessionCommand.RecordLock record) {
                    keys.add(record.key());
                    recordedKeys.add(record.key());
                }
                opens |= decoded instanceof SessionCommand.Open;
                closes |= decoded instanceof SessionCommand.Close;
            }
            return new Pending(keys, recordedKeys, opens || closes, closes);
        }
    }

    SlotLocks(Coordinator coordinator) {
        this.coordinator = coordinator;
    }

    void attach(Attachment started) {
        attachment = started;
        port = started.log.slots();
        known.clear();
        repeating.clear();
        if (port != null) {
            port.listen(view -> started.execute(() -> observe(view), () -> {}));
        }
    }

    LockTable table() {
        return coordinator.table().locks();
    }

    Slots port() {
        return Objects.requireNonNull(port);
    }

    boolean isInUse() {
        return port != null && table().isLevel4();
    }

    /** Returns whether other replicas may hold locks in a table that this one cannot read. */
    boolean lacksTable() {
        return port == null && table().isLevel4() && attachment != null && attachment.log.isPolled();
    }

    /** Returns the number of taken slots, as far as it is known. */
    int size() {
        return known.size();
    }

    /** Begins an attempt, or lets the request follow one. Returns false if the request belongs in the log. */
    boolean attempt(LockClaim lock, boolean needsToken) {
        String key = lock.key();
        SlotClaim earlier = undecided.get(key);
        if (earlier != null) {
            earlier.followers.add(lock);
            return true;
        }
        SlotClaim holder = granted.get(key);
        if (holder != null && isHeld(holder) && lock.session.held() != null) {
            lock.foundTaken();
            return true;
        }
        if (!isInUse()
                || key.length() > Slot.MAX_KEY_LENGTH
                || Math.max(known.size(), claims.size()) >= MAX_TAKEN
                || needsToken
                || table().lowestSlotToken(lock.session.id()) <= lostTokens
                || lock.isKept()
                || lock.session.held() == null
                || isAwaited(key)
                || table().isTaken(key)) {
            return false;
        }
        SlotClaim claim = new SlotClaim(this, lock, table().lowestSlotToken(lock.session.id()));
        claims.put(claim.id, claim);
        undecided.put(key, claim);
        claim.take();
        return true;
    }

    boolean isUndecided(SlotClaim claim) {
        return claim.equals(undecided.get(claim.lock.key()));
    }

    void granted(SlotClaim claim) {
        undecided.remove(claim.lock.key());
        granted.put(claim.lock.key(), claim);
    }

    void forget(SlotClaim claim) {
        undecided.remove(claim.lock.key(), claim);
        granted.remove(claim.lock.key(), claim);
        claims.remove(claim.id);
    }

    void freed(SlotClaim claim) {
        known.computeIfPresent(claim.number, (number, slot) -> slot.claim() == claim.id ? null : slot);
    }

    /** Returns the slot in which this process holds a key under a token, or null. */
    @Nullable
    SlotClaim claimOf(String key, long token) {
        SlotClaim claim = granted.get(key);
        return claim != null && (claim.lock.grantToken() == token || claim.lock.token.known() == token) ? claim : null;
    }

    /** Returns whether a request of this process in the log has yet to see the key's slot. */
    boolean isAwaited(String key) {
        return unchecked.containsKey(key);
    }

    /** Has the polls read the slot of a request that is about to enter the log. */
    void watch(LockClaim lock) {
        if (port != null) {
            unchecked.computeIfAbsent(lock.key(), key -> new ArrayList<>()).add(lock);
            port.watch(Slot.of(lock.key()));
        }
    }

    /** Ends a request's attempt and its watch. */
    void withdraw(LockClaim lock) {
        List<LockClaim> watching = unchecked.get(lock.key());
        if (watching != null && watching.remove(lock)) {
            port().unwatch(Slot.of(lock.key()));
            unchecked.remove(lock.key(), List.of());
        }
        SlotClaim attempt = undecided.get(lock.key());
        if (attempt != null && attempt.lock.equals(lock)) {
            attempt.withdraw();
        }
    }

    /** The log has granted or released a key. */
    void changed(String key) {
        SlotClaim attempt = undecided.get(key);
        if (attempt != null) {
            attempt.outdate();
        }
    }

    /** Sessions may have been closed, and locks granted, in the entries that a snapshot replaces. */
    void tableReplaced() {
        undecided.values().forEach(SlotClaim::outdate);
        sessionsChanged();
        lostTokens =
                newestSession == 0 && table().lowestSlotToken(0) == 1 ? 0 : table().highestSlotToken(newestSession);
    }

    void sessionsChanged() {
        SortedMap<Long, ?> open = coordinator.table().sessions();
        lostTokens = open.size() < openSessions ? table().highestSlotToken(newestSession) : lostTokens;
        openSessions = open.size();
        newestSession = open.isEmpty() ? 0 : open.lastKey();
    }

    /** Returns the highest token that a slot of a closed session can have had. Its holder may still read and use it (rule 4). */
    long lostTokens() {
        return lostTokens;
    }

    /** Its slots are freed once the log has closed it. */
    void sessionEnded() {
        claims.clear();
        undecided.clear();
        granted.clear();
    }

    void tick(Attachment current) {
        long before = current.host.nanos() - current.node.appendTimeout().toNanos();
        List.copyOf(claims.values()).forEach(claim -> claim.timeOut(before));
    }

    private void observe(SlotView view) {
        Pending pending = Pending.of(view.pending());
        if (view.all()) {
            known.clear();
        } else {
            known.keySet().removeAll(view.numbers());
        }
        known.putAll(view.taken());
        for (SlotClaim claim : List.copyOf(claims.values())) {
            if (view.covers(claim.number) && claims.containsKey(claim.id)) {
                claim.observe(view, pending);
            }
        }
        for (Slot slot : view.taken().values()) {
            port().noteToken(slot.token());
            // The session of a slot is in the log, so it is closed unless it is still to be applied (rule 7).
            if (isOwn(slot) ? !claims.containsKey(slot.claim()) : !pending.changesSessions() && !isOpen(slot)) {
                SlotChange free = SlotChange.free(slot.number(), slot.claim());
                if (view.sent().containsKey(free)) {
                    repeat(free);
                } else if (!repeating.contains(free)) {
                    port().change(free);
                }
            }
        }
        port().noteToken(table().highestSlotToken(0));
        for (String key : List.copyOf(unchecked.keySet())) {
            if (view.covers(Slot.of(key))
                    && find(key) == null
                    && !pending.recordedKeys().contains(key)) {
                List.copyOf(unchecked.getOrDefault(key, List.of())).forEach(lock -> lock.slotIsClear(pending));
            }
        }
    }

    /** Sends a change again that has failed, or whose slot a transaction had locked. */
    void repeat(SlotChange change) {
        if (repeating.add(change)) {
            var _ = Objects.requireNonNull(attachment).later(REPEAT_AFTER, () -> {
                repeating.remove(change);
                port().change(change);
            });
        }
    }

    /** A view lacks a slot that this process holds. A former primary or a standby would lack it too (rule 9). */
    void suspectLoss(SlotView view, int number) {
        if (view.confirmed()) {
            port().reportLoss();
        } else {
            confirm(number);
        }
    }

    /** Asks for a confirmed view of a slot. */
    void confirm(int number) {
        var _ = port().confirm(number);
    }

    private boolean isOwn(Slot slot) {
        SessionLease session = coordinator.session();
        return session != null && session.id() == slot.session();
    }

    private boolean isOpen(Slot slot) {
        return coordinator.table().sessions().containsKey(slot.session());
    }

    /** Returns false for a slot that is known to be a leftover, or about to be freed. */
    boolean hasHolder(Slot slot) {
        return isOwn(slot) ? isHeldHere(slot) : isOpen(slot);
    }

    boolean isHeldHere(Slot slot) {
        SlotClaim claim = claims.get(slot.claim());
        return claim != null && isHeld(claim);
    }

    /** A released lock keeps its slot until the log has its record. */
    private static boolean isHeld(SlotClaim claim) {
        return claim.isHeld() && claim.lock.isOpen();
    }

    /** Returns a key's slot if it had that key when it was last read, or null. */
    @Nullable
    Slot find(String key) {
        Slot slot = known.get(Slot.of(key));
        return slot != null && slot.key().equals(key) ? slot : null;
    }

    /** Returns the slots that had a holder when they were last read. */
    Stream<Slot> held() {
        return known.values().stream().filter(this::hasHolder);
    }

    LongStream tokens() {
        return known.values().stream().mapToLong(Slot::token);
    }

    /** Completes once all slots have been read again. Never fails, but waits through an outage. */
    CompletableFuture<Void> refresh() {
        return isInUse() ? port().refresh() : CompletableFuture.completedFuture(null);
    }
}
