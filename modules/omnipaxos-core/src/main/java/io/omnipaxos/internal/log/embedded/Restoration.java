package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.backup.BackupHeader;
import io.omnipaxos.backup.BackupSource;
import io.omnipaxos.backup.RestoreException;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.effect.SnapshotPart;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.node.apply.Applier;
import io.omnipaxos.internal.node.apply.SnapshotSource;
import io.omnipaxos.internal.node.runtime.Restores;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.internal.protocol.identity.Clearance;
import io.omnipaxos.internal.protocol.identity.StoredIdentity;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.node.BootstrapSettings;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.storage.Storage;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a cluster from a backup or from the storage of a surviving node. Both take the same three durable steps: store a
 * new cluster identity, store the state as a snapshot at the identity's base index, and continue the log from there. A start
 * after a crash resumes at the missing step, and the node does not vote before the last one.
 *
 * <p>The base index is the time in microseconds. Fencing tokens are log indexes, so they exceed those of every earlier
 * cluster that appended less than one entry per microsecond. Used on the loop's thread once the node runs.
 */
final class Restoration {

    private static final Logger LOG = LoggerFactory.getLogger(Restoration.class);

    private static final int PART_BYTES = 1 << 18;

    private final NodeSettings settings;
    private final Storage storage;
    private final Host host;
    private final @Nullable Backup backup;

    /** Whether there is work that has not been started yet. */
    private boolean pending;

    /**
     * Verifies the backup or begins the recovery, before the node starts.
     *
     * @throws RestoreException if the settings ask for something that is not possible; the storage is unchanged
     */
    Restoration(NodeSettings settings, Storage storage, Host host) {
        this.settings = settings;
        this.storage = storage;
        this.host = host;
        ClusterIdentity interrupted = unfinished();
        if (interrupted != null
                && storage.snapshots().stream().anyMatch(snapshot -> snapshot.index() == interrupted.baseIndex())) {
            storage.write(WriteBatch.compacted(interrupted.baseIndex()));
        }
        beginRecovery();
        this.backup = verifyBackup();
        this.pending = backup != null || unfinished() != null;
    }

    /** The id changes with the recovery, so a setting that is left in place matches only once. */
    static String survivorId(long pid, UUID storage, @Nullable ClusterIdentity identity) {
        return pid + "-"
                + HexFormat.of()
                        .toHexDigits((int) ClusterIdentity.deriveId(storage, identity == null ? -1 : identity.id()));
    }

    BootstrapRules rules() {
        BootstrapSettings bootstrap = settings.bootstrap();
        return new BootstrapRules(
                bootstrap.allowed() && bootstrap.survivor() == null,
                (long) bootstrap.discoveryTimeouts() * settings.electionTicks(),
                backup == null ? 0 : Restores.fingerprint(backup.header()),
                bootstrap.needsAllMembers());
    }

    private @Nullable ClusterIdentity identity() {
        return StoredIdentity.of(storage.state().membership()).identity();
    }

    /** Returns the identity that this storage has created, if its state is not in place yet. */
    private @Nullable ClusterIdentity unfinished() {
        ClusterIdentity identity = identity();
        return identity != null
                        && storage.state().decidedIndex() < identity.baseIndex()
                        && identity.isCreatedBy(storage.identity())
                ? identity
                : null;
    }

    private void beginRecovery() {
        String survivor = settings.bootstrap().survivor();
        if (survivor == null || !survivor.startsWith(settings.pid() + "-") || unfinished() != null) {
            return;
        }
        ClusterIdentity former = identity();
        Membership membership = storage.state().membership();
        long lastIndex = storage.state().acceptedIndex();
        if (membership == null
                || lastIndex == 0
                || !survivor.equals(survivorId(settings.pid(), storage.identity(), former))) {
            LOG.warn(
                    "Ignoring omnipaxos.recovery.survivor={}: it does not match the storage of node {}. Remove the setting if the recovery is complete; otherwise check the volume, and copy the value from this node's log or endpoint",
                    survivor,
                    settings.pid());
            return;
        }
        long base = Restores.baseIndex(
                settings,
                host,
                Math.max(lastIndex, StoredIdentity.of(membership).baseIndex()),
                0);
        // The uncommitted suffix is kept: the lost nodes may have acknowledged it.
        begin(
                new ClusterIdentity(
                        ClusterIdentity.deriveId(storage.identity(), base),
                        base,
                        former == null ? 0 : former.id(),
                        lastIndex),
                membership.configuration().id() + 1,
                lastIndex);
    }

