package io.omnipaxos.faults.application;

import io.omnipaxos.faults.history.Event.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The scheduled {@link Work}. Each of the {@link Variants} adds only its annotations. */
public class Jobs {

    private static final Logger LOGGER = LoggerFactory.getLogger(Jobs.class);

    /** Longer than each pause and outage, and shorter than ShedLock's lock. */
    private static final Duration COMPUTATION = Duration.ofSeconds(12);

    private final Variant variant;
    private final Ledger ledger;
    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final Path directory;
    private final String slowStatement;
    private final Set<Long> attemptedTimes = ConcurrentHashMap.newKeySet();

    Jobs(Variant variant, Ledger ledger, TransactionTemplate transactions, Environment environment) {
        this.variant = variant;
        this.ledger = ledger;
        this.jdbc = ledger.jdbc();
        this.transactions = transactions;
        this.directory = Path.of(environment.getRequiredProperty("node.aims"));
        this.slowStatement =
                environment.getRequiredProperty("spring.datasource.url").startsWith("jdbc:postgresql:")
                        ? "SELECT pg_sleep(600)"
                        : "SELECT SLEEP(600)";
    }

    /** The next run of the report deletes this file, and executes its slow statement. */
    public static Path slowStatementRequest(Path directory, Job report) {
        return directory.resolve(report.name() + ".slow");
    }

    /** While this file exists, each call of {@link #computes} for the time lasts long. */
    public static Path computationRequest(Path directory, long time) {
        return directory.resolve(time + ".compute");
    }

    @Scheduled(cron = Work.CRON)
    @Transactional
    public void declares() throws InterruptedException {
        Job job = job(Work.DECLARES);
        ledger.perform(job, time -> ledger.bill(job, time));
    }

    @Scheduled(cron = Work.CRON)
    @Transactional
    public void restores() {
        Job job = job(Work.RESTORES);
        try {
            ledger.perform(job, time -> ledger.bill(job, time));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Scheduled(cron = Work.CRON)
    @Transactional
    public void swallows() {
        Job job = job(Work.SWALLOWS);
        ledger.perform(job, time -> {
            for (int item = 0; item < Work.ITEMS; item++) {
                try {
                    ledger.bill(job, time, item);
                } catch (InterruptedException interrupted) {
                    LOGGER.info("{} ignores an interrupt at item {}", job.name(), item);
                }
            }
        });
    }

    @Scheduled(cron = Work.CRON)
    @Transactional
    public void wraps() {
        Job job = job(Work.WRAPS);
        try {
            ledger.perform(job, time -> ledger.bill(job, time));
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    /** Fails before it writes, because only a fenced job rolls back at a checked exception. */
    @Scheduled(cron = Work.CRON)
    @Transactional
    public void checked() throws Exception {
        Job job = job(Work.CHECKED);
        ledger.perform(job, time -> {
            if (Work.CHECKED.failsAt(time)) {
                throw new IOException("The price list is not available");
            }
            ledger.bill(job, time);
        });
    }

    @Retryable(includes = IOException.class, delay = 50)
    @Scheduled(cron = Work.CRON)
    @Transactional
    public void retried() throws Exception {
        Job job = job(Work.RETRIED);
        ledger.perform(job, time -> {
            if (attemptedTimes.add(time)) {
                throw new IOException("The price list is not available yet");
            }
            ledger.bill(job, time);
        });
    }

    @Scheduled(cron = Work.CRON)
    public void loop() {
        billEach(job(Work.LOOP));
    }

    @Scheduled(cron = Work.CRON)
    public void batch() {
        billEach(job(Work.BATCH));
    }

    private void billEach(Job job) {
        ledger.perform(job, time -> {
            List<Integer> done = ledger.items(job, time);
            for (int item = 0; item < Work.ITEMS; item++) {
                if (!done.contains(item)) {
                    billOrDrop(job, time, item);
                }
            }
        });
    }

    private void billOrDrop(Job job, long time, int item) {
        LockSupport.parkNanos(Ledger.CALL.toNanos());
        try {
            transactions.executeWithoutResult(status -> {
                ledger.insert(job, time, item);
                if (item == Work.INVALID_ITEM) {
                    throw new IllegalArgumentException("The customer has no address");
                }
            });
        } catch (RuntimeException failure) {
            if (item != Work.INVALID_ITEM) {
                LOGGER.info("{} drops item {} of {}: {}", job.name(), item, time, failure.toString());
                ledger.record(Kind.WORK_DROPPED, job, item + ":" + Drop.of(failure), time);
            }
        }
    }

    /** Also sends what earlier runs have left. The history stands for the receiver. */
    @Scheduled(cron = Work.CRON)
    public void outbox() throws InterruptedException {
        Job job = job(Work.OUTBOX);
        ledger.perform(job, time -> {
            transactions.executeWithoutResult(status -> enqueue(job, time));
            for (Map.Entry<Long, Integer> message : jdbc.query(
                    "SELECT due, item FROM outbox WHERE job = ? ORDER BY due, item",
                    (row, index) -> Map.entry(row.getLong(1), row.getInt(2)),
                    job.name())) {
                send(job, message.getKey(), message.getValue());
            }
        });
    }

    private void enqueue(Job job, long time) {
        String query = "SELECT item FROM outbox WHERE job = ? AND due = ?";
        if (jdbc.queryForList(query, job.name(), time).isEmpty()
                && ledger.items(job, time).isEmpty()) {
            for (int item = 0; item < Work.ITEMS; item++) {
                jdbc.update("INSERT INTO outbox VALUES (?, ?, ?)", job.name(), time, item);
            }
        }
    }

    private void send(Job job, long time, int item) throws InterruptedException {
        ledger.record(Kind.WORK_SENT, job, item, time);
        Thread.sleep(Ledger.CALL.toMillis());
        transactions.executeWithoutResult(status -> {
            jdbc.update("DELETE FROM outbox WHERE job = ? AND due = ? AND item = ?", job.name(), time, item);
            ledger.insert(job, time, item);
        });
    }

    @Scheduled(cron = Work.CRON)
    @Transactional
    public void report() {
        Job job = job(Work.REPORT);
        ledger.perform(job, time -> {
            jdbc.update("UPDATE report SET due = ? WHERE job = ?", time, job.name());
            if (slowStatementRequest(directory, job).toFile().delete()) {
                ledger.record(Kind.WORK_SLOW, job, "statement", time);
                jdbc.execute(slowStatement);
            }
            ledger.insert(job, time, 0);
        });
    }

    /** Only the {@link Comparison} schedules it. */
    void computes() throws InterruptedException {
        Job job = job(Work.COMPUTES);
        ledger.perform(job, time -> {
            if (ledger.items(job, time).isEmpty()) {
                if (Files.exists(computationRequest(directory, time))) {
                    Thread.sleep(COMPUTATION.toMillis());
                }
                transactions.executeWithoutResult(status -> ledger.insert(job, time, 0));
            }
        });
    }

    private Job job(Work work) {
        return Job.of(variant, work);
    }
}
