package io.omnipaxos.faults.application;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;

/** The application's tables. The items have no unique key, so repeated work leaves repeated rows. */
public final class Ledger {

    /** Stands for a call to another system before each item. */
    static final Duration CALL = Duration.ofMillis(100);

    private final JdbcTemplate jdbc;
    private final Recorder recorder;

    interface Body<E extends Exception> {

        void run(long time) throws E;
    }

    Ledger(JdbcTemplate jdbc, Recorder recorder) {
        this.jdbc = jdbc;
        this.recorder = recorder;
    }

    public static void createTables(JdbcTemplate jdbc) {
        String columns = "job VARCHAR(40) NOT NULL, due BIGINT NOT NULL, item INTEGER NOT NULL";
        jdbc.execute("CREATE TABLE ledger (" + columns + ")");
        jdbc.execute("CREATE INDEX ledger_time ON ledger (job, due)");
        jdbc.execute("CREATE TABLE outbox (" + columns + ", PRIMARY KEY (job, due, item))");
        jdbc.execute("CREATE TABLE report (job VARCHAR(40) PRIMARY KEY, due BIGINT NOT NULL)");
        for (Variant variant : Variant.values()) {
            jdbc.update(
                    "INSERT INTO report VALUES (?, 0)",
                    Job.of(variant, Work.REPORT).name());
        }
        jdbc.execute("CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP(3) NULL,"
                + " locked_at TIMESTAMP(3) NULL, locked_by VARCHAR(255) NOT NULL)");
    }

    /** Records the items of each job and time. One statement reads them, so the nodes may still be running. */
    public static void recordRows(JdbcTemplate jdbc, Recorder recorder) {
        long start = System.nanoTime();
        Map<Map.Entry<String, Long>, List<String>> items = new LinkedHashMap<>();
        RowCallbackHandler collect =
                row -> items.computeIfAbsent(Map.entry(row.getString(1), row.getLong(2)), key -> new ArrayList<>())
                        .add(row.getString(3));
        jdbc.query("SELECT job, due, item FROM ledger ORDER BY job, due, item", collect);
        items.forEach((key, rows) ->
                recorder.record(Kind.WORK_ROWS, key.getKey() + "@" + String.join(",", rows), key.getValue(), start));
        recorder.record(Kind.WORK_ROWS_READ, "ledger", 0, start);
    }

    /** Runs a job's method for its scheduled time. ShedLock does not supply one, so its jobs read the clock. */
    <E extends Exception> void perform(Job job, Body<E> body) throws E {
        long time = ScheduledRun.current()
                .map(run -> run.scheduledTime().getEpochSecond())
                .orElseGet(Work::currentTime);
        perform(job, time, body);
    }

    <E extends Exception> void perform(Job job, long time, Body<E> body) throws E {
        Event begin = recorder.record(Kind.WORK_BEGIN, job.name(), time);
        Kind end = Kind.WORK_THREW;
        try {
            body.run(time);
            end = Kind.WORK_RETURNED;
        } finally {
            recorder.record(end, job.name(), time, begin.start());
        }
    }

    void bill(Job job, long time) throws InterruptedException {
        for (int item = 0; item < Work.ITEMS; item++) {
            bill(job, time, item);
        }
    }

    void bill(Job job, long time, int item) throws InterruptedException {
        Thread.sleep(CALL.toMillis());
        insert(job, time, item);
    }

    void insert(Job job, long time, int item) {
        jdbc.update("INSERT INTO ledger VALUES (?, ?, ?)", job.name(), time, item);
    }

    List<Integer> items(Job job, long time) {
        return jdbc.queryForList("SELECT item FROM ledger WHERE job = ? AND due = ?", Integer.class, job.name(), time);
    }

    void record(Kind kind, Job job, Object detail, long time) {
        recorder.record(kind, job.name() + "@" + detail, time);
    }

    JdbcTemplate jdbc() {
        return jdbc;
    }
}
