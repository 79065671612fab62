package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.jdbc.TicketLocation;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import io.omnipaxos.internal.node.tickets.HeldTicket;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The ticket of a lock as the fence of the transactions in the cluster's own database. A successor can take the key only once that row is
 * deleted, so no mark is needed. See rule 8 in the README of {@code omnipaxos-core}.
 */
public record TicketFence(HeldTicket ticket, TicketLocation tickets) {

    /** Returns what stands for a mark, or null if a former holder may have left one. Its transactions would not verify their ticket. */
    public @Nullable Mark inPlaceOfMark(long token) {
        return ticket.isUnmarked() ? new Mark(token, ticket.claim()) : null;
    }

    /** Lets the later takes find out whether their keys have marks. A dirty read could miss one whose deletion is not committed. */
    public void lookForMarks(JdbcRows marks, String clusterId) throws SQLException {
        if (!tickets.looksForMarks() && marks.isolation() != Connection.TRANSACTION_READ_UNCOMMITTED) {
            tickets.lookForMarks(
                    marks.inSchemaOf(marks.connection()).table(),
                    key -> Resource.of(clusterId, Resource.Kind.LOCK, key).id());
        }
    }

    /**
     * Verifies the ticket within the transaction that is about to commit, and keeps others from deleting it until then.
     *
     * @param frees whether the commit deletes it
     * @param mayCommit whether the same round trip may commit
     */
    public boolean verify(JdbcRows marks, boolean frees, boolean mayCommit) throws SQLException {
        JdbcRows rows = marks.ofTable(tickets.name());
        Object[] values = tickets.valuesOf(ticket.key(), ticket.claim(), frees ? ticket.place() : 0);
        String from = " FROM " + rows.table() + TicketLocation.OF_REQUEST;
        if (rows.dialect() != SqlDialect.POSTGRESQL) {
            return frees
                    ? rows.update("DELETE" + from, values) == (ticket.place() == 0 ? 1 : 2)
                    : !rows.query("SELECT 1" + from + rows.dialect().lockingRead, _ -> true, values)
                            .isEmpty();
        }
        // A stronger lock would fail if a forced release or a new time has updated the row since the snapshot.
        String locking = from + " FOR KEY SHARE";
        Boolean hasCommitted = mayCommit
                ? rows.commitIf(
                        frees ? "DELETE" + from + " RETURNING place" : "SELECT place" + locking, "place = 0", values)
                : null;
        if (hasCommitted != null) {
            return hasCommitted;
        }
        return locksHolder(rows, locking, values) && (!frees || rows.update("DELETE" + from, values) > 0);
    }

    private static boolean locksHolder(JdbcRows rows, String locking, Object[] values) throws SQLException {
        String select = "SELECT place" + JdbcRows.LIMIT_SILENCE;
        try {
            return rows.query(select + locking, row -> row.getLong(1), values).contains(0L);
        } catch (SQLException failure) {
            SqlErrors.requireFiltered(failure);
            return rows.query(select + locking.replace("FOR KEY SHARE", "FOR SHARE"), row -> row.getLong(1), values)
                    .contains(0L);
        }
    }
}