    private @Nullable Backup verifyBackup() {
        BackupSource file = settings.bootstrap().restoreFrom();
        ClusterIdentity unfinished = unfinished();
        boolean interrupted = unfinished != null && !unfinished.isRecovered();
        if (file == null) {
            if (interrupted) {
                throw new RestoreException(
                        "Restoring a backup on node " + settings.pid() + " was interrupted.",
                        "Start the node with the same omnipaxos.recovery.restore-from again.");
            }
            return null;
        }
        if (!interrupted && (identity() != null || storage.state().acceptedIndex() > 0)) {
            ClusterIdentity own = identity();
            Restores.requireRestored(
                    file,
                    header -> own != null
                            && own.baseIndex() > header.index()
                            && own.predecessor() == header.clusterIdentity(),
                    "the storage of node " + settings.pid(),
                    "stop all nodes, and move their storage aside");
            return null;
        }
        return Restores.verify(file, settings, host);
    }

    private void begin(ClusterIdentity identity, long minimumConfigurationId, long decidedIndex) {
        ClusterConfiguration configured = settings.configuration();
        if (!configured.contains(settings.pid())) {
            throw new RestoreException(
                    "Node " + settings.pid() + " is not one of the nodes " + configured.nodes() + ".",
                    "Name the members of the new cluster in omnipaxos.peers, and remove omnipaxos.join.");
        }
        ClusterConfiguration initial = new ClusterConfiguration(
                Math.max(configured.id(), minimumConfigurationId),
                configured.nodes(),
                configured.quorums(),
                configured.addresses());
        storage.write(WriteBatch.decided(decidedIndex)
                .then(WriteBatch.membership(new StoredIdentity(identity, 0).addTo(Membership.in(initial)))));
    }

    /**
     * Starts the remaining steps as soon as they are possible.
     *
     * @param snapshots stores a snapshot that includes the given index
     * @param installed called when the storage holds the new cluster
     */
    void tick(
            NodeLoop loop,
            Applier applier,
            LongFunction<CompletableFuture<SnapshotInfo>> snapshots,
            Consumer<SnapshotInfo> installed) {
        if (!pending) {
            return;
        }
        ClusterIdentity unfinished = unfinished();
        Backup file = backup;
        if (file != null && (unfinished != null || loop.clearance().level() == Clearance.Level.RESTORE)) {
            pending = false;
            // The state machine reads the file first, so that the storage stays empty if it rejects the content.
            applier.load(
                    file.state(),
                    () -> loop.executeExclusively(() ->
                            installed.accept(restore(file, loop.configuration().id()))));
        } else if (unfinished != null && applier.appliedIndex() >= unfinished.predecessorIndex()) {
            pending = false;
            var _ = snapshots
                    .apply(unfinished.predecessorIndex())
                    .whenComplete((snapshot, failure) -> loop.executeExclusively(() -> {
                        if (failure != null) {
                            throw new IllegalStateException(
                                    "The quorum recovery needs a snapshot, and continues at the next start: "
                                            + failure.getMessage(),
                                    failure);
                        }
                        installed.accept(install(
                                () -> new SnapshotSource(storage, snapshot, () -> false),
                                snapshot.length(),
                                snapshot.checksum()));
                    }));
        } else if (unfinished == null && identity() != null) {
            pending = false;
            LOG.warn(
                    "Node {} joined cluster {} instead of reading omnipaxos.recovery.restore-from. This is expected if another node restored the backup; otherwise stop all nodes and move their storage aside",
                    settings.pid(),
                    identity());
        }
    }

    private SnapshotInfo restore(Backup file, long configurationId) {
        BackupHeader header = file.header();
        if (unfinished() == null) {
            long base = Restores.baseIndex(
                    settings, host, header.index(), header.created().toEpochMilli());
            begin(
                    new ClusterIdentity(
                            ClusterIdentity.deriveId(storage.identity(), base), base, header.clusterIdentity(), 0),
                    configurationId,
                    0);
        }
        return install(file.state(), header.stateLength(), header.stateChecksum());
    }

    private SnapshotInfo install(BackupSource state, long length, int checksum) {
        ClusterIdentity identity = Objects.requireNonNull(identity());
        ClusterConfiguration initial =
                Objects.requireNonNull(storage.state().membership()).configuration();
        SnapshotInfo snapshot = new SnapshotInfo(identity.baseIndex(), initial, length, checksum);
        try (DataInputStream in = new DataInputStream(state.open())) {
            for (long offset = 0; offset < length; offset += PART_BYTES) {
                byte[] part = new byte[(int) Math.min(PART_BYTES, length - offset)];
                in.readFully(part);
                storage.write(new SnapshotPart(snapshot, offset, part));
            }
        } catch (IOException ex) {
            throw new UncheckedIOException("The state could not be copied; the next start tries again: " + ex, ex);
        }
        storage.write(WriteBatch.compacted(snapshot.index()));
        LOG.info(
                "Node {} {} as cluster {} with nodes {}. Fencing tokens continue above {}",
                settings.pid(),
                identity.isRecovered() ? "recovered its storage" : "restored the backup",
                identity,
                initial.nodes(),
                snapshot.index());
        return snapshot;
    }
}
