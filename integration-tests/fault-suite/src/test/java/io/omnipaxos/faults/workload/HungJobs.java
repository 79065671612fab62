package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Two fenced jobs with a timeout that insert their time. On request, one run of each hangs before that, and ignores interrupts. */
public class HungJobs {

    private static final String OF_LEADER = "hung-leader-job";
    private static final String OF_NAME = "hung-named-job";

    static final List<String> JOBS = List.of(OF_LEADER, OF_NAME);

    private static final String TIMEOUT = "2s";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final JobObserver observer;
    private final Recorder recorder;
    private final JdbcTemplate jdbc;
    private final String prefix;
    private final Path directory;

    HungJobs(JobObserver observer, Recorder recorder, JdbcTransactionManager transactions, Environment environment) {
        this.observer = observer;
        this.recorder = recorder;
        this.jdbc = new JdbcTemplate(transactions.getDataSource());
        this.prefix = environment.getRequiredProperty("node.table-prefix");
        this.directory = Path.of(environment.getRequiredProperty("node.aims"));
    }

    /** The next run of the job renames this file to {@link #hanging}. */
    public static Path armed(Path directory, String job) {
        return directory.resolve(job + ".armed");
    }

    /** The run hangs while this file exists. */
    public static Path hanging(Path directory, String job) {
        return directory.resolve(job + ".hanging");
    }

    @LeaderOnly(job = OF_LEADER, timeout = TIMEOUT, fenced = true)
    @Scheduled(cron = CronJobs.EVERY_SECOND)
    @Transactional
    public void onLeader() {
        work();
    }

    @LeaderOnly(job = OF_NAME, name = "hung", timeout = TIMEOUT, fenced = true)
    @Scheduled(cron = CronJobs.EVERY_SECOND)
    @Transactional
    public void onHolderOfName() {
        work();
    }

    private void work() {
        long time = observer.recordStart();
        String job = ScheduledRun.current().orElseThrow().job();
        boolean hangs =
                armed(directory, job).toFile().renameTo(hanging(directory, job).toFile());
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                if (status == STATUS_COMMITTED) {
                    recorder.record(Kind.JOB_COMMIT, job, time);
                }
                if (hangs) {
                    recorder.record(Kind.HANG_END, job, time);
                }
            }
        });
        if (hangs) {
            recorder.record(Kind.HANG, job, time);
            hang(hanging(directory, job));
        }
        Effects.insert(jdbc, prefix, job, time);
    }

    /** Discards interrupts, so that only the fence can stop the write that follows. */
    private static void hang(Path file) {
        while (file.toFile().exists()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            boolean unused = Thread.interrupted();
        }
    }
}
