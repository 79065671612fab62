package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.node.runtime.LockDatabase;
import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Grants the locks of database mode in the ticket table, for one start of a node. This module's README has the numbered rules. */
final class TicketLocks implements LockProtocol {

    final TicketStatements statements;
    final TicketQueues queues;
    final TicketReview review;

    private final Locks locks;
    private final Attachment attachment;
    private final LockDatabase database;
    private final TicketListing listing;

    /** By the claims that their rows may have. */
    private final Map<Long, Ticket> requests = new HashMap<>();

    /** By key, from their grant until they end. */
    private final Map<String, Ticket> holders = new HashMap<>();

    /** The highest number that a take has drawn under {@link #numbersOf}. */
    private long highestNumber;

    private @Nullable SessionLease numbersOf;
    private @Nullable SessionLease lost;
    private boolean isOpening;

    TicketLocks(Locks locks, TicketStatements statements) {
        this.locks = locks;
        this.statements = statements;
        this.attachment = statements.attachment;
        this.database = statements.database;
        this.queues = new TicketQueues(statements);
        this.review = new TicketReview(this);
        this.listing = new TicketListing(locks, this);
    }

    /** Returns whether any replica has used the table. */
    boolean hasBeenOpened() {
        return locks.table().ticketTokens().epoch() >= 0;
    }

    @Override
    public boolean prepare(SessionLease session) {
        if (!session.equals(numbersOf)) {
            numbersOf = session;
            highestNumber = 0;
        }
        long epoch = database.epoch();
        boolean isOpen = locks.table().ticketTokens().epoch() >= epoch;
        if (!isOpen && !isOpening) {
            open(session, epoch);
        }
        return isOpen;
    }

    /** Rule 7. If this fails or finds slots, the next tick repeats it for the calls that wait. */
    private void open(SessionLease session, long epoch) {
        long claim = newClaim(session);
        isOpening = true;
        CompletableFuture<Boolean> opened = locks.earlierHolders()
                .exist()
                .thenCompose(exist -> exist
                        ? CompletableFuture.completedFuture(false)
                        : statements
                                .submit(table -> drawNumber(table, session.id(), claim))
                                .thenCompose(number -> attachment.append(new SessionCommand.OpenTickets(epoch, number)))
                                .thenApply(_ -> true));
        attachment.after(opened, failure -> {
            isOpening = false;
            if (failure != null) {
                locks.explainUnsent(failure);
            } else if (opened.join()) {
                locks.sendUnsent();
            }
        });
    }

    /** Also creates the row of the watermark. */
    private static long drawNumber(TicketTable table, long session, long claim) {
        var _ = table.take(new TicketRow(TicketRow.WATERMARK_KEY, TicketRow.HOLDER, -1, 0, 0, 0, 0, false), 0);
        String key = "omnipaxos:number:" + claim;
        TicketTable.Attempt attempt =
                table.take(new TicketRow(key, TicketRow.HOLDER, claim, 0, session, 0, 0, false), 0);
        boolean _ = table.delete(key, session, claim, 0);
        if (attempt.watermark() < 0 || attempt.rows().isEmpty()) {
            throw new IllegalStateException("a row that was just inserted is missing");
        }
        return attempt.rows().getFirst().number();
    }

    @Override
    public LockClaim newClaim(SessionLease session, LockTable.Request request, String key) {
        review.begin();
        return new Ticket(locks, this, session, request, key);
    }

    /** The owner is random, so a claim also differs from those of other clusters that have used the table. */
    long newClaim(SessionLease session) {
        return (session.session.owner() + locks.newRequest(session).number()) | Long.MIN_VALUE;
    }

    /** Returns a new claim for a request. */
    long register(Ticket ticket) {
        long claim = newClaim(ticket.session);
        requests.put(claim, ticket);
        return claim;
    }

    void unregister(long claim) {
        requests.remove(claim);
    }

    boolean mayGrant(SessionLease session) {
        return session.mayBeGranted() && !session.equals(lost);
    }

    long highestNumber() {
        return highestNumber;
    }

    void noteNumber(long number) {
        highestNumber = Math.max(highestNumber, number);
    }

    /** Rule 9. */
    void reportLoss(SessionLease session) {
        if (!session.equals(lost)) {
            lost = session;
            database.reportLoss();
        }
    }

    long tokenOf(TicketRow holder) {
        return locks.table().ticketTokens().offset() + holder.number();
    }

