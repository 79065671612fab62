package io.omnipaxos.faults.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Inserts the same rows into each outbox from the suite's process, also during faults. Thread-safe. */
public final class Producer implements AutoCloseable {

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final SingleConnectionDataSource connection;
    private final List<Long> acknowledged = new ArrayList<>();
    private long next;

    public Producer(String url) {
        connection = new SingleConnectionDataSource(url, true);
        var unused = thread.scheduleWithFixedDelay(() -> insert(2), 0, 100, TimeUnit.MILLISECONDS);
    }

    public void insertBatch() {
        insert(Outbox.BATCH);
    }

    private synchronized void insert(int count) {
        List<Long> ids = LongStream.range(next, next + count).boxed().toList();
        next += count;
        String rows = ids.stream().map(id -> "(" + id + ")").collect(Collectors.joining(","));
        try {
            for (Outbox outbox : Outbox.values()) {
                new JdbcTemplate(connection).update("INSERT INTO " + outbox.pending() + " VALUES " + rows);
            }
            acknowledged.addAll(ids);
        } catch (DataAccessException outage) {
            connection.resetConnection();
        }
    }

    /** Returns the ids that all outboxes have received, in ascending order. */
    public synchronized List<Long> acknowledged() {
        return List.copyOf(acknowledged);
    }

    @Override
    public void close() {
        thread.execute(connection::destroy);
        thread.shutdown();
    }
}
