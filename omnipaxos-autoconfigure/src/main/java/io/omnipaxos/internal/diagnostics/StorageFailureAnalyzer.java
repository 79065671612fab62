package io.omnipaxos.internal.diagnostics;

import io.omnipaxos.internal.prose.Sentences;
import io.omnipaxos.spring.redis.RedisStorageException;
import io.omnipaxos.storage.EntriesTooLargeException;
import io.omnipaxos.storage.StorageException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Shows why the storage could not be opened. */
public final class StorageFailureAnalyzer extends AbstractFailureAnalyzer<StorageException> {

    private static final String OWNER =
            "If it is in use, this node is already running, or another one has the same pid: stop the other"
                    + " process, or give each node its own omnipaxos.pid. If another application was started in"
                    + " the same working directory, give each application its own omnipaxos.cluster-id. Where this"
                    + " process has several Spring contexts, let their parent have the node, with"
                    + " @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class). If it belongs to another node"
                    + " or cluster, name a dedicated directory in omnipaxos.storage.directory. Do not delete a"
                    + " corrupt directory while the cluster runs without reading how a member is replaced.";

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
                cause.getCause() == null ? OWNER : DISK,
                cause);
    }
}
