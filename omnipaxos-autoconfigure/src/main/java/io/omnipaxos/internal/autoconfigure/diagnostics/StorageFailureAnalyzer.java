package io.omnipaxos.internal.autoconfigure.diagnostics;

import io.omnipaxos.internal.integration.redis.RedisStorageException;
import io.omnipaxos.internal.support.prose.Sentences;
import io.omnipaxos.storage.EntriesTooLargeException;
import io.omnipaxos.storage.StorageException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Shows why the storage could not be opened. */
public final class StorageFailureAnalyzer extends AbstractFailureAnalyzer<StorageException> {

    private static final String KEEP =
            "Follow the first step above that applies. Keep the files unless its condition is met: an empty directory can start a second, empty cluster.";

    private static final String IN_USE =
            "To run several replicas, stop the other process. Then start all with the same omnipaxos.peers"
                    + " and give each node its own omnipaxos.pid, beginning with the existing one (by default 1). Or use"
                    + " omnipaxos.mode=database on all, and move the data with a backup. Another pid or directory alone creates a second leader."
                    + " Where this process has several Spring contexts, let their parent have the node, with"
                    + " @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class). Only if this is another application, give it"
                    + " its own omnipaxos.cluster-id. Where omnipaxos.storage.directory is set, it must differ for each node.";

    /** Where all disks are full at once, an empty directory for each node would be a new cluster. */
    private static final String DISK =
            "Make room on the disk, mount it, or let this process write to the directory, then start the node"
                    + " again. If the node has run before, do not name another directory in"
                    + " omnipaxos.storage.directory: with an empty one it loses the writes it acknowledged, and if"
                    + " a majority of the nodes start that way, the cluster's data is lost. For a new node name"
                    + " one that this process can write.";

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, StorageException cause) {
        if (cause instanceof EntriesTooLargeException) {
            return new FailureAnalysis(
                    cause.getMessage() + ".",
                    "Raise omnipaxos.transport.max-message-size. Lower it only after the large entries have been compacted,"
                            + " which takes two snapshots on every node with a write in between. Do not delete the storage.",
                    cause);
        }
        if (cause instanceof RedisStorageException redis) {
            return new FailureAnalysis(
                    "The storage of the node could not be opened: " + Sentences.clause(redis.problem()) + ".",
                    redis.action() + ".",
                    cause);
        }
        return new FailureAnalysis(
                "The storage of the node could not be opened: " + cause.getMessage(),
                cause.getCause() != null
                        ? DISK
                        : String.valueOf(cause.getMessage()).contains(" is in use ") ? IN_USE : KEEP,
                cause);
    }
}
