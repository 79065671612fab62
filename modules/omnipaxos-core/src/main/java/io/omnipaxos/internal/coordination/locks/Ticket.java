package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.node.tickets.HeldTicket;
import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that takes its key in the ticket table. It has one statement under way at most. The numbered rules are in this module's
 * README. Except for the methods of {@link HeldTicket} and of the lock, it is used under the monitor.
 */
final class Ticket extends LockClaim implements HeldTicket {

    /** The next in the queue polls after this fraction of the time for which the queue has not moved. */
    private static final int BACK_OFF_DIVISOR = 10;

    /** From this interval, a poll is a query that other keys share. Both are powers of two, at whose multiples such polls are due. */
    private static final long SLOW_POLL_NANOS = 1L << 21;

    private static final long MAX_POLL_NANOS = 1L << 29;
    private static final long MIN_POLL_NANOS = 200_000;

    /** How often a release that keeps the key is repeated if it changes no row, as on a former primary. */
    private static final int MAX_MISSES = 40;

    private static final long UNASSIGNED = Long.MIN_VALUE;

    private final TicketLocks tickets;
    private final TicketStatements statements;

    /** That of the holder's row. It is replaced when the row must not count, and a row with the former one is then a leftover. */
    private volatile long claim;

    /** That of the waiting row, or 0. */
    private volatile long place;

    /** That of the waiting row once its insert has succeeded, or 0. */
    private long numberInQueue;

    /** The holder's row, once a take has succeeded. */
    private @Nullable TicketRow held;

    private volatile boolean isUnmarked;

    /** Until the grant, the index that this replica must have applied. Afterward, the one that a successor must have applied, or 0. */
    private long watermark;

    private boolean isBusy;
    private @Nullable WaitingThread closingThread;

    // while it waits
    private boolean isNext;
    private boolean wasWoken;

    private long pollNanos;
    private long firstClaim;
    private long movedAtNanos;
    private int aheadThen;

    private Locks.@Nullable Call refused;

    // once it is granted
    private boolean isInLog;
    private boolean hasCommands;
    private boolean wasKept;
    private volatile boolean isFreeing;
    private boolean isFreed;
    private int misses;
    private final List<CompletableFuture<Boolean>> keeps = new ArrayList<>(0);

    Ticket(Locks locks, TicketLocks tickets, SessionLease session, LockTable.Request request, String key) {
        super(locks, session, request, key);
        this.tickets = tickets;
        this.statements = tickets.statements;
        this.claim = tickets.register(this);
    }

    // the request

    @Override
    void sendRequest() {
        if (isBusy || call == null) {
            return;
        }
        cancelTimer();
        wasWoken = false;
        if (!tickets.mayGrant(session)) {
            retrySuspended();
        } else if (held != null) {
            act(held);
        } else if (numberInQueue == 0) {
            begin();
        } else if (!tickets.queues.isFirst(this)) {
            pause(Long.MAX_VALUE);
        } else if (isNext) {
            take();
        } else if (pollNanos >= SLOW_POLL_NANOS) {
            isBusy = true;
            tickets.queues.poll(this, rows -> continueWith(() -> observe(rows, 0, false)), this::failed);
        } else {
            read(false);
        }
    }

    private void begin() {
        boolean isHeldHere = tickets.isHeldHere(key);
        boolean isContended = tickets.queues.isContended(key);
        if (waits() && !tickets.queues.mayArrive(this)) {
            Locks.Call caller = Objects.requireNonNull(call);
            setTimer(
                    caller.repeatNanos(),
                    () -> locks.fail(
                            caller,
                            new AppendException(
                                    AppendException.Outcome.UNKNOWN, "the database did not respond in time")));
        } else if (waits() && (isHeldHere || isContended)) {
            enqueue();
        } else if (isHeldHere) {
            refuse();
        } else if (isContended) {
            read(false);
        } else {
            take();
        }
    }

    /** Something ahead of this request has ended, or is about to. */
    void wake() {
        pollNanos = 0;
        wasWoken = true;
        movedAtNanos = now();
        // A request that is being ended with its session must not be answered meanwhile.
        if (!session.hasEnded()) {
            sendRequest();
        }
    }

    private TicketRow row(long ofPlace, long ofClaim, long keepUntil) {
        return new TicketRow(key, ofPlace, ofClaim, 0, session.id(), session.attachment.wallMillis(), keepUntil, false);
    }

    private long lastNumber() {
        return numberInQueue == 0 ? Long.MAX_VALUE : numberInQueue;
    }

