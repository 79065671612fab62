package io.omnipaxos.internal.node.tickets;

import java.util.Collection;
import java.util.List;

/**
 * The tickets of one cluster. Each write commits by itself. The rules of the log's tables apply: any method may fail, a failed write may
 * take effect later, and one that has changed a row and returned is durable. No method waits long for a row that a transaction has
 * locked; it then leaves that row as it is. Thread-safe.
 */
public interface TicketTable {

    /**
     * What the server had after an attempt to take a key.
     *
     * @param rows those of the key
     * @param watermark the index up to which a new holder must have applied the log, or -1 if its row is missing
     * @param isUnmarked whether the fencing table is known to have no mark for the key
     */
    record Attempt(List<TicketRow> rows, long watermark, boolean isUnmarked) {}

    /**
     * Inserts a holder unless the key has one, and draws its number only after that. Then reads on the same server.
     *
     * @param lastNumber waiters with higher numbers are not read
     */
    Attempt take(TicketRow holder, long lastNumber);

    /** Inserts a waiter, and returns its number. Need not be durable. */
    long enqueue(TicketRow waiter);

    /** Returns the holders of these keys, and their waiters up to a number. */
    List<TicketRow> read(Collection<String> keys, long lastNumber);

    /** Returns all rows of the first locks whose keys are not below this one: about this many, and none only at the end of the table. */
    List<TicketRow> page(String from, int rows);

    /** Returns the number of keys whose holder has one of these sessions, or that are kept beyond this time. */
    int count(Collection<Long> sessions, long wallMillis);

    /**
     * Deletes the rows that a session has for a key, and returns whether there were any.
     *
     * @param claim that of the holder to delete, or 0
     * @param place that of the waiter to delete, or 0
     */
    boolean delete(String key, long session, long claim, long place);

    /** Deletes a row without an open session, unless it has changed. Where the server does not end the transactions that have locked it, this does. */
    void deleteLeftover(TicketRow row);

    /** Changes the session of a holder and, unless it is revoked, its time. Returns whether the key has that holder. */
    boolean keep(TicketRow holder, long session, long keepUntilMillis);

    /** Marks the holder with this number as revoked, and ends its time. Returns whether the key has that holder. */
    boolean revoke(String key, long number);

    /** Raises the watermark to at least this index. Always changes its row. */
    void raiseWatermark(long index);
}
