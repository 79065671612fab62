package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows.TimeRow;
import io.omnipaxos.internal.spring.call.JobRun;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Which committed times of a job the table keeps, and what it can tell about a time.
 *
 * <p>A time is kept while the job's record can repeat it. A restore takes the record back, so it may repeat times that were deleted.
 * The table therefore always keeps its latest time, and all times that committed before a restore. A time that is earlier than one of
 * those and has no row may have committed. Tokens show the restore, because they continue at its time in microseconds.
 *
 * <p>They do the same after a start of all replicas. But the log then still has the run that committed last, and so all earlier ones.
 */
public final class StoredTimes {

    /** Lower values are no times, but {@linkplain io.omnipaxos.internal.jdbc.fencing.transaction.OwnTransaction#watchForRollback markers} that an implicit commit has left. */
    public static final long END_OF_MARKERS = Long.MIN_VALUE / 2;

    private static final Comparator<TimeRow> IN_ORDER_OF_RUNS =
            Comparator.comparingLong(TimeRow::token).thenComparingLong(StoredTimes::startOf);

    public enum Lookup {
        NEW,
        STORED,
        /** May have committed before a restore. */
        FORGOTTEN
    }

    private StoredTimes() {}

    public static Lookup lookUp(JdbcRows rows, Grant grant, JobRun run, RowAddresses addresses) throws SQLException {
        Resource job = grant.job(run);
        long time = run.scheduledAt();
        if (addresses.mayHaveTime() && rows.hasTime(job, time)) {
            return Lookup.STORED;
        }
        if (!precedesRestore(time, grant.token)) {
            return Lookup.NEW;
        }
        List<TimeRow> stored = rows.times(job);
        long restore = tokenOfRestore(stored, grant, run);
        boolean isForgotten = stored.stream().anyMatch(row -> row.time() > time && committedBefore(row, restore));
        return isForgotten ? Lookup.FORGOTTEN : Lookup.NEW;
    }

    public static void deleteOld(JdbcRows rows, Grant grant, JobRun run) throws SQLException {
        Resource job = grant.job(run);
        List<TimeRow> stored = rows.times(job);
        long latest = stored.stream().mapToLong(TimeRow::time).max().orElse(0);
        long restore = tokenOfRestore(stored, grant, run);
        // The row that shows the restart comes last, in case this is interrupted.
        for (TimeRow row : stored.stream().sorted(IN_ORDER_OF_RUNS).toList()) {
            // The record is consulted after the row was read, so it has seen the claim of every row up to this token.
            boolean isOld = row.time() < END_OF_MARKERS
                    || (row.time() < latest && !committedBefore(row, restore) && !run.isOnRecord(row.time()));
            if (isOld && row.token() <= grant.token) {
                rows.deleteTime(job, row.time());
            } else if (committedBefore(row, grant.token) && !committedBefore(row, restore)) {
                // The history will lose the runs that tell this restart from a restore.
                rows.renewTime(job, row, grant.token, run.startedAt());
            }
        }
    }

    /** Returns a token from after the latest jump that may have been a restore, and from before any later one. */
    private static long tokenOfRestore(List<TimeRow> stored, Grant grant, JobRun run) {
        return stored.stream()
                .filter(row -> committedBefore(row, grant.token))
                .max(IN_ORDER_OF_RUNS)
                .filter(last -> run.followsRun(last.token(), startOf(last)))
                .map(TimeRow::token)
                .orElse(grant.token);
    }

    private static boolean committedBefore(TimeRow row, long token) {
        return precedesRestore(startOf(row), token) && !precedesRestore(startOf(row), row.token());
    }

    private static long startOf(TimeRow row) {
        return row.startedAt() == 0 ? row.time() : row.startedAt();
    }

    private static boolean precedesRestore(long time, long token) {
        return time < TimeUnit.MICROSECONDS.toMillis(token);
    }
}