    private void enqueue() {
        place = claim;
        TicketRow waiter = row(place, claim, 0);
        run(table -> table.enqueue(waiter), number -> {
            if (call != null) {
                numberInQueue = number;
                tickets.queues.add(this);
            }
            advance();
        });
    }

    private void read(boolean hasReaped) {
        long last = lastNumber();
        long sent = now();
        run(
                table -> table.read(List.of(key), last),
                rows -> continueWith(() -> observe(rows, now() - sent, hasReaped)));
    }

    /** Rule 1. */
    private void take() {
        TicketRow own = row(TicketRow.HOLDER, claim, keepUntilMillis);
        long last = lastNumber();
        long drawnBefore = tickets.highestNumber();
        long sent = now();
        run(table -> table.take(own, last), attempt -> {
            held = attempt.rows().stream()
                    .filter(row -> row.isHolder() && row.claim() == own.claim())
                    .findAny()
                    .orElse(null);
            TicketRow won = held;
            if (state() == State.ENDED) {
                shortenKeep();
            }
            continueWith(() -> {
                if (attempt.rows().stream().noneMatch(TicketRow::isHolder) && call != null && !call.mayRepeat()) {
                    locks.fail(
                            call,
                            new AppendException(
                                    AppendException.Outcome.UNKNOWN, "an insert of its key is not committed"));
                } else if (won == null) {
                    observe(attempt.rows(), now() - sent, false);
                } else {
                    won(won, attempt, drawnBefore);
                }
            });
        });
    }

    private void won(TicketRow own, TicketTable.Attempt attempt, long drawnBefore) {
        if (own.number() <= drawnBefore || attempt.watermark() < 0) {
            tickets.reportLoss(session);
        } else if (numberInQueue == 0 && attempt.rows().stream().anyMatch(this::isAhead)) {
            giveWay(own);
            return;
        }
        tickets.noteNumber(own.number());
        watermark = attempt.watermark();
        isUnmarked = attempt.isUnmarked();
        sendRequest();
    }

    /** Rule 2. */
    private void giveWay(TicketRow own) {
        tickets.queues.setContended(key, true);
        held = null;
        run(table -> table.delete(key, own.session(), own.claim(), 0), wasDeleted -> {
            if (!wasDeleted) {
                replaceClaim();
            }
            advance();
        });
    }

    /** Rule 5. The barrier includes all that the watermark stands for. */
    private void act(TicketRow own) {
        if (statements.database.appliedIndex() < watermark) {
            awaitLog();
        } else {
            watermark = 0;
            wasKept = own.keepUntilMillis() != 0;
            grant(tickets.tokenOf(own));
        }
    }

    private void awaitLog() {
        isBusy = true;
        session.attachment.after(session.attachment.log.readBarrier(), failure -> {
            isBusy = false;
            if (failure == null) {
                watermark = 0;
                advance();
            } else {
                continueWith(() -> retry(failure));
            }
        });
    }

    private boolean isAhead(TicketRow row) {
        return !row.isHolder() && row.number() < lastNumber() && !tickets.isLeftover(row) && !tickets.isLeaving(row);
    }

    /** Decides on the next step after a look at the key that has not won it. */
    private void observe(List<TicketRow> rows, long roundTripNanos, boolean hasReaped) {
        List<TicketRow> leftovers = rows.stream().filter(tickets::isLeftover).toList();
        if (!leftovers.isEmpty() && !hasReaped) {
            run(tickets.deletionOf(leftovers), _ -> continueWith(() -> read(true)));
            return;
        }
        TicketRow holder = rows.stream().filter(TicketRow::isHolder).findAny().orElse(null);
        List<TicketRow> ahead = rows.stream()
                .filter(row -> isAhead(row) && (holder == null || row.claim() != holder.claim()))
                .toList();

        if (firstClaim == 0) {
            tickets.queues.setContended(key, !ahead.isEmpty() || (holder != null && waits()));
        }
        locks.reportOrphan(holder == null ? null : tickets.orphanOf(holder));
        if (holder == null && ahead.isEmpty()) {
            isNext = true;
            take();
        } else if (waits() && numberInQueue == 0) {
            enqueue();
        } else if (waits()) {
            isNext = ahead.isEmpty() && leftovers.isEmpty();
            schedulePoll(holder != null ? holder.claim() : ahead.getFirst().claim(), ahead.size(), roundTripNanos);
        } else if (holder != null && tickets.isLeaving(holder) && call != null && call.mayRepeat()) {
            // The caller may have released it just before.
            setTimer(roundTripNanos + SLOW_POLL_NANOS / 2, this::sendRequest);
        } else {
            refuse();
        }
    }

