package io.omnipaxos.internal.log.database;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.apply.AppliedState;
import io.omnipaxos.internal.node.apply.SnapshotSource;
import io.omnipaxos.internal.node.runtime.LogApplier;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.SnapshotTaker;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.storage.SnapshotWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the rows of a database log on the applying thread, in the order of the calls, and takes snapshots between rows. */
final class DatabaseApplier implements LogApplier, AppliedState.Results {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseApplier.class);
    private static final long MAX_QUEUED_BYTES = 16 << 20;

    private final NodeRuntime runtime;
    private final AppliedState state;
    private final DatabaseReplica replica;
    private final DatabaseBackups backups;
    private final Executor thread;
    private final Consumer<Throwable> failed;
    private final SnapshotTaker snapshots;
    private final AtomicLong queuedBytes = new AtomicLong();

    private volatile long appliedIndex;
    private volatile boolean stopped;
    private volatile @Nullable Checkpoint captured;
    private volatile @Nullable StoredSnapshot latest;

    // the applying thread's
    private @Nullable Checkpoint applied;
    private byte @Nullable [] emptyState;
    private boolean modified;

    /** False while a snapshot remains to be loaded. */
    private boolean usable;

    DatabaseApplier(NodeRuntime runtime, DatabaseReplica replica, DatabaseBackups backups, Consumer<Throwable> failed) {
        this.runtime = runtime;
        this.state = runtime.state();
        this.replica = replica;
        this.backups = backups;
        this.thread = runtime.threads().apply();
        this.failed = failed;
        this.snapshots = runtime.snapshots();
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    boolean hasRoom() {
        return queuedBytes.get() < MAX_QUEUED_BYTES;
    }

    /** Returns the snapshot that this replica wrote or loaded last. */
    @Override
    public LogReader storedSnapshots() {
        return Objects.requireNonNull(latest);
    }

    /** Lets the services read a backup, on the calling thread, before anything else is applied. */
    void verify(Backup backup) throws IOException {
        beforeChange();
        try (InputStream source = backup.state().open()) {
            state.restore(source);
        }
    }

    /** Keeps the empty state, which is needed again if the database loses entries before its first snapshot. */
    private void beforeChange() {
        if (!modified) {
            modified = true;
            try {
                ByteArrayOutputStream target = new ByteArrayOutputStream();
                state.snapshot().writeTo(target);
                emptyState = target.toByteArray();
                state.keepInitialState();
            } catch (IOException | RuntimeException failure) {
                LOG.warn("The state machine cannot take a snapshot of its initial state", failure);
            }
        }
    }

    void restart(@Nullable StoredSnapshot snapshot) {
        execute(() -> {
            usable = false;
            applied = null;
            appliedIndex = 0;
            try {
                if (snapshot != null) {
                    restore(snapshot);
                } else if (modified) {
                    state.restore(new ByteArrayInputStream(
                            Objects.requireNonNull(emptyState, "it cannot be reset; restart the application")));
                }
                usable = true;
            } catch (DatabaseException unavailable) {
                LOG.warn("Loading a snapshot failed and will be retried: {}", unavailable.getMessage());
                replica.reload(snapshot);
            } catch (IOException failure) {
                throw new UncheckedIOException(
                        "The snapshot in the database cannot be restored: " + failure.getMessage(), failure);
            }
        });
    }

    private void restore(StoredSnapshot snapshot) throws IOException {
        beforeChange();
        SnapshotSource source = new SnapshotSource(snapshot, snapshot.info(), () -> stopped);
        try {
            state.restore(source);
            source.checkToEnd();
        } catch (IOException | RuntimeException failure) {
            snapshot.rethrowReadFailure();
            throw failure;
        }
        snapshot.rethrowReadFailure();
        latest = snapshot;
        applied = snapshot.checkpoint();
        appliedIndex = snapshot.info().index();
        snapshots.restored(snapshot.info());
    }

    void apply(SortedMap<Long, LogEntry> entries, Checkpoint after) {
        long bytes = entries.values().stream().mapToLong(LogEntry::size).sum();
        queuedBytes.addAndGet(bytes);
        execute(() -> {
            queuedBytes.addAndGet(-bytes);
            if (!usable) {
                return;
            }
            beforeChange();
            entries.forEach((index, entry) -> {
                state.applyUnique(index, entry, this);
                appliedIndex = index;
            });
            applied = after;
            appliedIndex = after.index();
            // A row without entries also counts toward the next snapshot, which deletes it.
            snapshots.applied(Math.max(1, entries.size()), bytes);
        });
    }

    /** Runs a task once the rows so far are applied. It is dropped if their snapshot could not be loaded. */
    void whenApplied(Runnable task) {
        execute(() -> {
            if (usable) {
                task.run();
            }
        });
    }

    /** Takes a snapshot if one is due or requested. Called on the applying thread. */
    void offerSnapshot() {
        Checkpoint at = applied;
        if (at == null) {
            snapshots.refuse("this replica has not read the log yet");
            return;
        }
        snapshots.offer(at.index(), runtime.node().settings().configuration(), () -> {
            captured = at;
            return state.snapshot();
        });
    }

    @Override
    public void committed(Command command, long index, byte[] result) {
        runtime.committed(command, index, result);
    }

    @Override
    public void stale(Command command, long newestToken) {
        runtime.stale(command, newestToken);
    }

    @Override
    public void offerSnapshotSoon() {
        execute(this::offerSnapshot);
    }

    @Override
    public SnapshotWriter beginSnapshot(long index, ClusterConfiguration configuration) {
        return replica.beginSnapshot(Objects.requireNonNull(captured), stored -> latest = stored);
    }

    @Override
    public CompletableFuture<Backup> supervise(CompletableFuture<Backup> backup) {
        return backups.watch(backup, runtime.node().host().nanos());
    }

    @Override
    public void stop(String reason) {
        stopped = true;
    }

    private void execute(Runnable task) {
        try {
            thread.execute(() -> {
                try {
                    if (!stopped) {
                        task.run();
                    }
                } catch (Throwable failure) {
                    stopped = true;
                    failed.accept(new IllegalStateException("the state machine failed: " + failure, failure));
                }
            });
        } catch (RejectedExecutionException closed) {
            stopped = true;
        }
    }
}
