package io.omnipaxos.internal.node.apply;

import io.omnipaxos.backup.BackupSource;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.Storage;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands decided commands to the state machine, in order, on a thread of their own. Entries are read from the storage by
 * the loop, some at a time, so that a slow state machine does not fill the memory. What is no longer there as entries
 * comes as a snapshot, with which everything begins anew.
 */
public final class Applier {

    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);
    private static final int MAX_TASKS_AHEAD = 4;
    private static final long CHUNK_BYTES = 1 << 20;

    private final Storage storage;
    private final AppliedState state;
    private final Snapshots snapshots;
    private final Outcomes outcomes;
    private final Executor thread;

    // the loop's
    private boolean begun;
    private long handedThrough;
    private long wantedThrough;
    private int tasksAhead;

    // the applying thread's
    private final Fingerprints fingerprints;
    private @Nullable ClusterConfiguration configuration;
    private boolean incomplete;
    private boolean broken;

    private final AtomicInteger tasksDone = new AtomicInteger();
    private volatile long appliedIndex;
    private volatile boolean full;
    private volatile boolean stopped;

    /** Told on the applying thread what became of commands. */
    public interface Outcomes extends AppliedState.Results {

        /** Nodes compare what they applied at this index. */
        void reached(Fingerprint fingerprint);

        /** Everything up to an index came with a snapshot, with no word about single commands but which it covers. */
        void restored(Predicate<ProposalId> covered);

        /** Comes after all others about what was applied. */
        void appliedThrough(long index);

        /** The state machine threw; the node must stop. Nothing else comes after it. */
        void failed(IllegalStateException failure);
    }

    /** Decides when to take a snapshot, and stores it. Called on the applying thread. */
    public interface Snapshots {

        void applied(int entries, long bytes);

        void restored(SnapshotInfo snapshot);

        /** The state at this index can be captured during this call. */
        void offer(long index, ClusterConfiguration configuration, Supplier<StateMachine.Snapshot> state);

        /** No snapshot can be taken now. */
        void refuse(String reason);
    }

    /**
     * @param configuration in force before the first entry of the log, null if that is not known
     * @param thread runs one task at a time, in order
     */
    public Applier(
            Storage storage,
            AppliedState state,
            @Nullable ClusterConfiguration configuration,
            Snapshots snapshots,
            Outcomes outcomes,
            Executor thread) {
        this.storage = storage;
        this.state = state;
        this.fingerprints = new Fingerprints(state);
        this.configuration = configuration;
        this.snapshots = snapshots;
        this.outcomes = outcomes;
        this.thread = thread;
    }

    /** The last index that was applied. Any thread. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /**
     * Everything up to this index may be applied. The first time, what the newest snapshot covers is restored before. The
     * loop's.
     */
    public void applyThrough(long index) {
        wantedThrough = Math.max(wantedThrough, index);
        do {
            tasksAhead -= tasksDone.getAndSet(0);
            while (tasksAhead < MAX_TASKS_AHEAD && handNext()) {
                tasksAhead++;
            }
            full = tasksAhead == MAX_TASKS_AHEAD;
            // Once more, as a task that ended just now may have found that nobody waits for it.
        } while (full && tasksDone.get() > 0);
    }

    /** Whether more may wait than was handed over, so that the loop must soon {@link #goOn}. Any thread. */
    public boolean isFull() {
        return full;
    }

    /** Up to where entries may be applied. The loop's. */
    public long wantedThrough() {
        return wantedThrough;
    }

    /** Up to where entries were read and handed to the applying thread. The loop's. */
    public long handedThrough() {
        return handedThrough;
    }

    /** Hands over what there is room for, now that tasks were done. The loop's. */
    public void goOn() {
        if (tasksDone.get() > 0) {
            applyThrough(wantedThrough);
        }
    }

    /** Takes a snapshot if one is wanted. Any thread. */
    public void offerSoon() {
        thread.execute(this::offer);
    }

    /** Replaces the state with that of a backup, before anything is applied. Stops the node if that fails. Any thread. */
    public void load(BackupSource state, Runnable loaded) {
        thread.execute(() -> {
            try (InputStream source = state.open()) {
                this.state.restore(source);
            } catch (Throwable failure) {
                fail(
                        "the state machine rejected the backup, and the storage is unchanged. Check that the backup belongs to this application: "
                                + failure,
                        failure);
                return;
            }
            loaded.run();
        });
    }

    /** Continues after a stored snapshot of the current state, without reading it. The loop's. */
    public void continueAfter(SnapshotInfo snapshot) {
        handedThrough = snapshot.index();
        tasksAhead++;
        thread.execute(() -> restored(snapshot));
    }

    /** Ends what is being restored. Any thread. */
    public void stop() {
        stopped = true;
    }

    private boolean handNext() {
        long compacted = storage.state().compactedIndex();
        SnapshotInfo newest = begun && handedThrough >= compacted ? null : newestSnapshot(compacted);
        begun = true;
        if (newest != null) {
            handRestore(newest);
        } else if (handedThrough < wantedThrough) {
            handEntries();
        } else {
            return false;
        }
        return true;
    }

    private @Nullable SnapshotInfo newestSnapshot(long compacted) {
        List<SnapshotInfo> stored = storage.snapshots();
        SnapshotInfo newest = stored.isEmpty() ? null : stored.getLast();
        if (compacted > (newest == null ? 0 : newest.index())) {
            throw new IllegalStateException(
                    "the log is compacted up to " + compacted + ", but there are only the snapshots " + stored);
        }
        return newest;
    }

    private void handEntries() {
        long first = handedThrough + 1;
        List<LogEntry> entries = storage.read(first, wantedThrough, CHUNK_BYTES);
        handedThrough += entries.size();
        thread.execute(() -> apply(first, entries));
    }

    private void handRestore(SnapshotInfo snapshot) {
        handedThrough = snapshot.index();
        thread.execute(() -> restore(snapshot));
    }

    private void apply(long first, List<LogEntry> entries) {
        if (broken) {
            return;
        }
        try {
            if (!incomplete) {
                long index = first;
                for (LogEntry entry : entries) {
                    apply(index, entry);
                    appliedIndex = index++;
                }
                snapshots.applied(
                        entries.size(),
                        entries.stream().mapToLong(LogEntry::size).sum());
                offer();
            }
            done();
        } catch (Throwable failure) {
            fail("the state machine failed: " + failure, failure);
        }
    }

    private void apply(long index, LogEntry entry) {
        if (entry instanceof StopSign stopSign) {
            configuration = stopSign.next();
        }
        state.apply(index, entry, outcomes);
        Fingerprint reached = fingerprints.applied(index, entry);
        if (reached != null) {
            outcomes.reached(reached);
        }
    }

    private void restore(SnapshotInfo snapshot) {
        if (broken) {
            return;
        }
        try {
            SnapshotSource source = new SnapshotSource(storage, snapshot, () -> stopped);
            state.restore(source);
            source.checkToEnd();
            restored(snapshot);
        } catch (Throwable failure) {
            notRestored(snapshot, failure);
        }
    }

    private void restored(SnapshotInfo snapshot) {
        LOG.info("restored the state from the snapshot of index {}, {} bytes", snapshot.index(), snapshot.length());
        incomplete = false;
        fingerprints.interrupted();
        configuration = snapshot.configuration();
        appliedIndex = snapshot.index();
        snapshots.restored(snapshot);
        outcomes.restored(state::isSettled);
        offer();
        done();
    }

    private void notRestored(SnapshotInfo snapshot, Throwable failure) {
        if (stopped) {
            broken = true;
        } else if (storage.snapshots().contains(snapshot)) {
            fail(
                    "the state machine could not be restored from the snapshot of index " + snapshot.index() + ": "
                            + failure.getMessage(),
                    failure);
        } else {
            // The loop has stored a newer one meanwhile and hands it over next; what comes before it is not applied.
            incomplete = true;
            done();
        }
    }

    private void done() {
        tasksDone.incrementAndGet();
        outcomes.appliedThrough(appliedIndex);
    }

    private void offer() {
        if (!broken && !incomplete) {
            ClusterConfiguration inForce = configuration;
            if (inForce == null) {
                snapshots.refuse(
                        "this node, which began in a later configuration, has not yet received the one that was in"
                                + " force at index " + appliedIndex);
            } else {
                snapshots.offer(appliedIndex, inForce, state::snapshot);
            }
        }
    }

    private void fail(String reason, Throwable failure) {
        broken = true;
        outcomes.failed(new IllegalStateException(reason, failure));
    }
}