    /** The poll of the next request is its insert, which waits for a commit that frees the key. A holder needs two round trips at least. */
    private void schedulePoll(long first, int ahead, long roundTripNanos) {
        long now = now();
        if (first != firstClaim) {
            if (ahead < aheadThen) {
                tickets.queues.noteTurn(key, (now - movedAtNanos) / (aheadThen - ahead));
            }
            movedAtNanos = now;
            firstClaim = first;
            aheadThen = ahead;
        }
        long untilNext = ahead * Math.max(2 * roundTripNanos, tickets.queues.turnNanos(key) * 3 / 4);
        pollNanos = Math.clamp(
                Math.max(untilNext, (now - movedAtNanos) / BACK_OFF_DIVISOR * (1 + ahead)),
                tickets.queues.areMany() ? SLOW_POLL_NANOS : MIN_POLL_NANOS,
                MAX_POLL_NANOS);
        if (wasWoken) {
            sendRequest();
        } else if (tickets.isHeldHere(key)) {
            pause(Long.MAX_VALUE);
        } else if (pollNanos < SLOW_POLL_NANOS) {
            pause(pollNanos);
        } else {
            isNext = false;
            long period = Long.highestOneBit(pollNanos);
            pause(period - Math.floorMod(now, period));
        }
    }

    private void pause(long nanos) {
        if (call != null && waits()) {
            setTimer(Math.min(nanos, call.remainingNanos()), this::sendRequest);
        } else {
            refuse();
        }
    }

    /** The caller gets its answer once its row is gone, so that no later request finds it. */
    private void refuse() {
        refused = call;
        abandon();
    }

    // statements

    private <T> void run(Function<TicketTable, T> work, Consumer<T> done) {
        Locks.Call caller = call != null ? call : refused;
        isBusy = true;
        statements.run(
                caller != null ? caller.thread : closingThread,
                work,
                result -> {
                    isBusy = false;
                    done.accept(result);
                },
                this::failed);
    }

    /** Continues the request, unless its caller has left meanwhile. */
    private void continueWith(Runnable step) {
        isBusy = false;
        if (call != null) {
            step.run();
        } else {
            advance();
        }
    }

    private void advance() {
        switch (state()) {
            case REQUESTED -> sendRequest();
            case HELD -> sendKeeps();
            case RELEASING -> sendRelease();
            case ENDED -> {}
        }
    }

    /** Rule 3: the statement may still take effect, so what it writes must never count. */
    private void failed(Throwable failure) {
        isBusy = false;
        isNext = false;
        if (state() == State.ENDED) {
            return;
        }
        if (held == null) {
            place = numberInQueue == 0 ? 0 : place;
            replaceClaim();
        }
        if (call != null) {
            tickets.queues.setContended(key, true);
            locks.repeat(call, failure);
        } else if (state() == State.HELD) {
            answerKeeps(keeps.size(), false);
        } else {
            if (refused != null) {
                locks.fail(refused, failure);
                refused = null;
            }
            answerRelease(false);
            locks.releaseLater(this);
        }
    }

    private void replaceClaim() {
        if (claim != place) {
            tickets.unregister(claim);
        }
        claim = tickets.register(this);
        tickets.review.expectLeftovers();
    }

    private long now() {
        return session.attachment.host.nanos();
    }

    // the lock

    @Override
    void left(State former) {
        if (former == State.REQUESTED && state() == State.HELD) {
            tickets.granted(this);
            if (wasKept) {
                enterInLog();
            }
        }
        if (former == State.REQUESTED) {
            tickets.queues.remove(this);
        }
        if (state() == State.ENDED) {
            tickets.ended(this);
            answerKeeps(keeps.size(), false);
            Locks.Call caller = refused;
            refused = null;
            if (caller != null) {
                locks.finish(caller, null);
            }
        }
    }

    /** Rule 5: the log learns of the lock just before the first command that it fences. */
    @Override
    long assignmentForCommand() {
        synchronized (locks.monitor) {
            if (!isHolding()) {
                // The log may still have the record, but must accept no command that a successor would not wait for.
                return UNASSIGNED;
            }
            if (locks.table().token(key, request) == 0) {
                enterInLog();
            }
            hasCommands = true;
            return claim;
        }
    }

    private void enterInLog() {
        isInLog = true;
        var _ = session.attachment.append(record(false));
    }

    /** A backup has only the log, so that learns of a kept key too. */
    private SessionCommand record(boolean release) {
        return new SessionCommand.RecordLock(
                request.session(),
                request.number(),
                key,
                claim,
                fencingToken(),
                Objects.requireNonNull(held).sinceMillis(),
                keepUntilMillis,
                session.attachment.wallMillis(),
                release);
    }

