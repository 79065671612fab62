package io.omnipaxos.storage.file;

import io.omnipaxos.internal.protocol.wire.EntryEncoding;
import io.omnipaxos.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Whose a file is.
 *
 * @param identity made at random when the directory was first used
 * @param clusterId the cluster of the node
 * @param pid the node
 */
record FileOwner(UUID identity, String clusterId, long pid) {

    int length() {
        return EntryEncoding.UUID_BYTES + EntryEncoding.lengthOf(clusterId) + Long.BYTES;
    }

    void put(ByteBuffer target) {
        EntryEncoding.putUuid(target, identity);
        EntryEncoding.putText(target, clusterId);
        target.putLong(pid);
    }

    static FileOwner get(ByteBuffer source) {
        return new FileOwner(EntryEncoding.getUuid(source), EntryEncoding.getText(source), source.getLong());
    }

    /**
     * Refuses a file that this one owns where the settings name another owner.
     *
     * @throws StorageException if the cluster or the node is another one
     */
    void checkConfigured(FileStorageSettings settings, Path file) {
        if (!clusterId.equals(settings.clusterId())) {
            throw new StorageException(
                    "the file " + file + " belongs to the cluster '" + clusterId
                            + "', but this node is configured for '" + settings.clusterId()
                            + "'. If directories were swapped, give each node its own. If this is a copy, and another node has the original, move the copy aside."
                            + " If the setting changed by mistake, restore the former cluster id, but only if no other node of that cluster has pid "
                            + pid
                            + ": both could lead. Only for another application, or if the cluster of this node's peers has the configured id and a leader, use an empty directory");
        }
        if (pid != settings.pid()) {
            throw new StorageException(
                    "the file " + file + " belongs to the node with pid " + pid
                            + ", but this node is configured with pid " + settings.pid()
                            + ". If directories were swapped, give each node its own. If this is a copy, and another node has the original, move the copy aside,"
                            + " and start this node with omnipaxos.peers and omnipaxos.bootstrap=never. If the setting changed by mistake, restore the former pid,"
                            + " or the peer-url-pattern that it came from, but only if no other node then has pid "
                            + pid
                            + ": both could lead. Only if this node has peers, and their cluster has a leader or no data yet, use an empty directory");
        }
    }

    /**
     * Refuses a file of another storage than the one beside which it lies.
     *
     * @throws StorageException if it is of another one
     */
    static void checkIdentity(UUID identity, UUID expected, Path file) {
        if (!identity.equals(expected)) {
            throw new StorageException("the file " + file + " belongs to another storage than the segments before it: "
                    + identity + " instead of " + expected + "; files of two directories were mixed. "
                    + Damage.remedy(file.resolveSibling("")));
        }
    }
}
