package io.omnipaxos.internal.jdbc;

import java.util.function.UnaryOperator;

/** Where the transactions of the application find the rows of their locks. Thread-safe. */
public interface TicketLocation {

    /** Selects the rows of one request, by cluster, key, place of its waiting row, and claim of its holder's row. */
    String OF_REQUEST = " WHERE cluster_id = ? AND lock_key = ? AND place IN (0, ?) AND (place <> 0 OR claim_id = ?)";

    /** Returns the qualified name of the table. */
    String name();

    /** Returns the values for {@link #OF_REQUEST}. A claim or place of 0 selects nothing. */
    Object[] valuesOf(String key, long claim, long place);

    /** Makes each later take look whether the key has a mark in a fencing table of this database. */
    void lookForMarks(String fencingTable, UnaryOperator<String> idOfKey);

    boolean looksForMarks();
}
