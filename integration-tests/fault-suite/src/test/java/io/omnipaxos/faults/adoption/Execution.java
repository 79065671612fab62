package io.omnipaxos.faults.adoption;

import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.util.List;
import java.util.function.LongConsumer;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;

/**
 * One execution of a method's body, as its rows show it. Instants are in epoch milliseconds.
 *
 * @param source the process, as in {@code node2.5}
 * @param scheduled the time that the library passed to an adopted run, otherwise zero
 * @param ended the instant of its last row, so a killed run ends too
 */
public record Execution(LockedJob job, String source, long scheduled, long began, long ended, boolean finished) {

    private static final boolean HAS_LIBRARY =
            ClassUtils.isPresent("io.omnipaxos.spring.scheduling.ScheduledRun", null);
    private static final long ROW_INTERVAL = 200;

    public static void createTable(JdbcTemplate jdbc) {
        jdbc.execute("CREATE TABLE execution (job VARCHAR(40), source VARCHAR(40), scheduled BIGINT, began BIGINT,"
                + " written BIGINT, remaining BIGINT)");
    }

    /** Returns all executions, in the order in which they began. */
    public static List<Execution> read(JdbcTemplate jdbc) {
        return jdbc.query(
                "SELECT job, source, scheduled, began, MAX(written), MIN(remaining) FROM execution"
                        + " GROUP BY job, source, scheduled, began ORDER BY began",
                (row, number) -> new Execution(
                        LockedJob.valueOf(row.getString(1)),
                        row.getString(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getLong(6) <= 0));
    }

    /** Writes rows for the duration of the job. It goes by the clock, so that load does not make a run reach the next time. */
    static void perform(LockedJob job, String source, JdbcTemplate jdbc) throws InterruptedException {
        long began = System.currentTimeMillis();
        long scheduled = HAS_LIBRARY ? scheduledTime() : 0;
        LongConsumer write = remaining -> jdbc.update(
                "INSERT INTO execution VALUES (?, ?, ?, ?, ?, ?)",
                job.name(),
                source,
                scheduled,
                began,
                System.currentTimeMillis(),
                remaining);
        if (Impairments.has(Condition.FAILING_METHODS)) {
            write.accept(job.duration);
            throw new IllegalStateException(job + " fails on " + source);
        }
        long left = job.duration;
        while (left > 0) {
            Thread.sleep(Math.min(left, ROW_INTERVAL));
            left = began + job.duration - System.currentTimeMillis();
            write.accept(left);
        }
    }

    private static long scheduledTime() {
        return ScheduledRun.current()
                .map(run -> run.scheduledTime().toEpochMilli())
                .orElse(0L);
    }

    /** Returns the name of its node. */
    public String replica() {
        return source.substring(0, source.indexOf('.'));
    }

    boolean repeats(Execution earlier) {
        return earlier.job == job && earlier.finished && earlier.time() == time();
    }

    boolean isAdopted() {
        return scheduled != 0;
    }

    /** Returns the time that it ran for. The clock alone would count a late repeat for the next time. */
    long time() {
        return job.timeAt(isAdopted() ? Math.min(scheduled, began) : began);
    }
}
