package io.omnipaxos.internal.service.session;

import io.omnipaxos.internal.node.apply.DataWriter;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.SessionCommand.RecordLock;
import io.omnipaxos.internal.service.session.SessionCommand.RevokeLock;
import io.omnipaxos.internal.service.session.SessionCommand.UpdateLock;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The keys that are taken: each is held by a request, or kept without a holder until a time. A free key has no state. */
public final class LockTable {

    /** The estimated heap use of a lock and its key in this table, in its holder's process, and in a snapshot being taken. */
    private static final int LOCK_BYTES = 500;

    private static final int KEY_CHARACTER_BYTES = 8;
    private static final int WAITER_BYTES = 200;

    /** From level 4, the distance between the log's lock tokens. The slots of earlier releases grant the tokens in between. */
    private static final int TOKEN_GAP = 100;

    private final Tokens tokens;
    private final SessionTable.Listener listener;
    private final NavigableMap<String, Lock> locks = new TreeMap<>();
    private final NavigableSet<Lock> kept = new TreeSet<>(
            Comparator.<Lock>comparingLong(lock -> lock.keepUntilMillis).thenComparing(lock -> lock.key));

    private int level = Services.SERVICES_LEVEL;
    private boolean level3;
    private boolean level4;
    private TicketTokens ticketTokens = TicketTokens.NONE;

    /** The last token from level 4. It runs ahead of the index, so names do not follow it: their tokens are compared with a leader's. */
    private long highestToken;

    private final AtomicLong footprint = new AtomicLong();

    /**
     * How the numbers of tickets become tokens.
     *
     * @param epoch that of the {@linkplain SessionCommand.OpenTickets command}, or -1 before the first
     * @param floor above all tokens that the log had granted then, and below those of all later tickets
     * @param offset is added to a number
     */
    public record TicketTokens(long epoch, long floor, long offset) {
        public static final TicketTokens NONE = new TicketTokens(-1, 0, Long.MIN_VALUE);
    }

    /** Identifies one request for a lock. */
    public record Request(long session, long number) {}

    private static final class Lock {
        private final String key;
        private @Nullable Request holder;
        private long token;

        /** Identifies the acquisition in the commands that it fences. It is the token below level 4, and otherwise negative. */
        private long assignment;

        private long sinceMillis;
        private long keepUntilMillis;
        private boolean revoked;

        /**
         * Whether the acquisition began at level 3. Otherwise snapshots omit its time, and its token once it has ended. Only some
         * nodes know these values then, so no command may depend on them.
         */
        private boolean recorded;

        /** Whether the last acquisition ended with its session. Only for a log message, and not part of snapshots. */
        private boolean orphaned;

        /** In the order of arrival, with the time until which each will keep the key. Null until a request waits. */
        private @Nullable Map<Request, Long> waiters;

        Lock(String key) {
            this.key = key;
        }

        /** Returns whether the request is new in the queue. */
        boolean enqueue(Request request, long keepUntil) {
            if (waiters == null) {
                waiters = new LinkedHashMap<>();
            }
            return waiters.put(request, keepUntil) == null;
        }

        /** Returns the token as all nodes know it, or 0. */
        long replicatedToken() {
            return holder != null || recorded ? token : 0;
        }

        LockEntry toEntry() {
            long session = holder == null ? 0 : holder.session();
            return new LockEntry(
                    key, session, token, sinceMillis, keepUntilMillis, waiters().size(), revoked);
        }

        Map<Request, Long> waiters() {
            return waiters == null ? Collections.emptyMap() : waiters;
        }
    }

    LockTable(Tokens tokens, SessionTable.Listener listener) {
        this.tokens = tokens;
        this.listener = listener;
    }

    public int size() {
        return locks.size();
    }

    /** Returns the estimated heap use of all locks and waiters, in bytes. */
    public long footprint() {
        return footprint.get();
    }

    /** Returns the estimated heap use of one lock, in bytes. */
    public static long footprint(String key) {
        return LOCK_BYTES + (long) KEY_CHARACTER_BYTES * key.length();
    }

    public @Nullable LockEntry find(String key) {
        Lock lock = locks.get(key);
        return lock == null ? null : lock.toEntry();
    }

