package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.grant.Orphans;
import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.coordination.session.Fences;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.coordination.session.SessionSource;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.LockDatabase;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock requests of this process. A call repeats its claim after a failure, and a claim whose caller has given up is
 * released, so no lock stays with a caller who does not know it. Except for the methods of {@link FencedLocks}, used under the monitor.
 */
public final class Locks implements FencedLocks, Orphans {

    private static final Logger LOG = LoggerFactory.getLogger(Locks.class);

    public static final String SUSPENDED = "this node's session is suspended, because it was not renewed in time";

    public static final String NO_TABLE =
            "the cluster uses the ticket table, but this replica has started without it. See its startup log, and restart it";

    /** Longer times would overflow a deadline. */
    private static final Duration LONGEST = Duration.ofDays(100 * 365);

    private static final int RELEASES_PER_TICK = 2000;
    private static final int MAX_REPORTED = 1000;

    final Object monitor;
    final Fences fences;
    final LockLimit limit;
    final OrphanedKeys orphans = new OrphanedKeys();
    public final LogLocks log = new LogLocks(this);

    private final SessionSource source;
    private final CoordinationSettings settings;

    private final Map<LockTable.Request, LockClaim> claims = new LinkedHashMap<>();
    private final Set<Call> unsent = new LinkedHashSet<>();

    /** The claims whose release has failed, by key. */
    private final Map<String, List<LockClaim>> unreleased = new LinkedHashMap<>();

    /** The tokens of the orphaned keys that were reported last. */
    private final Set<Long> reported = new LinkedHashSet<>();

    private @Nullable Attachment attachment;
    private @Nullable EarlierHolders earlierHolders;

    /** Null unless the node runs on a database with the ticket table. */
    private @Nullable TicketLocks tickets;

    private long lastRequest;
    private int calls;
    private int held;

    /** One call of {@link #acquire}. */
    static final class Call {
        final long keepUntilMillis;

        /** The thread that waits for this call, or null. */
        final @Nullable WaitingThread thread;

        private final Attachment attachment;
        private final String key;
        private final long deadlineNanos;

        /** Until when the call waits for a session that is being opened or repeats a statement, even if it does not wait for the lock. */
        private long sessionDeadlineNanos;

        private final CompletableFuture<Optional<FencedLock>> result = new CompletableFuture<>();
        private @Nullable LockClaim claim;
        private @Nullable LockProtocol protocol;

        /** Whether a protocol that has been replaced has granted the key, and so has no earlier holder of it. */
        private boolean hasPassedOver;

        private @Nullable Throwable lastFailure;
        private boolean finished;

        Call(
                Attachment attachment,
                String key,
                long timeoutNanos,
                long keepUntilMillis,
                @Nullable WaitingThread thread) {
            this.thread = thread;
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

        long repeatNanos() {
            return sessionDeadlineNanos - attachment.host.nanos();
        }

        boolean mayRepeat() {
            return repeatNanos() > 0;
        }

        private void answer(Runnable completion) {
            Executor executor = thread == null ? attachment.pool() : Runnable::run;
            executor.execute(completion);
        }
    }

    public Locks(SessionSource source, CoordinationSettings settings, LockLimit limit, Object monitor, Fences fences) {
        this.source = source;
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
        return source.table().locks();
    }

    public int held() {
        return held;
    }

    public int waiting() {
        return calls;
    }

    /** Returns whether a lock is being requested, held or released. Nobody waits for the releases of a suspended session. */
    public boolean isInUse() {
        SessionLease session = source.session();
        return calls > 0 || held > 0 || (!claims.isEmpty() && session != null && session.held() != null);
    }

    void countHeld(int change) {
        held += change;
    }

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        return acquire(key, timeout, keepUntil, null);
    }

