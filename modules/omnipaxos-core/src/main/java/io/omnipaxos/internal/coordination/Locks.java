package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.concurrent.ClusterWaits;
import io.omnipaxos.internal.grant.Orphans;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock requests of this process. A call repeats its claim after a failure, and a claim whose caller has given up is
 * released, so no lock stays with a caller who does not know it. Except for the methods of {@link FencedLocks}, used under the monitor.
 */
final class Locks implements FencedLocks, Orphans {

    private static final Logger LOG = LoggerFactory.getLogger(Locks.class);

    static final String SUSPENDED = "this node's session is suspended, because it was not renewed in time";

    static final String NO_TABLE =
            "the cluster uses the lock table, but this replica has started without it. See its startup log, and restart it";

    /** Longer times would overflow a deadline. */
    private static final Duration LONGEST = Duration.ofDays(100 * 365);

    /** Allows for the difference between two wall clocks, and for the time that a command takes to enter the log. */
    private static final long SIMULTANEOUS_MILLIS = 1000;

    private static final int RELEASES_PER_TICK = 2000;
    private static final int MAX_REPORTED = 1000;

    final Object monitor;
    final Fences fences;
    final GrantPolling polling;
    final OrphanedKeys orphans = new OrphanedKeys();
    final SlotLocks slots;
    final LockTokens tokens = new LockTokens(this);

    private final Coordinator coordinator;
    private final CoordinationSettings settings;
    private final LockLimit limit;
    private final Map<LockTable.Request, LockClaim> claims = new LinkedHashMap<>();
    private final Set<Call> unsent = new LinkedHashSet<>();

    /** The claims whose release has failed, by key. */
    private final Map<String, List<LockClaim>> unreleased = new LinkedHashMap<>();

    /** The tokens of the orphaned keys that were reported last. */
    private final Set<Long> reported = new LinkedHashSet<>();

    private @Nullable Attachment attachment;
    private long lastRequest;
    private int calls;
    private int held;
    private boolean sweeping;

    /** One call of {@link #acquire}. */
    static final class Call {
        final long keepUntilMillis;

        private final Attachment attachment;
        private final Executor answers;
        private final String key;
        private final Object owner;
        private final long deadlineNanos;

        /** Until when the call waits for a session that is being opened, even if it does not wait for the lock. */
        private long sessionDeadlineNanos;

        private final CompletableFuture<Optional<FencedLock>> result = new CompletableFuture<>();
        private @Nullable LockClaim claim;
        private boolean finished;

        Call(
                Attachment attachment,
                String key,
                Object owner,
                long timeoutNanos,
                long keepUntilMillis,
                Executor answers) {
            this.owner = owner;
            this.answers = answers;
            long now = attachment.host.nanos();
            Duration opening = attachment.node.appendTimeout().plus(attachment.node.electionTimeout());
            this.attachment = attachment;
            this.key = key;
            this.keepUntilMillis = keepUntilMillis;
            this.deadlineNanos = now + timeoutNanos;
            this.sessionDeadlineNanos = now + Math.max(timeoutNanos, opening.toNanos());
        }

        long remainingNanos() {
            return deadlineNanos - attachment.host.nanos();
        }

        /** A request that is being withdrawn has found its key taken, and ignores further responses. */
        private boolean isRetriedAfterFreeze() {
            return attachment.isResuming() && (claim == null || !claim.isWithdrawing());
        }
    }

    Locks(Coordinator coordinator, CoordinationSettings settings, LockLimit limit, Object monitor, Fences fences) {
        this.coordinator = coordinator;
        this.slots = new SlotLocks(coordinator);
        this.polling = new GrantPolling(slots);
        this.settings = settings;
        this.limit = limit;
        this.monitor = monitor;
        this.fences = fences;
    }

    static long nanos(Duration duration) {
        return duration.isNegative() ? 0 : (duration.compareTo(LONGEST) > 0 ? LONGEST : duration).toNanos();
    }

    static long millis(Instant instant) {
        Instant latest = Instant.ofEpochMilli(Long.MAX_VALUE);
        return instant.isBefore(Instant.EPOCH) ? 0 : (instant.isAfter(latest) ? latest : instant).toEpochMilli();
    }

