package io.omnipaxos.internal.node.tickets;

/**
 * One row of the ticket table.
 *
 * @param place {@link #HOLDER}, or the claim of a waiting request
 * @param claim identifies the request, and is negative
 * @param number drawn by the database from one counter for all keys. It orders the waiters, and gives the holder its token
 * @param session that of the request, or 0 if the lock is released and only kept
 * @param revoked whether an operator has asked the holder to release the lock
 */
public record TicketRow(
        String key,
        long place,
        long claim,
        long number,
        long session,
        long sinceMillis,
        long keepUntilMillis,
        boolean revoked) {

    /** The place of the holder. It is part of the primary key, so a key has one holder at most. */
    public static final long HOLDER = 0;

    /** The key of the row with the watermark. No lock has it. */
    public static final String WATERMARK_KEY = "";

    public boolean isHolder() {
        return place == HOLDER;
    }
}
