package io.omnipaxos.internal.database;

import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.internal.slots.SlotChange;
import io.omnipaxos.internal.slots.SlotTable;
import io.omnipaxos.internal.slots.SlotTable.Extent;
import io.omnipaxos.internal.slots.SlotView;
import io.omnipaxos.internal.slots.Slots;
import io.omnipaxos.log.Command;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a replica's steps that concerns lock slots: one statement with the changes of all local callers, and a poll that
 * reads them back. The methods of {@link Slots} are thread-safe, and the others belong to the replica's thread.
 */
final class SlotExchange implements Slots {

    /** Bounds a statement, and so the delay of the next renewal. */
    private static final int MAX_SLOTS = 64;

    /** Stands for all slots among their numbers. */
    private static final int ALL = -1;

    private final SlotTable<LogTables.Poll> table;
    private final BooleanSupplier enabled;
    private final Executor afterApplying;
    private final Runnable wake;
    private final LongSupplier clock;
    private final long leaseNanos;

    // guarded by this
    private final Set<SlotChange> queued = new LinkedHashSet<>();
    private final Map<Integer, Integer> watched = new TreeMap<>();
    private final Map<Integer, CompletableFuture<Void>> requested = new TreeMap<>();
    private long highestToken;

    private volatile Consumer<SlotView> listener = view -> {};
    private volatile boolean lossReported;

    private final List<CompletableFuture<Void>> refreshes = new ArrayList<>();
    private Map<SlotChange, Boolean> sent = new LinkedHashMap<>();
    private final Set<Integer> toConfirm = new TreeSet<>();
    private final SlotScans scans;

    /** The changes that have succeeded if the next poll does. */
    private List<SlotChange> written = List.of();

    private boolean created;
    private @Nullable Reading reading;

    /** The slot that this replica took last. The loss of any earlier change includes that of this one. */
    private @Nullable Slot lastTaken;

    /** Whether the last poll lacked it, as one of a former primary or a standby does too. */
    private boolean suspectsLoss;

    /** The end of the log at the last take, or -1, and when the first take after that row was read. */
    private long anchorAtTake = -1;

    private long unloggedSinceNanos;

    private record Reading(Map<Integer, Slot> slots, Set<Integer> numbers, boolean all, boolean isReview) {}

    SlotExchange(
            SlotTable<LogTables.Poll> table,
            BooleanSupplier enabled,
            Executor afterApplying,
            Runnable wake,
            LongSupplier clock,
            long leaseNanos) {
        this.table = table;
        this.enabled = enabled;
        this.afterApplying = afterApplying;
        this.wake = wake;
        this.clock = clock;
        this.leaseNanos = leaseNanos;
        this.scans = new SlotScans(leaseNanos);
    }

    @Override
    public void listen(Consumer<SlotView> receiver) {
        listener = receiver;
    }

    @Override
    public void change(SlotChange change) {
        synchronized (this) {
            queued.add(change);
        }
        wake.run();
    }

    @Override
    public synchronized void watch(int number) {
        watched.merge(number, 1, Integer::sum);
    }

    @Override
    public synchronized void unwatch(int number) {
        watched.computeIfPresent(number, (same, count) -> count == 1 ? null : count - 1);
    }

    @Override
    public CompletableFuture<Void> refresh() {
        return confirm(ALL);
    }

    @Override
    public long renewalCounter(long session) {
        return scans.counterOf(session);
    }

    @Override
    public CompletableFuture<Void> confirm(int number) {
        CompletableFuture<Void> next;
        synchronized (this) {
            next = requested.computeIfAbsent(number, first -> new CompletableFuture<>());
        }
        wake.run();
        return next.copy();
    }

    @Override
    public synchronized void noteToken(long token) {
        highestToken = Math.max(highestToken, token);
    }

    @Override
    public void reportLoss() {
        lossReported = true;
        wake.run();
    }

    synchronized long highestToken() {
        return highestToken;
    }

    boolean hasLoss() {
        return lossReported;
    }

    /** The database has lost commits, possibly including the slots themselves. */
    void reset() {
        lossReported = false;
        suspectsLoss = false;
        lastTaken = null;
        anchorAtTake = -1;
        created = false;
        scans.statementFailed(clock.getAsLong());
    }

    /** Changes wait until the previous ones are reported, so that failing ones cannot keep a renewal from being read back. */
    synchronized boolean hasChanges() {
        return !queued.isEmpty() && sent.isEmpty();
    }

    /** Returns whether the step that begins must prove that its server is the primary. */
    synchronized boolean beginStep() {
        refreshes.addAll(requested.values());
        toConfirm.addAll(requested.keySet());
        requested.clear();
        return suspectsLoss || (!refreshes.isEmpty() && enabled.getAsBoolean());
    }

    void write() {
        List<SlotChange> batch = nextBatch();
        if (batch.isEmpty()) {
            return;
        }
        batch.forEach(change -> sent.put(change, false));
        if (!created) {
            table.createSlots();
            created = true;
        }
        table.changeSlots(batch);
        written = batch;
    }