    @Override
    public Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil) throws InterruptedException {
        FencedLocks blocking = (_, _, _) -> {
            WaitingThread thread = new WaitingThread();
            return thread.workUntil(acquire(key, timeout, keepUntil, thread));
        };
        return blocking.tryLock(key, timeout, keepUntil);
    }

    /** @param thread null unless the caller only waits for the future, which can then be completed without another thread */
    private CompletableFuture<Optional<FencedLock>> acquire(
            String key, Duration timeout, Instant keepUntil, @Nullable WaitingThread thread) {
        if (key.isEmpty() || key.length() > settings.maxKeyLength()) {
            throw new IllegalArgumentException("The key of a lock must have 1 to " + settings.maxKeyLength()
                    + " characters, but has " + key.length());
        }
        boolean refused = thread != null && ClusterWaits.isRefused();
        synchronized (monitor) {
            Attachment current = attachment;
            if (current == null) {
                return CompletableFuture.failedFuture(unavailable(key, "this node is not running", null));
            }
            String exceeded = refused ? ClusterWaits.REASON : exceededLimit(current, key);
            if (exceeded != null) {
                return CompletableFuture.failedFuture(new LockException(
                        LockException.Reason.LIMIT, "Lock '" + key + "' was refused: " + exceeded, null));
            }
            Call call = new Call(current, key, nanos(timeout), millis(keepUntil), thread);
            calls++;
            limit.reserve(key);
            source.activate();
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

    /** Returns the protocol that grants further locks, or null if this replica lacks its table. */
    private @Nullable LockProtocol protocol() {
        boolean usesTickets =
                attachment != null && attachment.log.database() != null && table().level() >= Services.TICKETS_LEVEL;
        return usesTickets ? tickets : log;
    }

    public boolean lacksTable() {
        return protocol() == null;
    }

    /** As {@link #protocol}, unless the log still has the key from before the cluster used tickets. */
    @Nullable
    LockProtocol protocolOf(String key) {
        return table().hasEarlierLock(key) ? log : protocol();
    }

    /** Returns the protocols that may have locks, the current one last. */
    public List<LockProtocol> protocols() {
        synchronized (monitor) {
            return tickets == null || !tickets.hasBeenOpened() ? List.of(log) : List.of(log, tickets);
        }
    }

    @Nullable
    TicketLocks tickets() {
        return tickets;
    }

    EarlierHolders earlierHolders() {
        return Objects.requireNonNull(earlierHolders);
    }

    @Nullable
    SessionLease session() {
        return source.session();
    }

    Set<Long> openSessions() {
        return source.table().sessions().keySet();
    }

    private @Nullable String exceededLimit(Attachment current, String key) {
        if (calls >= settings.maxWaiters()) {
            return "this node has reached its limit of " + settings.maxWaiters() + " waiting requests";
        }
        return tickets != null && tickets.isHeldHere(key) ? null : limit.refusal(table(), key, current.wallMillis());
    }

    private void send(Call call) {
        // Otherwise the request would find the key taken by a lock that its caller has closed.
        repeatReleases(call.key);
        if (call.claim != null) {
            call.claim.acquire(call);
            return;
        }
        SessionLease session = source.session();
        LockProtocol protocol = call.hasPassedOver ? protocol() : protocolOf(call.key);
        if (protocol == null) {
            end(call, unavailable(call.key, NO_TABLE, null));
        } else if (session == null || !protocol.prepare(session)) {
            unsent.add(call);
            source.openSession();
        } else {
            call.protocol = protocol;
            call.claim = add(protocol.newClaim(session, newRequest(session), call.key));
            call.claim.acquire(call);
        }
    }

    LockClaim add(LockClaim claim) {
        claims.put(claim.request, claim);
        return claim;
    }

    @Nullable
    LockClaim claim(LockTable.Request request) {
        return claims.get(request);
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

    /** Completes a call with a lock, or with null if the lock is taken. The grant of a protocol that has been replaced only ends the wait for its holders. */
    void finish(Call call, @Nullable LockClaim lock) {
        if (call.finished) {
            return;
        }
        if (lock != null && !Objects.equals(call.protocol, protocol())) {
            lock.abandon();
            call.hasPassedOver = true;
            call.claim = null;
            unsent.remove(call);
            send(call);
            return;
        }
        close(call);
        // If the caller has cancelled meanwhile, the withdrawal releases the lock.
        call.answer(() -> call.result.complete(Optional.ofNullable(lock)));
    }

    /** Sends a call again with the next tick. Even one that does not wait for the lock outlasts a short outage. */
    void repeat(Call call, Throwable failure) {
        call.lastFailure = failure;
        unsent.add(call);
    }

    /** Sends a call again with the next tick, unless its time is up or the log cannot take it. */
    void retry(Call call, Throwable failure) {
        AppendException.Outcome outcome = failure instanceof AppendException append ? append.outcome() : null;
        if (outcome == AppendException.Outcome.OVERLOADED || outcome == AppendException.Outcome.TOO_LARGE) {
            end(
                    call,
                    new LockException(
                            LockException.Reason.LIMIT,
                            "Lock '" + call.key + "' was refused: " + failure.getMessage(),
                            failure));
        } else if (call.remainingNanos() > 0 || call.attachment.isResuming()) {
            unsent.add(call);
        } else {
            fail(call, failure);
        }
    }

    void fail(Call call, Throwable failure) {
        end(call, unavailable(call.key, String.valueOf(failure.getMessage()), failure));
    }

    private void end(Call call, LockException failure) {
        withdraw(call);
        call.answer(() -> call.result.completeExceptionally(failure));
    }

    private static LockException unavailable(String key, String reason, @Nullable Throwable cause) {
        return new LockException(
                LockException.Reason.UNAVAILABLE, "Lock '" + key + "' was not acquired: " + reason, cause);
    }

    @Override
    public boolean isOrphaned(String key) {
        return protocols().stream().anyMatch(protocol -> protocol.isOrphaned(key));
    }

    /** Explains once why a request does not get a key that a failed process has left. */
    void reportOrphan(@Nullable LockEntry lock) {
        if (lock != null && reported.add(lock.token())) {
            if (reported.size() > MAX_REPORTED) {
                reported.remove(reported.iterator().next());
            }
            LOG.warn(
                    "Lock {} with token {} stays taken until {}, because its holder's session ended without a release."
                            + " To free it earlier, use the endpoint action release-lock",
                    quoted(lock.key()),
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

    public void allChanged() {
        SessionLease session = source.session();
        if (session != null) {
            List.copyOf(claims.values()).forEach(LockClaim::reconcile);
            table().heldBy(session.id()).forEach((request, key) -> log.changed(key, request));
        }
    }

    public void attach(Attachment started) {
        LockDatabase database = started.log.database();
        TicketTable table = database == null ? null : database.tickets();
        attachment = started;
        earlierHolders = new EarlierHolders(this, started);
        tickets = database == null || table == null
                ? null
                : new TicketLocks(this, new TicketStatements(started, database, table));
        log.attached();
    }

    /** Records why the calls that wait could not be sent. */
    void explainUnsent(Throwable failure) {
        unsent.forEach(call -> call.lastFailure = failure);
    }

    /** The waiting calls now end with their own timeouts. A later call gets an attempt of its own. */
    public void sessionUnavailable() {
        unsent.forEach(call -> call.sessionDeadlineNanos = call.deadlineNanos);
    }

    public void sendUnsent() {
        List<Call> due = List.copyOf(unsent);
        unsent.clear();
        for (Call call : due) {
            if (call.mayRepeat()) {
                send(call);
            } else {
                String reason = call.lastFailure != null ? call.lastFailure.getMessage() : source.problem();
                end(
                        call,
                        unavailable(
                                call.key,
                                Objects.requireNonNullElse(reason, "the log did not respond in time"),
                                call.lastFailure));
            }
        }
    }

    public void tick(Attachment current) {
        sendUnsent();
        unreleased.keySet().stream().limit(RELEASES_PER_TICK).toList().forEach(this::repeatReleases);
        orphans.tick(current, table());
        protocols().forEach(protocol -> protocol.tick(current));
    }

    /** Held locks are lost, and waiting calls queue again under the next session. */
    public void sessionEnded() {
        for (LockClaim claim : List.copyOf(claims.values())) {
            Call call = claim.sessionEnded();
            if (call != null) {
                call.claim = null;
                unsent.add(call);
            }
        }
        unreleased.clear();
        log.polling.sessionEnded();
    }

    /** Returns the commands that remove every claim from the table that is not a held lock. */
    public List<SessionCommand> withdrawals() {
        return claims.values().stream()
                .map(LockClaim::withdrawal)
                .filter(Objects::nonNull)
                .toList();
    }

    public void detach() {
        attachment = null;
        tickets = null;
        List.copyOf(unsent).forEach(call -> end(call, unavailable(call.key, "this node was stopped", null)));
    }
}