    void granted(Ticket ticket) {
        holders.put(ticket.key, ticket);
        locks.limit.count(ticket.key, 1);
        database.noteToken(ticket.fencingToken());
        review.granted(ticket);
    }

    void ended(Ticket ticket) {
        requests.remove(ticket.claim());
        requests.remove(ticket.place());
        if (ticket.fencingToken() != 0) {
            holders.remove(ticket.key, ticket);
            locks.limit.count(ticket.key, -1);
        }
        queues.wake(ticket.key);
    }

    /** Returns whether this process holds a key, and has not begun to free it. */
    boolean isHeldHere(String key) {
        Ticket holder = holders.get(key);
        return holder != null && holder.isHolding();
    }

    @Nullable
    Ticket heldWith(String key, long token) {
        Ticket holder = holders.get(key);
        return holder != null && holder.fencingToken() == token ? holder : null;
    }

    /** Returns the request of this process that a row belongs to, or null. */
    @Nullable
    Ticket requestOf(TicketRow row) {
        Ticket ticket = requests.get(row.claim());
        return ticket != null && (row.isHolder() ? ticket.claim() : ticket.place()) == row.claim() ? ticket : null;
    }

    /** Returns whether this process is deleting a row. */
    boolean isLeaving(TicketRow row) {
        Ticket ticket = requestOf(row);
        return ticket != null && ticket.call == null && !ticket.isHolding();
    }

    /** Rules 3 and 4. */
    boolean isLeftover(TicketRow row) {
        SessionLease own = locks.session();
        boolean isOwn = own != null && row.session() == own.id();
        return isOwn ? requestOf(row) == null : (hasNoSession(row) && row.keepUntilMillis() <= attachment.wallMillis());
    }

    boolean hasNoSession(TicketRow row) {
        return row.session() == 0 || database.isClosed(row.session());
    }

    /** Returns the statements that delete leftovers. The commands of a holder whose session is closed precede the applied index (rule 5). */
    Function<TicketTable, Boolean> deletionOf(List<TicketRow> leftovers) {
        List<TicketRow> dead = leftovers.stream().filter(this::hasNoSession).toList();
        List<TicketRow> own =
                leftovers.stream().filter(row -> !hasNoSession(row)).toList();
        long index = database.appliedIndex();
        return table -> {
            if (dead.stream().anyMatch(row -> row.isHolder() && row.session() != 0)) {
                table.raiseWatermark(index);
            }
            dead.forEach(table::deleteLeftover);
            own.forEach(row -> table.delete(row.key(), row.session(), row.isHolder() ? row.claim() : 0, row.place()));
            return true;
        };
    }

    /** Returns the lock of a holder's row if it is kept although it was never released, or null. */
    @Nullable
    LockEntry orphanOf(TicketRow holder) {
        return holder.session() != 0 && hasNoSession(holder) ? listing.entryOf(List.of(holder)) : null;
    }

    @Override
    public void tick(Attachment current) {
        review.tick();
    }

    @Override
    public CompletableFuture<@Nullable LockEntry> find(String key) {
        return statements
                .submit(table -> table.read(List.of(key), Long.MAX_VALUE))
                .<@Nullable LockEntry>thenApply(listing::entryOf);
    }

    /** The command tells the holder. One that misses it finds the mark with its next review. */
    @Override
    public CompletableFuture<Boolean> revoke(Attachment current, LockEntry lock) {
        long number = lock.token() - locks.table().ticketTokens().offset();
        return statements
                .submit(table -> table.revoke(lock.key(), number))
                .thenCompose(isMarked -> isMarked
                        ? current.append(new SessionCommand.RevokeLock(
                                        lock.key(), lock.token(), -1, current.wallMillis()))
                                .thenApply(_ -> true)
                        : CompletableFuture.completedFuture(false));
    }

    /** A ticket with a higher number than this process has drawn may be missing from the scan. */
    @Override
    public CompletableFuture<LongPredicate> heldTokens() {
        long offset = locks.table().ticketTokens().offset();
        long highest = Math.max(locks.table().ticketTokens().floor(), offset + highestNumber);
        return statements
                .submit(table -> listing.numbersOfHolders(table))
                .thenApply(held -> token -> token > highest || held.contains(token - offset));
    }

    @Override
    public List<LockEntry> page(String prefix, String after, int size) {
        return listing.page(prefix, after, size);
    }

    @Override
    public int size() {
        return listing.size();
    }

    @Override
    public boolean isOrphaned(String key) {
        return listing.isOrphaned(key);
    }
}
