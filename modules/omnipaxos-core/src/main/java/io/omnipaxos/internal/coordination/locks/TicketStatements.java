package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.node.runtime.LockDatabase;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.node.AppendException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the statements on the ticket table without the monitor, and delivers their outcomes under it. Thread-safe. */
final class TicketStatements {

    /** Bounds the connections that the statements without a waiting caller use. */
    private static final int MAX_WORKERS = 8;

    final Attachment attachment;
    final LockDatabase database;

    private final TicketTable table;
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private int workers;

    TicketStatements(Attachment attachment, LockDatabase database, TicketTable table) {
        this.attachment = attachment;
        this.database = database;
        this.table = table;
    }

    /** Neither outcome is delivered once the node has stopped. */
    <T> void run(
            @Nullable WaitingThread thread,
            Function<TicketTable, T> statements,
            Consumer<T> done,
            Consumer<Throwable> failed) {
        Runnable task = () -> {
            Runnable outcome;
            try {
                T result = call(statements);
                outcome = () -> done.accept(result);
            } catch (AppendException failure) {
                outcome = () -> failed.accept(failure);
            }
            attachment.execute(outcome, () -> {});
        };
        if (thread == null) {
            execute(task);
        } else {
            thread.execute(task, this::execute);
        }
    }

    /** Returns a future that is completed under the monitor. */
    <T> CompletableFuture<T> submit(Function<TicketTable, T> statements) {
        CompletableFuture<T> result = new CompletableFuture<>();
        run(null, statements, result::complete, result::completeExceptionally);
        return result;
    }

    /** Blocks. In a long outage it fails at once, so that the queued statements do not each wait for a timeout. */
    <T> T call(Function<TicketTable, T> statements) {
        if (!database.isConnected()) {
            throw new AppendException(AppendException.Outcome.NO_LEADER, "the database is not available");
        }
        try {
            return statements.apply(table);
        } catch (RuntimeException failure) {
            AppendException unknown = new AppendException(
                    AppendException.Outcome.UNKNOWN, "a statement on the ticket table failed: " + failure.getMessage());
            unknown.addSuppressed(failure);
            throw unknown;
        }
    }

    private synchronized void execute(Runnable task) {
        queued.add(task);
        if (workers < MAX_WORKERS) {
            workers++;
            attachment.pool().execute(this::work);
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                attachment.fail(failure);
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        workers -= queued.isEmpty() ? 1 : 0;
        return queued.poll();
    }
}