    private synchronized List<SlotChange> nextBatch() {
        if (!hasChanges()) {
            return List.of();
        }
        Map<Integer, SlotChange> batch = new TreeMap<>();
        for (Iterator<SlotChange> changes = queued.iterator(); changes.hasNext() && batch.size() < MAX_SLOTS; ) {
            SlotChange change = changes.next();
            if (batch.putIfAbsent(change.number(), change) == null) {
                changes.remove();
            }
        }
        return List.copyOf(batch.values());
    }

    boolean hasSent() {
        return !sent.isEmpty();
    }

    /** @param brief whether it only reads the sent changes back, and may lack the sessions */
    LogTables.Poll poll(LogTables tables, long anchor, long end, boolean brief) {
        long started = clock.getAsLong();
        reading = null;
        Set<Integer> numbers = new TreeSet<>();
        synchronized (this) {
            watched.keySet().stream().limit(MAX_SLOTS + 1).forEach(numbers::add);
        }
        sent.keySet().forEach(change -> numbers.add(change.number()));
        numbers.addAll(toConfirm);
        boolean reviews = !brief && scans.isReviewDue(started);
        if (reviews) {
            numbers.addAll(scans.taken());
        }
        boolean all = numbers.remove(ALL) || numbers.size() > MAX_SLOTS || (reviews && scans.isScanDue(started));
        if (sent.isEmpty() && !suspectsLoss && !(enabled.getAsBoolean() && (all || reviews || !numbers.isEmpty()))) {
            return tables.poll(anchor, end);
        }
        Set<Integer> named = all ? new TreeSet<>() : numbers;
        if (lastTaken != null || named.isEmpty()) {
            named.add(lastTaken == null ? 0 : lastTaken.number());
        }
        try {
            Extent extent = all ? Extent.SESSIONS_AND_TAKEN_SLOTS : brief ? Extent.NO_SESSIONS : Extent.SESSIONS;
            SlotTable.Read<LogTables.Poll> read = table.pollWithSlots(anchor, end, named, extent);
            written.forEach(change -> sent.put(change, true));
            written = List.of();
            reading = new Reading(read.slots(), numbers, all, all || reviews);
            return read.poll();
        } finally {
            if (all || reviews) {
                scans.scheduleReview(all, started, clock.getAsLong());
            }
        }
    }

    void deferWrites() {
        table.deferWrites();
    }

    void observe(Map<Long, LogTables.SessionRow> sessions) {
        scans.observe(sessions);
    }

    boolean takeAnnouncement() {
        return scans.takeAnnouncement();
    }

    void statementFailed() {
        written = List.of();
        scans.statementFailed(clock.getAsLong());
    }

    /** Returns whether a take is a lease old and no log row follows it, so that other replicas could not notice its loss (rule 9). */
    boolean needsLogRow(Checkpoint end) {
        return end.anchor == anchorAtTake && clock.getAsLong() - unloggedSinceNanos >= leaseNanos;
    }

    /**
     * Delivers the last poll, which was intact and reached the end of the log.
     *
     * @param confirmed whether it shows a renewal or a log row of this step
     * @return whether the next step is due at once
     */
    boolean report(LogCursor log, boolean confirmed) {
        Reading read = reading;
        if (read == null) {
            return false;
        }
        boolean suspected = suspectsLoss;
        suspectsLoss = lacksLastTaken(read.slots());
        if (suspectsLoss) {
            lossReported = confirmed;
            return confirmed || !suspected;
        }
        Map<Integer, Slot> taken = new TreeMap<>(read.slots());
        taken.values().removeIf(Slot::isFree);
        sent.forEach((change, succeeded) -> {
            Slot found = taken.get(change.number());
            if (succeeded
                    && change.expected() == 0
                    && found != null
                    && found.claim() == change.next().claim()) {
                lastTaken = found;
                if (anchorAtTake != log.at().anchor) {
                    anchorAtTake = log.at().anchor;
                    unloggedSinceNanos = clock.getAsLong();
                }
            }
        });
        List<Command> pending = log.unconfirmedCommands();
        SlotView view = new SlotView(taken, read.numbers(), read.all(), sent, pending, confirmed);
        sent = new LinkedHashMap<>();
        List<CompletableFuture<Void>> answered = confirmed ? List.copyOf(refreshes) : List.of();
        if (confirmed) {
            refreshes.clear();
            toConfirm.clear();
        }
        scans.read(taken, read.numbers(), read.all(), clock.getAsLong());
        boolean announces = read.isReview() && scans.reviewed(clock.getAsLong());
        afterApplying.execute(() -> {
            listener.accept(view);
            answered.forEach(refresh -> refresh.complete(null));
        });
        return announces;
    }

    /** Rule 9. */
    private boolean lacksLastTaken(Map<Integer, Slot> slots) {
        Slot own = lastTaken;
        if (own == null) {
            return false;
        }
        Slot found = slots.getOrDefault(own.number(), Slot.free(own.number(), 0));
        return found.token() < own.token()
                || (found.token() == own.token() && !found.isFree() && found.claim() != own.claim());
    }
}