    /** Returns whether the holder's row must exist: the lock is granted, and nothing has begun to free it. Thread-safe. */
    boolean isHolding() {
        return state() == State.HELD && !isFreeing;
    }

    @Override
    CompletableFuture<Boolean> sendKeep() {
        if (isFreeing || (!wasKept && keepUntilMillis == 0)) {
            return CompletableFuture.completedFuture(!isFreeing);
        }
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        wasKept = true;
        enterInLog();
        keeps.add(committed);
        sendKeeps();
        return committed;
    }

    private void sendKeeps() {
        if (!isBusy && !keeps.isEmpty()) {
            TicketRow own = Objects.requireNonNull(held);
            long time = keepUntilMillis;
            int count = keeps.size();
            run(table -> table.keep(own, own.session(), time), wasKeptNow -> {
                answerKeeps(Math.min(count, keeps.size()), wasKeptNow);
                advance();
            });
        }
    }

    private void answerKeeps(int count, boolean committed) {
        List<CompletableFuture<Boolean>> answered = keeps.subList(0, count);
        answered.forEach(keep -> session.attachment.complete(keep, committed));
        answered.clear();
    }

    /** The row itself stays until the log has closed the session (rule 4). */
    @Override
    void shortenKeep() {
        TicketRow own = held;
        long time = keepUntilMillis;
        if (own != null && (wasKept || own.keepUntilMillis() != 0)) {
            locks.orphans.add(key, fencingToken(), time);
            statements.run(null, table -> table.keep(own, own.session(), time), _ -> {}, _ -> {
                var _ = session.attachment.later(MAX_POLL_NANOS, this::shortenKeep);
            });
        }
    }

    @Override
    public void close() {
        WaitingThread thread = new WaitingThread();
        CompletableFuture<Boolean> released;
        synchronized (locks.monitor) {
            closingThread = thread;
            released = releaseOnce();
        }
        ClusterWaits.confirm(thread.workUntil(released));
    }

    /** Rule 6. */
    @Override
    void sendRelease() {
        if (isBusy || state() != State.RELEASING) {
            return;
        }
        if (isInLog) {
            releaseInLog();
        } else if (isFreed || (held == null && place == 0)) {
            released(true);
        } else {
            run(deletion(), this::released);
        }
    }

    private void releaseInLog() {
        isBusy = true;
        CompletableFuture<Committed> appended = session.attachment.append(record(true));
        session.attachment.after(appended, failure -> {
            if (failure != null) {
                failed(failure);
            } else {
                isBusy = false;
                isInLog = false;
                watermark = hasCommands ? appended.join().index() : 0;
                sendRelease();
            }
        });
    }

    private Function<TicketTable, Boolean> deletion() {
        TicketRow own = held;
        long index = fencingToken() == 0 ? 0 : watermark;
        long time = keepUntilMillis > session.attachment.wallMillis() ? keepUntilMillis : 0;
        return table -> {
            if (index != 0) {
                table.raiseWatermark(index);
            }
            if (own == null || time == 0) {
                long holder = own == null ? 0 : own.claim();
                boolean wasDeleted = table.delete(key, session.id(), holder, place);
                if (!wasDeleted && table.read(List.of(key), 0).stream().anyMatch(row -> row.claim() == holder)) {
                    throw new IllegalStateException("a transaction has locked the row");
                }
                return wasDeleted;
            }
            if (!table.keep(own, 0, time) && misses++ < MAX_MISSES) {
                throw new IllegalStateException("the server lacks the row, or a transaction has locked it");
            }
            return place == 0 || table.delete(key, session.id(), 0, place);
        };
    }

    /** @param wasDeleted false if the rows were gone, or the statement reached a former primary */
    private void released(boolean wasDeleted) {
        if (state() == State.RELEASING) {
            if (!wasDeleted) {
                tickets.review.expectLeftovers();
            }
            answerRelease(true);
            end();
        }
    }

    long numberInQueue() {
        return numberInQueue;
    }

    @Override
    public long claim() {
        return claim;
    }

    @Override
    public long place() {
        return place;
    }

    @Override
    public boolean isUnmarked() {
        return isUnmarked;
    }

    @Override
    public boolean beginFreeing() {
        synchronized (locks.monitor) {
            if (!isHolding() || isInLog || wasKept) {
                return false;
            }
            isFreeing = true;
            tickets.queues.wake(key);
            return true;
        }
    }

    @Override
    public void freed() {
        synchronized (locks.monitor) {
            isFreed = true;
        }
    }
}
