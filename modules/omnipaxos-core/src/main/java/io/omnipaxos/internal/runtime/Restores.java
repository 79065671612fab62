package io.omnipaxos.internal.runtime;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.backup.BackupHeader;
import io.omnipaxos.backup.BackupSource;
import io.omnipaxos.backup.RestoreException;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules for a restored cluster that apply to every log. */
public final class Restores {

    private static final Logger LOG = LoggerFactory.getLogger("io.omnipaxos.node.OmniPaxosNode");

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
        long unused = baseIndex(settings, host, header.index(), header.created().toEpochMilli());
        LOG.info(
                "Verified the backup of index {}, taken at {}{}",
                header.index(),
                header.created(),
                header.possiblyStale() ? " without a leader: it is possibly stale" : "");
        return verified;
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
