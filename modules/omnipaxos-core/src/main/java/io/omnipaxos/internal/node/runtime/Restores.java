package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.backup.BackupHeader;
import io.omnipaxos.backup.BackupSource;
import io.omnipaxos.backup.RestoreException;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules for a restored cluster that apply to every log. */
public final class Restores {

    private static final Logger LOG = LoggerFactory.getLogger(Restores.class);

    private Restores() {}

    /** Checks that a backup is intact, belongs to this cluster, and lets tokens rise. */
    public static Backup verify(BackupSource file, NodeSettings settings, Host host) {
        Backup verified = Backup.verify(file);
        BackupHeader header = verified.header();
        if (!header.clusterId().equals(settings.clusterId())) {
            throw new RestoreException(
                    "The backup belongs to cluster-id '" + header.clusterId() + "', but this node has '"
                            + settings.clusterId() + "'.",
                    "Use a backup of this cluster, or set omnipaxos.cluster-id to the value of the backup.");
        }
        long _ = baseIndex(settings, host, header.index(), header.created().toEpochMilli());
        LOG.info(
                "Verified the backup of index {}, taken at {}{}",
                header.index(),
                header.created(),
                header.possiblyStale() ? " without a leader: it is possibly stale" : "");
        return verified;
    }

    /**
     * Checks a backup that is configured although there is data already. That data must stem from it, or work would resume with other
     * data than the operator expects.
     *
     * @param holder names what has the data
     * @param emptying says how to remove the data
     */
    public static void requireRestored(
            BackupSource file, Predicate<BackupHeader> isOrigin, String holder, String emptying) {
        BackupHeader header;
        try {
            header = Backup.verify(file).header();
        } catch (RestoreException unreadable) {
            LOG.warn(
                    "Ignoring omnipaxos.recovery.restore-from: {} has data, and the backup cannot be read. Remove the setting if the"
                            + " restore is complete; otherwise correct it, {}",
                    holder,
                    emptying);
            return;
        }
        if (!isOrigin.test(header)) {
            throw new RestoreException(
                    "omnipaxos.recovery.restore-from is set, but " + holder
                            + " has data that is not known to stem from this backup.",
                    "To keep that data, remove the setting. To replace it with the backup, " + emptying + ".");
        }
        LOG.info("The backup in omnipaxos.recovery.restore-from has been restored, so the setting can be removed");
    }

    /** Returns a positive number that identifies a backup on every node. */
    public static long fingerprint(BackupHeader header) {
        return ClusterIdentity.hash(header.index() + "/" + header.stateChecksum());
    }

    /** Returns the index at which a restored log continues: the time in microseconds, so that fencing tokens rise. */
    public static long baseIndex(NodeSettings settings, Host host, long lastIndex, long notBeforeMillis) {
        long micros = TimeUnit.MILLISECONDS.toMicros(Math.max(host.now().wallMillis(), notBeforeMillis));
        long base = Math.max(micros, settings.bootstrap().minimumToken());
        if (base <= lastIndex) {
            throw new RestoreException(
                    "Fencing tokens would continue at " + base + ", but the former cluster had reached " + lastIndex
                            + ".",
                    "Correct the clock of this machine, or set omnipaxos.recovery.minimum-token above every token that was issued.");
        }
        return base;
    }
}
