package io.omnipaxos.benchmarks.jobs;

import io.omnipaxos.service.job.JobRecord.Totals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Runs {@link ComparedJobs} through faults. Fails if a leader-only time starts twice, or if the record does not account for one.
 *
 * <p>The arguments are {@code embedded} or {@code database}, and the JDBC URL of a scratch PostgreSQL database. A run
 * takes about nine minutes.
 *
 * <p>Three processes, with clocks 3 s behind, correct and 3 s ahead, run a job of 500 ms every two seconds. The
 * method appends its cron time to a file before it works, and the result counts those lines. The same processes run
 * the job with ShedLock, with {@code usingDbTime()} and equal {@code lockAtLeastFor} and {@code lockAtMostFor}, as in
 * its README. Each job has its own scheduler. A skew above the period is extreme: for an hourly job, a ShedLock lock
 * of a minute covers it without blocking the next time.
 *
 * <p>The 50 faults are 14 kills of the leader, 15 pauses of it that are shorter than the lease and 15 that are 1 to 4
 * s longer, five rolling restarts, and one outage of all nodes for 65 s.
 */
public final class JobFaultBenchmark {

    private static final int FAULTS = Integer.getInteger("faults", 50);

    private enum Fault {
        KILL,
        SHORT_PAUSE,
        LONG_PAUSE,
        ROLLING_RESTART,
        /** All nodes are killed, and stay down for longer than the grace period. */
        OUTAGE;

        static Fault number(int number) {
            if (number == FAULTS - 1) {
                return OUTAGE;
            }
            return number % 10 == 5
                    ? ROLLING_RESTART
                    : List.of(KILL, SHORT_PAUSE, LONG_PAUSE).get(number % 3);
        }
    }

    private final JobCluster cluster;
    private final Random random = new Random(Long.getLong("seed", 1));

    private JobFaultBenchmark(JobCluster cluster) {
        this.cluster = cluster;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (JobCluster cluster = new JobCluster(arguments, JobCluster.NODES.size(), ComparedJobs.class)) {
            new JdbcTemplate(new DriverManagerDataSource(arguments[1]))
                    .execute(
                            "CREATE TABLE IF NOT EXISTS shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP NOT NULL,"
                                    + " locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL)");
            System.out.println("Logs and runs are in " + cluster.directory());
            new JobFaultBenchmark(cluster).run();
        }
    }

    private void run() throws IOException, InterruptedException {
        cluster.start(JobCluster.NODES);
        Thread.sleep(5000);
        long firstFault = System.currentTimeMillis();
        for (int number = 1; number <= FAULTS; number++) {
            var _ = cluster.awaitLeader();
            Thread.sleep(1000 + random.nextInt(2000));
            int leader = cluster.awaitLeader();
            System.out.printf(
                    "%d: fault %d, %s, leader %d%n", System.currentTimeMillis(), number, Fault.number(number), leader);
            inject(Fault.number(number), leader);
        }
        String report = "";
        while (report.isEmpty() || Long.parseLong(report.split(" ", -1)[0]) < System.currentTimeMillis() - 3000) {
            Thread.sleep(300);
            report = cluster.report(cluster.awaitLeader());
        }
        // The node with the slowest clock must get its turn at the last counted time.
        Thread.sleep(7000);
        long[] fields =
                Arrays.stream(report.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        compare(firstFault - firstFault % ComparedJobs.PERIOD_MILLIS, fields[0]);
        verify(
                RunFile.read(cluster.directory(), ComparedJobs.LEADER_ONLY, fields[0]),
                new Totals(fields[1], fields[2], fields[3], fields[4]));
    }

    private void inject(Fault fault, int leader) throws IOException, InterruptedException {
        int lease = cluster.isEmbedded() ? 500 : 5000;
        switch (fault) {
            case KILL -> restart(leader, "KILL");
            case SHORT_PAUSE -> pause(leader, lease / 5 + random.nextInt(lease * 2 / 5));
            case LONG_PAUSE -> pause(leader, lease + 1000 + random.nextInt(3000));
            case ROLLING_RESTART -> {
                for (int node : JobCluster.NODES) {
                    restart(node, "TERM");
                    var _ = cluster.awaitLeader();
                }
            }
            case OUTAGE -> {
                cluster.close();
                Thread.sleep(65_000);
                cluster.start(JobCluster.NODES);
            }
        }
    }

    private void restart(int node, String signal) throws IOException, InterruptedException {
        cluster.stop(node, signal);
        cluster.start(List.of(node));
    }

    private void pause(int node, long millis) throws IOException, InterruptedException {
        cluster.signal(node, "STOP");
        Thread.sleep(millis);
        cluster.signal(node, "CONT");
    }

    private void compare(long first, long end) throws IOException {
        Path directory = cluster.directory();
        System.out.println("| job | times | started once | more than once | never |\n|---|---|---|---|---|");
        for (String job : ComparedJobs.NAMES) {
            RunFile runs = RunFile.read(directory, job, end).from(first);
            System.out.printf(
                    "| %s | %d | %d | %d | %d |%n",
                    job,
                    runs.times(),
                    runs.startedOnce(),
                    runs.startedRepeatedly(),
                    runs.neverStarted().size());
        }
    }

    private static void verify(RunFile runs, Totals totals) {
        List<Long> duringRuns =
                runs.neverStarted().stream().filter(runs::passedDuringRun).toList();
        System.out.printf(
                "Since its first run, the leader-only job had %d times. %d started and %d completed. %s%n"
                        + "Never started: %s%nOf these, passed during a run: %s%n",
                runs.times(), runs.startedOnce(), runs.completed(), totals, runs.neverStarted(), duringRuns);
        require(runs.startedRepeatedly() == 0, "A time started more than once");
        require(
                runs.times() == totals.started() + totals.missed() + totals.skipped(),
                "The totals do not add up to the times");
        require(runs.startedOnce() <= totals.started(), "A run started without a claim");
        require(
                runs.completed() >= totals.started() - totals.interrupted(),
                "A claim neither completed nor counts as interrupted");
        require(totals.skipped() <= duringRuns.size(), "A time was skipped although it did not pass during a run");
        System.out.println("No time started twice, and the record accounts for every time");
    }

    private static void require(boolean condition, String violation) {
        if (!condition) {
            throw new IllegalStateException(violation);
        }
    }
}