    /** Returns a key for a log message, in which it must not begin a new line or control a terminal. */
    static String quoted(String key) {
        StringBuilder text = new StringBuilder("'");
        key.codePoints().forEach(point -> {
            switch (Character.getType(point)) {
                case Character.CONTROL,
                        Character.FORMAT,
                        Character.SURROGATE,
                        Character.LINE_SEPARATOR,
                        Character.PARAGRAPH_SEPARATOR -> text.append(String.format("\\u%04x", point));
                default -> text.appendCodePoint(point);
            }
        });
        return text.append('\'').toString();
    }

    LockTable table() {
        return coordinator.table().locks();
    }

    int held() {
        return held;
    }

    int waiting() {
        return calls;
    }

    /** Returns whether a lock is being requested, held or released. Nobody waits for the releases of a suspended session. */
    boolean isInUse() {
        SessionLease session = coordinator.session();
        return calls > 0 || held > 0 || (!claims.isEmpty() && session != null && session.held() != null);
    }

    void countHeld(int change) {
        held += change;
    }

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        return acquire(key, timeout, keepUntil, false);
    }

    @Override
    public Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil) throws InterruptedException {
        FencedLocks blocking = (sameKey, sameTimeout, sameTime) -> acquire(sameKey, sameTimeout, sameTime, true);
        return blocking.tryLock(key, timeout, keepUntil);
    }

    /** @param blocking whether the caller only waits for the future, which can then be completed without another thread */
    private CompletableFuture<Optional<FencedLock>> acquire(
            String key, Duration timeout, Instant keepUntil, boolean blocking) {
        if (key.isEmpty() || key.length() > settings.maxKeyLength()) {
            throw new IllegalArgumentException("The key of a lock must have 1 to " + settings.maxKeyLength()
                    + " characters, but has " + key.length());
        }
        Object owner = fences.lockOwner();
        boolean refused = blocking && ClusterWaits.isRefused();
        synchronized (monitor) {
            Attachment current = attachment;
            if (current == null) {
                return CompletableFuture.failedFuture(unavailable(key, "this node is not running", null));
            }
            if (slots.lacksTable()) {
                return CompletableFuture.failedFuture(unavailable(key, NO_TABLE, null));
            }
            String exceeded = refused ? ClusterWaits.REASON : exceededLimit(current, key);
            if (exceeded != null) {
                return CompletableFuture.failedFuture(new LockException(
                        LockException.Reason.LIMIT, "Lock '" + key + "' was refused: " + exceeded, null));
            }
            Call call = new Call(
                    current, key, owner, nanos(timeout), millis(keepUntil), blocking ? Runnable::run : current.pool());
            calls++;
            limit.reserve(key);
            coordinator.activate();
            send(call);
            var _ = call.result.whenComplete((lock, failure) -> {
                // The caller can cancel the future, or complete it on a timeout of its own.
                if (lock == null || lock.isEmpty()) {
                    withdraw(call);
                }
            });
            return call.result;
        }
    }

    /** Returns the state of a key in the log and in its slot, or null if it is free. */
    @Nullable
    LockEntry find(String key) {
        return find(key, 0);
    }

    /**
     * If both have the key, either the log's holder waits for the slot, or the slot's request is about to give way. Only their own
     * processes know which, so a token decides, or else their ages.
     *
     * @param token that of the acquisition to prefer, or 0
     */
    @Nullable
    LockEntry find(String key, long token) {
        LockEntry logged = table().find(key);
        Slot slot = slots.find(key);
        if (slot == null || !slots.hasHolder(slot) || (logged != null && outranks(logged, slot, token))) {
            return logged;
        }
        int waiters = logged == null ? 0 : logged.waiters() + (logged.session() == 0 ? 0 : 1);
        return new LockEntry(key, slot.session(), slot.token(), slot.sinceMillis(), 0, waiters, slot.revoked());
    }

    private boolean outranks(LockEntry logged, Slot slot, long token) {
        return logged.token() == token
                || (slot.token() != token && isLogsHolder(logged, slot))
                || (slot.token() != token
                        && !isSlotsHolder(slot)
                        && slot.sinceMillis() > logged.sinceMillis() + SIMULTANEOUS_MILLIS);
    }

    private boolean isLogsHolder(LockEntry logged, Slot slot) {
        LockClaim own = claims.get(table().holder(logged.key()));
        return logged.token() <= slot.token()
                || table().assignment(logged.key()) == slot.claim()
                || (own != null && own.isOpen());
    }

    private boolean isSlotsHolder(Slot slot) {
        LockClaim own = claims.get(table().holder(slot.key()));
        return slots.isHeldHere(slot) || (own != null && own.hasCaller());
    }

    /** Returns the slot of a key if the log has the key too, and this process cannot tell which of them has the holder. */
    @Nullable
    Slot contestedSlot(String key) {
        LockEntry logged = table().find(key);
        Slot slot = slots.find(key);
        return logged == null
                        || slot == null
                        || !slots.hasHolder(slot)
                        || isLogsHolder(logged, slot)
                        || isSlotsHolder(slot)
                ? null
                : slot;
    }

    /** As {@link LockTable#page}, with the keys in slots. */
    List<LockEntry> page(String prefix, String after, int size) {
        return Stream.concat(
                        table().page(prefix, after, size).stream().map(LockEntry::key),
                        slots.held().map(Slot::key).filter(key -> key.startsWith(prefix) && key.compareTo(after) > 0))
                .distinct()
                .sorted()
                .limit(size)
                .map(key -> Objects.requireNonNull(find(key)))
                .toList();
    }

    int size() {
        return table().size()
                + (int) slots.held()
                        .filter(slot -> !table().isTaken(slot.key()))
                        .count();
    }

    private @Nullable String exceededLimit(Attachment current, String key) {
        if (calls >= settings.maxWaiters()) {
            return "this node has reached its limit of " + settings.maxWaiters() + " waiting requests";
        }
        return slots.find(key) != null ? null : limit.refusal(table(), slots.size(), key, current.wallMillis());
    }

    private void send(Call call) {
        // Otherwise the request would find the key taken by a lock that its caller has closed.
        repeatReleases(call.key);
        if (call.claim != null) {
            call.claim.acquire(call);
            return;
        }
        SessionLease session = coordinator.session();
        if (session == null) {
            unsent.add(call);
            coordinator.openSession();
            return;
        }
        LockTable.Request request = newRequest(session);
        LockClaim claim = new LockClaim(this, session, request, call.key, call.owner);
        claims.put(request, claim);
        call.claim = claim;
        claim.acquire(call);
    }

    LockTable.Request newRequest(SessionLease session) {
        return new LockTable.Request(session.id(), ++lastRequest);
    }

    private void withdraw(Call call) {
        synchronized (monitor) {
            close(call);
            if (call.claim != null) {
                call.claim.abandon();
            }
        }
    }

    private void close(Call call) {
        if (!call.finished) {
            call.finished = true;
            calls--;
            limit.unreserve(call.key);
            unsent.remove(call);
        }
    }

    /** Completes a call with a lock, or with null if the lock is taken. */
    void finish(Call call, @Nullable LockClaim lock) {
        close(call);
        // If the caller has cancelled meanwhile, the withdrawal releases the lock.
        call.answers.execute(() -> call.result.complete(Optional.ofNullable(lock)));
    }

    /** Sends a call again with the next tick, unless its time is up or the log cannot take it. */
    void retry(Call call, Throwable failure) {
        AppendException.Outcome outcome = failure instanceof AppendException append ? append.outcome() : null;
        if (outcome == AppendException.Outcome.OVERLOADED || outcome == AppendException.Outcome.TOO_LARGE) {
            fail(
                    call,
                    new LockException(
                            LockException.Reason.LIMIT,
                            "Lock '" + call.key + "' was refused: " + failure.getMessage(),
                            failure));
        } else if (call.remainingNanos() > 0 || call.isRetriedAfterFreeze()) {
            unsent.add(call);
        } else {
            fail(call, unavailable(call.key, String.valueOf(failure.getMessage()), failure));
        }
    }

    private void fail(Call call, LockException failure) {
        withdraw(call);
        call.answers.execute(() -> call.result.completeExceptionally(failure));
    }

    private static LockException unavailable(String key, String reason, @Nullable Throwable cause) {
        return new LockException(
                LockException.Reason.UNAVAILABLE, "Lock '" + key + "' was not acquired: " + reason, cause);
    }

    @Override
    public boolean isOrphaned(String key) {
        synchronized (monitor) {
            return table().findOrphan(key) != null;
        }
    }

    /** Explains once why a request does not get a key that a failed process has left. */
    void reportIfOrphaned(String key) {
        LockEntry lock = table().findOrphan(key);
        if (lock != null && reported.add(lock.token())) {
            if (reported.size() > MAX_REPORTED) {
                reported.remove(reported.iterator().next());
            }
            LOG.warn(
                    "Lock {} with token {} stays taken until {}, because its holder's session ended without a release."
                            + " To free it earlier, use the endpoint action release-lock",
                    quoted(key),
                    lock.token(),
                    Instant.ofEpochMilli(lock.keepUntilMillis()));
        }
    }

    void releaseLater(LockClaim claim) {
        unreleased.computeIfAbsent(claim.key(), key -> new ArrayList<>()).add(claim);
    }

    private void repeatReleases(String key) {
        List<LockClaim> failed = unreleased.remove(key);
        if (failed != null) {
            failed.forEach(LockClaim::sendRelease);
        }
    }

    void forget(LockTable.Request request) {
        claims.remove(request);
    }

    /** Acts on a change in the table. A lock that was granted to a request without a caller is released. */
    void changed(String key, LockTable.Request request) {
        polling.changed(key);
        slots.changed(key);
        limit.warnIfFarExceeded(table());
        SessionLease session = coordinator.session();
        if (session == null || session.id() != request.session()) {
            return;
        }
        LockClaim claim = claims.get(request);
        if (claim != null) {
            claim.reconcile();
        } else if (table().token(key, request) != 0) {
            tokens.drew(request, table().token(key, request));
            LockClaim unwanted = new LockClaim(this, session, request, key, this);
            claims.put(request, unwanted);
            unwanted.releaseUnwanted();
        }
    }

    void allChanged() {
        SessionLease session = coordinator.session();
        if (session != null) {
            List.copyOf(claims.values()).forEach(LockClaim::reconcile);
            table().heldBy(session.id()).forEach((request, key) -> changed(key, request));
        }
    }

    void attach(Attachment started) {
        attachment = started;
        slots.attach(started);
        sweeping = false;
    }

    /** The waiting calls now end with their own timeouts. A later call gets an attempt of its own. */
    void sessionUnavailable() {
        unsent.forEach(call -> call.sessionDeadlineNanos = call.deadlineNanos);
    }

    void sendUnsent() {
        List<Call> due = List.copyOf(unsent);
        unsent.clear();
        for (Call call : due) {
            if (call.attachment.host.nanos() < call.sessionDeadlineNanos) {
                send(call);
            } else {
                String reason = Objects.requireNonNullElse(coordinator.problem(), "the log did not respond in time");
                fail(call, unavailable(call.key, reason, null));
            }
        }
    }

    void tick(Attachment current) {
        sendUnsent();
        unreleased.keySet().stream().limit(RELEASES_PER_TICK).toList().forEach(this::repeatReleases);
        orphans.tick(current, table());
        slots.tick(current);
        long now = current.wallMillis();
        if (!sweeping && coordinator.session() != null && table().needsSweep(now)) {
            sweeping = true;
            current.append(new SessionCommand.Sweep(now), failure -> sweeping = false);
        }
    }

    /** Held locks are lost, and waiting calls queue again under the next session. */
    void sessionEnded() {
        slots.sessionEnded();
        for (LockClaim claim : List.copyOf(claims.values())) {
            Call call = claim.sessionEnded();
            if (call != null) {
                call.claim = null;
                unsent.add(call);
            }
        }
        unreleased.clear();
        polling.sessionEnded();
    }

    /** Returns the commands that remove every claim from the table that is not a held lock. */
    List<SessionCommand> withdrawals() {
        return claims.values().stream()
                .map(LockClaim::withdrawal)
                .filter(Objects::nonNull)
                .toList();
    }

    void detach() {
        attachment = null;
        List.copyOf(unsent).forEach(call -> fail(call, unavailable(call.key, "this node was stopped", null)));
    }
}