    /** Returns a key if it is kept although its last holder never released it, as far as this node has seen, or null. */
    public @Nullable LockEntry findOrphan(String key) {
        Lock lock = kept.isEmpty() ? null : locks.get(key);
        return lock == null || !lock.orphaned ? null : lock.toEntry();
    }

    /** Returns the first keys with a prefix that sort after another key. It visits no other keys. */
    public List<LockEntry> page(String prefix, String after, int limit) {
        List<LockEntry> page = new ArrayList<>();
        boolean fromStart = after.compareTo(prefix) < 0;
        for (Lock lock : locks.tailMap(fromStart ? prefix : after, fromStart).values()) {
            if (page.size() >= limit || !lock.key.startsWith(prefix)) {
                break;
            }
            page.add(lock.toEntry());
        }
        return page;
    }

    /** Returns whether a request holds a key that it must release. */
    public boolean isRevoked(String key, Request request) {
        Lock lock = locks.get(key);
        return lock != null && lock.revoked && request.equals(lock.holder);
    }

    public boolean isTaken(String key) {
        return locks.containsKey(key);
    }

    /** Returns the token under which a request holds a key, or 0. */
    public long token(String key, Request request) {
        Lock lock = locks.get(key);
        return lock != null && request.equals(lock.holder) ? lock.token : 0;
    }

    /** Returns the number with which the holder of a key fences its commands. */
    public long assignment(String key) {
        return Objects.requireNonNull(locks.get(key)).assignment;
    }

    /** Returns the tokens of all holders. */
    public LongStream heldTokens() {
        return locks.values().stream().filter(lock -> lock.holder != null).mapToLong(lock -> lock.token);
    }

    /** Returns the highest token that the log has granted, or has left to slots. */
    public long highestToken() {
        return Math.max(highestToken, tokens.highest()) + (level4 ? TOKEN_GAP - 1 : 0);
    }

    /** Returns whether a key is held or kept from before the cluster used tickets. The entry of a ticket has a higher token. */
    public boolean hasEarlierLock(String key) {
        Lock lock = locks.get(key);
        return lock != null && (ticketTokens.epoch() < 0 || lock.token <= ticketTokens.floor());
    }

    /** Returns the number of keys that are entered for a ticket. */
    public int countTickets() {
        return (int) locks.keySet().stream().filter(key -> !hasEarlierLock(key)).count();
    }

    public TicketTokens ticketTokens() {
        return ticketTokens;
    }

    public boolean isWaiting(String key, Request request) {
        Lock lock = locks.get(key);
        return lock != null && lock.waiters().containsKey(request);
    }

    public boolean isHeldBy(String key, long session) {
        Lock lock = locks.get(key);
        return lock != null && lock.holder != null && lock.holder.session() == session;
    }

    /** Returns how many requests wait for a key before the first one of a session, up to a limit, or -1 if it has none. */
    public int waitersAhead(String key, long session, int limit) {
        Lock lock = locks.get(key);
        int ahead = 0;
        if (lock != null) {
            for (Request waiter : lock.waiters().keySet()) {
                if (waiter.session() == session || ahead == limit) {
                    return ahead;
                }
                ahead++;
            }
        }
        return -1;
    }

    /** Returns the keys that a session holds, by request. */
    public Map<Request, String> heldBy(long session) {
        Map<Request, String> held = new LinkedHashMap<>();
        for (Lock lock : locks.values()) {
            if (lock.holder != null && lock.holder.session() == session) {
                held.put(lock.holder, lock.key);
            }
        }
        return held;
    }

    /** Returns whether a key without a holder is due to be freed. */
    public boolean needsSweep(long wallMillis) {
        return !kept.isEmpty() && kept.first().keepUntilMillis <= wallMillis;
    }

    public boolean isLevel3() {
        return level3;
    }

    /** Returns the feature level, and at least that of services. */
    public int level() {
        return level;
    }

    void setLevel(int reached) {
        level = Math.max(reached, Services.SERVICES_LEVEL);
        level3 = level >= Services.OPERATIONS_LEVEL;
        level4 = level >= Services.LOCK_SLOTS_LEVEL;
    }

