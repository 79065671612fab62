package io.omnipaxos.internal.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fenced transactions of a job's call that have not begun to commit or roll back. Thread-safe. */
public final class OpenTransactions {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private final String job;
    private final Set<Entry> open = ConcurrentHashMap.newKeySet();

    public OpenTransactions(String job) {
        this.job = job;
    }

    /** The caller must release the entry before the connection can return to its pool. */
    Entry add(Connection connection) {
        Entry entry = new Entry(connection);
        open.add(entry);
        return entry;
    }

    /** Aborts their connections, so that the database releases their locks. Uses new threads, because a driver may block. */
    public void abort() {
        for (Entry entry : open) {
            if (entry.abortRequested.compareAndSet(false, true)) {
                Thread thread = new Thread(entry::abort, "omnipaxos-job-abort");
                thread.setDaemon(true);
                thread.start();
            }
        }
    }

    /** A release waits for an abort in progress, so an abort never reaches the next user of the connection. */
    final class Entry {

        private final Connection connection;
        private final AtomicBoolean abortRequested = new AtomicBoolean();

        private Entry(Connection connection) {
            this.connection = connection;
        }

        synchronized void release() {
            open.remove(this);
        }

        private synchronized void abort() {
            if (!open.remove(this)) {
                return;
            }
            try {
                connection.abort(Runnable::run);
                LOGGER.warn("Aborted the connection of a transaction that a run of the job {} has left open", job);
            } catch (SQLException | RuntimeException failure) {
                LOGGER.warn(
                        "Could not abort an open transaction of the job {}. Its locks may block later runs",
                        job,
                        failure);
            }
        }
    }
}
