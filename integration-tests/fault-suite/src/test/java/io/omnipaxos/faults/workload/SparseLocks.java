package io.omnipaxos.faults.workload;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.Exclusive;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/**
 * Uses a few keys that are mostly free, so that an earlier release moves them between its lock slots and the log. Its transactions use the
 * library's own pool, where a ticket can be their fence. Faults exhaust that pool, so only the switch to tickets requires its progress.
 */
public final class SparseLocks implements Workload.Step {

    /** The first two share a slot. */
    public static final List<String> KEYS = List.of("Aa", "BB", "sparse-1", "sparse-2");

    static final String MANAGER = "sharedTransactionManager";

    private static final int FIRST_ROW = 10;
    private static final Duration WORK = Duration.ofMillis(40);

    private final FencedLocks locks;
    private final Counters counters;
    private final Recorder recorder;

    SparseLocks(FencedLocks locks, Counters counters, Recorder recorder) {
        this.locks = locks;
        this.counters = counters;
        this.recorder = recorder;
    }

    /** Returns the statements that add a row for each key to the table {@code counter}. */
    public static List<String> schema(String prefix) {
        return KEYS.stream()
                .map(key -> "INSERT INTO " + prefix + "counter VALUES (" + (FIRST_ROW + KEYS.indexOf(key)) + ", 0)")
                .toList();
    }

    @Override
    public void run() throws InterruptedException {
        String key = KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size()));
        long start = System.nanoTime();
        if (ThreadLocalRandom.current().nextInt(3) > 0) {
            recorder.record(Kind.COUNT, key, counters.increment(key), start);
            return;
        }
        try (FencedLock lock = locks.tryLock(key, Duration.ZERO).orElse(null)) {
            if (lock != null) {
                sample(lock);
                LockSupport.parkNanos(WORK.toNanos());
                sample(lock);
            }
        }
    }

    private void sample(FencedLock lock) {
        long start = System.nanoTime();
        if (lock.isHeld()) {
            recorder.record(Kind.HOLD, lock.key(), lock.fencingToken(), start);
        }
    }

    static class Counters {

        private final JdbcTemplate jdbc;
        private final Recorder recorder;
        private final String table;

        Counters(HikariDataSource pool, Recorder recorder, Environment environment) {
            this.jdbc = new JdbcTemplate(pool);
            this.recorder = recorder;
            // A fault moves the pool's connections to another schema.
            String schema =
                    jdbc.execute((Connection connection) -> pool.getJdbcUrl().startsWith("jdbc:postgresql:")
                            ? connection.getSchema()
                            : connection.getCatalog());
            this.table = schema + "." + environment.getRequiredProperty("node.table-prefix") + "counter";
        }

        @Exclusive(key = "#p0", waitFor = "1s", fenced = true)
        @Transactional(MANAGER)
        public long increment(String key) {
            int row = FIRST_ROW + KEYS.indexOf(key);
            long next = jdbc.queryForObject("SELECT total FROM " + table + " WHERE id = ?", Long.class, row) + 1;
            recorder.record(Kind.COUNT_ATTEMPT, key, next);
            LockSupport.parkNanos(WORK.toNanos());
            jdbc.update("UPDATE " + table + " SET total = ? WHERE id = ?", next, row);
            return next;
        }
    }
}
