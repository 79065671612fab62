package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.apply.Applier;
import io.omnipaxos.internal.node.apply.ApplyWatch;
import io.omnipaxos.internal.node.runtime.LogApplier;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.Host;
import io.omnipaxos.replica.Input;
import io.omnipaxos.storage.SnapshotWriter;
import io.omnipaxos.storage.Storage;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connects the applying thread to the replica: passes decided entries to it, and its progress back to the loop. */
final class EmbeddedApplier implements LogApplier, Applier.Outcomes {

    private final NodeRuntime runtime;
    private final Host host;
    private final NodeLoop loop;
    private final Storage storage;
    private final LogReader snapshotReader;
    private final Applier applier;
    private final ApplyWatch watch;

    /** The applied index that the replica knows. Used on the loop. */
    private long reportedIndex;

    /**
     * @param snapshotReader reads the storage without waiting for its writes
     * @param stallTimeout after this time at one command, the state machine counts as stalled
     */
    EmbeddedApplier(
            NodeRuntime runtime, NodeLoop loop, Storage storage, LogReader snapshotReader, Duration stallTimeout) {
        this.runtime = runtime;
        this.host = runtime.node().host();
        this.loop = loop;
        this.storage = storage;
        this.snapshotReader = snapshotReader;
        // Only the first configuration of a cluster knows no storages; a later one was not in force at the first entry.
        ClusterConfiguration known = loop.configuration();
        ClusterConfiguration first = known.initial() ? known : null;
        this.applier = new Applier(
                storage,
                runtime.state(),
                first,
                runtime.snapshots(),
                this,
                runtime.threads().apply());
        this.watch = new ApplyWatch(runtime.node().settings().pid(), stallTimeout);
    }

    Applier applier() {
        return applier;
    }

    boolean isStalled() {
        return watch.isStalled();
    }

    // on the loop

    void applyThrough(long index) {
        applier.applyThrough(index);
    }

    /** Called before each step. Returns the progress since the last call, or null if there is none. */
    @Nullable
    Input progress() {
        long applied = applier.appliedIndex();
        if (!loop.isWriting()) {
            applier.goOn();
        }
        if (applied == reportedIndex) {
            return null;
        }
        reportedIndex = applied;
        return new Input.Applied(applied, host.now());
    }

    /** Also reports the progress within a long task, so that the replica can tell slow from stalled. */
    void tick(long nowNanos) {
        long applied = applier.appliedIndex();
        if (watch.tick(applied, loop.isWriting() ? applier.handedThrough() : applier.wantedThrough(), nowNanos)) {
            loop.own(at -> new Input.Applied(applied, at));
        }
    }

    // on the applying thread

    @Override
    public void committed(Command command, long index, byte[] result) {
        runtime.committed(command, index, result);
    }

    @Override
    public void stale(Command command, long newestToken) {
        runtime.stale(command, newestToken);
    }

    @Override
    public void reached(Fingerprint fingerprint) {
        loop.own(at -> new Input.Compared(fingerprint, at));
    }

    @Override
    public void restored(Predicate<ProposalId> covered) {
        runtime.appends().restored(covered, applier.appliedIndex());
    }

    @Override
    public void appliedThrough(long index) {
        runtime.reads().appliedThrough(index);
        // Nobody else needs to know before the next step: each wake of the loop delays what it waits for.
        if (applier.isFull() || loop.waitsToLead()) {
            loop.stepSoon();
        }
    }

    @Override
    public void failed(IllegalStateException failure) {
        loop.fail(failure);
    }

    // on any thread

    @Override
    public long appliedIndex() {
        return applier.appliedIndex();
    }

    @Override
    public void offerSnapshotSoon() {
        try {
            applier.offerSoon();
        } catch (RejectedExecutionException stopped) {
            // The shutdown has already failed the request.
        }
    }

    @Override
    public SnapshotWriter beginSnapshot(long index, ClusterConfiguration configuration) {
        return storage.beginSnapshot(index, configuration);
    }

    @Override
    public void snapshotStored(long index) {
        loop.own(at -> new Input.SnapshotTaken(index, at));
    }

    @Override
    public LogReader storedSnapshots() {
        return snapshotReader;
    }

    @Override
    public void stop(String reason) {
        applier.stop();
    }
}
