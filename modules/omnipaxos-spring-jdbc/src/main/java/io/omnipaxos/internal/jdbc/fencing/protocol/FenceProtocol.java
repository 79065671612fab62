package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.LockRow;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules that keep a former holder from committing.
 *
 * <p>Before a transaction begins, its holder puts its mark on the resource's row, and then checks that it still holds the grant. Every
 * later holder therefore replaces the mark after that, and before its own first read. Before the commit, the transaction locks the row
 * and verifies the mark. A mark that has left the row never returns, even if a former holder inserts its token again after a deletion,
 * because each write draws a new incarnation.
 *
 * <p>The mark is written by a statement that commits by itself, before the transaction takes its connection. The
 * verification follows the JPA flush and takes a shared row lock. So a successor's mark either came earlier and fails
 * the verification, or waits for the commit, and transactions of one holder do not wait for each other. A missing row
 * fails the verification, so the row of a lock that has ended can be deleted.
 *
 * <p>The check is needed once for each mark. While a checked mark is on the row, no later holder has begun a transaction, so a holder
 * whose lease is suspended can go on using it.
 */
public final class FenceProtocol {

    private FenceProtocol() {}

    /**
     * Raises the row to a token, and returns the mark to verify. Each statement must commit by itself.
     *
     * @param found the mark that the row was just seen to have, or null if it probably has none
     * @param isChecked whether an earlier call has returned a mark
     * @param tokensRestart whether a higher token may come from an earlier life of the cluster
     * @throws StaleGrantException if the grant has ended or the row has a higher token
     */
    public static Mark raise(
            FenceRows rows,
            Resource resource,
            long token,
            @Nullable Mark found,
            BooleanSupplier held,
            Predicate<Mark> isChecked,
            boolean tokensRestart,
            LongSupplier incarnations)
            throws SQLException {
        while (true) {
            if (found != null && isChecked.test(found)) {
                return found;
            }
            // A token that was read while the grant is held does not come from a successor.
            if (found != null && found.token() > token && !(tokensRestart && held.getAsBoolean())) {
                throw StaleGrantException.superseded(resource, token, found.token());
            }
            boolean isRaised = found != null && found.token() == token;
            Mark mark = found != null && isRaised ? found : new Mark(token, incarnations.getAsLong());
            if (!isRaised) {
                isRaised = found == null ? rows.insert(resource, mark) : rows.replace(resource, found, mark);
            }
            if (!held.getAsBoolean()) {
                throw StaleGrantException.ended(resource, token);
            }
            if (isRaised) {
                return mark;
            }
            found = rows.read(resource);
        }
    }

    /**
     * Verifies a mark within the transaction that is about to commit.
     *
     * @throws StaleGrantException if the row no longer has it
     */
    public static void verify(FenceRows rows, Resource resource, Mark mark) throws SQLException {
        Mark found = rows.readAndLock(resource);
        if (!mark.equals(found)) {
            throw found != null && found.token() > mark.token()
                    ? StaleGrantException.superseded(resource, mark.token(), found.token())
                    : StaleGrantException.ended(resource, mark.token());
        }
    }

    /**
     * Deletes the rows that locks have left behind.
     *
     * @param hasEnded whether the assignment of a token is known to have ended for good
     */
    public static void sweep(FenceRows rows, String clusterId, LongPredicate hasEnded) throws SQLException {
        for (LockRow row : rows.locks(clusterId)) {
            if (hasEnded.test(row.token())) {
                rows.delete(row.id(), row.token());
            }
        }
    }
}