    /** The offset never falls, so tokens rise whatever the clocks show, unless the counter of the ticket table has gone back. */
    void openTickets(long index, SessionCommand.OpenTickets open) {
        if (level >= Services.TICKETS_LEVEL && open.epoch() > ticketTokens.epoch()) {
            long floor = Math.max(index + TOKEN_GAP, highestToken());
            ticketTokens =
                    new TicketTokens(open.epoch(), floor, Math.max(ticketTokens.offset(), floor - open.number()));
        }
    }

    void sweep(long index, long wallMillis) {
        while (needsSweep(wallMillis)) {
            passOn(index, Objects.requireNonNull(kept.pollFirst()), wallMillis);
        }
    }

    void update(long index, UpdateLock update) {
        sweep(index, update.wallMillis());
        Request request = new Request(update.session(), update.request());
        Lock lock = locks.get(update.key());
        switch (update.action()) {
            case TRY, WAIT -> {
                if (lock == null) {
                    lock = new Lock(update.key());
                    add(lock);
                    grant(index, lock, request, update.keepUntilMillis(), update.wallMillis());
                } else if (update.action() == SessionCommand.LockAction.WAIT && !request.equals(lock.holder)) {
                    enqueue(lock, request, update.keepUntilMillis());
                }
            }
            case CANCEL, KEEP, RELEASE -> {
                if (lock != null) {
                    change(index, lock, request, update);
                }
            }
        }
    }

    private void change(long index, Lock lock, Request request, UpdateLock update) {
        if (!request.equals(lock.holder)) {
            // A record may have displaced the sender.
            if (!level4 || update.action() != SessionCommand.LockAction.KEEP) {
                dequeue(lock, request);
            }
        } else if (update.action() != SessionCommand.LockAction.CANCEL) {
            lock.keepUntilMillis = lock.revoked ? 0 : update.keepUntilMillis();
            if (update.action() == SessionCommand.LockAction.RELEASE) {
                release(index, lock, update.wallMillis());
                listener.lockChanged(lock.key, request);
            }
        }
    }

    void record(long index, RecordLock record) {
        if (!level4) {
            return;
        }
        sweep(index, record.wallMillis());
        Request request = new Request(record.session(), record.request());
        Lock lock = locks.get(record.key());
        if (lock == null) {
            lock = new Lock(record.key());
            add(lock);
        }
        if (!request.equals(lock.holder)) {
            displace(lock);
            tokens.restore(record.claim());
            assign(lock, request, record.claim(), record.token(), record.sinceMillis());
        }
        lock.keepUntilMillis = lock.revoked ? 0 : record.keepUntilMillis();
        if (record.release()) {
            release(index, lock, record.wallMillis());
        }
        listener.lockChanged(lock.key, request);
    }

    /** Takes a key from a request that has been waiting for a holder outside the log, and so has not acted. */
    private void displace(Lock lock) {
        kept.remove(lock);
        if (lock.holder != null) {
            tokens.end(lock.assignment);
            Map<Request, Long> behind = lock.waiters();
            lock.waiters = null;
            enqueue(lock, lock.holder, lock.keepUntilMillis);
            lock.waiters().putAll(behind);
            lock.revoked = false;
        }
    }

    /** Returns whether the acquisition was found. It stays in force, because its holder may still be acting under it. */
    boolean revoke(long index, RevokeLock revoke) {
        Lock lock = locks.get(revoke.key());
        if (!level3 || lock == null || !identifies(revoke, lock)) {
            return false;
        }
        Request holder = lock.holder;
        if (holder == null) {
            kept.remove(lock);
            passOn(index, lock, revoke.wallMillis());
        } else {
            lock.revoked = true;
            lock.keepUntilMillis = 0;
            listener.lockChanged(lock.key, holder);
        }
        return true;
    }

    private static boolean identifies(RevokeLock revoke, Lock lock) {
        long token = lock.replicatedToken();
        return token == 0 ? lock.keepUntilMillis == revoke.keepUntilMillis() : token == revoke.token();
    }

    void close(long index, long session, long wallMillis) {
        for (Lock lock : List.copyOf(locks.values())) {
            int queued = lock.waiters().size();
            lock.waiters().keySet().removeIf(waiter -> waiter.session() == session);
            footprint.addAndGet((long) WAITER_BYTES * (lock.waiters().size() - queued));
            if (lock.holder != null && lock.holder.session() == session) {
                release(index, lock, wallMillis);
                lock.orphaned = lock.holder == null;
            }
        }
    }

