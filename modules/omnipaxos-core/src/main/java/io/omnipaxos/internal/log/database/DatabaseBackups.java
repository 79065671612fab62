package io.omnipaxos.internal.log.database;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.node.SnapshotException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * The pending backups in database mode. A backup is stored in the database and streamed from it, so it must fail in an outage,
 * even if its statements never return. Thread-safe.
 */
final class DatabaseBackups {

    private final Executor reader;
    private final Executor answers;
    private final Queue<Pending> pending = new ConcurrentLinkedQueue<>();

    private record Pending(long requestedNanos, CompletableFuture<Backup> result) {}

    /** @param reader a thread that may block on the database */
    DatabaseBackups(Executor reader, Executor answers) {
        this.reader = reader;
        this.answers = answers;
    }

    /** Returns the result of a backup, unless {@link #failRequestedUntil} fails it first. */
    CompletableFuture<Backup> watch(CompletableFuture<Backup> taken, long nowNanos) {
        CompletableFuture<Backup> result = new CompletableFuture<>();
        Pending request = new Pending(nowNanos, result);
        pending.add(request);
        var _ = taken.thenCompose(backup -> backup.header().possiblyStale()
                        ? CompletableFuture.supplyAsync(() -> requireReadable(backup), reader)
                        : CompletableFuture.completedFuture(backup))
                .whenCompleteAsync(
                        (backup, failure) -> {
                            pending.remove(request);
                            if (failure == null) {
                                result.complete(backup);
                            } else {
                                result.completeExceptionally(failure);
                            }
                        },
                        answers);
        return result;
    }

    /** A stale backup may consist of an earlier snapshot, so no statement has shown yet that the database responds. */
    private static Backup requireReadable(Backup backup) {
        try (InputStream state = backup.state().open()) {
            int _ = state.read();
            return backup;
        } catch (IOException failure) {
            throw new SnapshotException("The snapshot is in the database, and " + failure.getMessage(), failure);
        }
    }

    void failRequestedUntil(long nanos, String reason) {
        for (Pending request : List.copyOf(pending)) {
            if (request.requestedNanos() <= nanos && pending.remove(request)) {
                answers.execute(() -> request.result().completeExceptionally(new SnapshotException(reason)));
            }
        }
    }
}