    private void release(long index, Lock lock, long wallMillis) {
        tokens.end(lock.assignment);
        lock.holder = null;
        lock.revoked = false;
        if (lock.keepUntilMillis > wallMillis) {
            kept.add(lock);
        } else {
            passOn(index, lock, wallMillis);
        }
    }

    private void passOn(long index, Lock lock, long wallMillis) {
        if (lock.waiters().isEmpty()) {
            locks.remove(lock.key);
            footprint.addAndGet(-footprint(lock.key));
        } else {
            Request first = lock.waiters().keySet().iterator().next();
            grant(index, lock, first, Objects.requireNonNull(dequeue(lock, first)), wallMillis);
        }
    }

    private void add(Lock lock) {
        locks.put(lock.key, lock);
        footprint.addAndGet(footprint(lock.key));
    }

    private void enqueue(Lock lock, Request request, long keepUntilMillis) {
        footprint.addAndGet(lock.enqueue(request, keepUntilMillis) ? WAITER_BYTES : 0);
    }

    private @Nullable Long dequeue(Lock lock, Request request) {
        Long keepUntilMillis = lock.waiters().remove(request);
        footprint.addAndGet(keepUntilMillis == null ? 0 : -WAITER_BYTES);
        return keepUntilMillis;
    }

    private void grant(long index, Lock lock, Request request, long keepUntilMillis, long wallMillis) {
        long assignment = tokens.issue(index);
        if (level4) {
            highestToken = Math.max(highestToken, assignment) + TOKEN_GAP;
            tokens.end(assignment);
            assignment = -assignment;
            tokens.restore(assignment);
        }
        assign(lock, request, assignment, level4 ? highestToken : assignment, wallMillis);
        lock.keepUntilMillis = keepUntilMillis;
        listener.lockChanged(lock.key, request);
    }

    private void assign(Lock lock, Request request, long assignment, long token, long sinceMillis) {
        lock.holder = request;
        lock.assignment = assignment;
        lock.token = token;
        lock.sinceMillis = sinceMillis;
        lock.recorded = level3;
        lock.orphaned = false;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeInt(locks.size());
        for (Lock lock : locks.values()) {
            out.writeUTF(lock.key);
            DataWriter.writeLongs(out, lock.keepUntilMillis, lock.holder == null ? 0 : lock.assignment);
            if (lock.holder != null) {
                DataWriter.writeLongs(out, lock.holder.session(), lock.holder.number());
            }
            out.writeInt(lock.waiters().size());
            for (Map.Entry<Request, Long> waiter : lock.waiters().entrySet()) {
                DataWriter.writeLongs(
                        out, waiter.getKey().session(), waiter.getKey().number(), waiter.getValue());
            }
            if (level3) {
                out.writeBoolean(lock.revoked);
                out.writeBoolean(lock.recorded);
                if (lock.recorded) {
                    DataWriter.writeLongs(out, lock.token, lock.sinceMillis);
                }
            }
        }
        if (level4) {
            out.writeLong(highestToken);
        }
        if (level >= Services.TICKETS_LEVEL) {
            DataWriter.writeLongs(out, ticketTokens.epoch(), ticketTokens.floor(), ticketTokens.offset());
        }
    }

    void readFrom(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            Lock lock = new Lock(in.readUTF());
            lock.keepUntilMillis = in.readLong();
            lock.token = in.readLong();
            if (lock.token == 0) {
                kept.add(lock);
            } else {
                lock.holder = new Request(in.readLong(), in.readLong());
                lock.assignment = lock.token;
                tokens.restore(lock.assignment);
            }
            for (int waiters = in.readInt(); waiters > 0; waiters--) {
                enqueue(lock, new Request(in.readLong(), in.readLong()), in.readLong());
            }
            if (level3) {
                lock.revoked = in.readBoolean();
                lock.recorded = in.readBoolean();
                if (lock.recorded) {
                    lock.token = in.readLong();
                    lock.sinceMillis = in.readLong();
                }
            }
            add(lock);
        }
        if (level4) {
            highestToken = in.readLong();
        }
        if (level >= Services.TICKETS_LEVEL) {
            ticketTokens = new TicketTokens(in.readLong(), in.readLong(), in.readLong());
        }
    }
}
