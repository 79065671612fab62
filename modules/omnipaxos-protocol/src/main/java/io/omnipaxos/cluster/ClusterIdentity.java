package io.omnipaxos.cluster;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one history of the log. Every bootstrap, restore and quorum recovery creates a new identity, and nodes with
 * different identities never exchange votes or entries. Membership changes keep the identity.
 *
 * @param id random and positive
 * @param baseIndex the index of the snapshot that a restored or recovered cluster starts with, otherwise 0
 * @param predecessor the id of the cluster that was recovered or backed up; 0 if there is none or it had no identity
 * @param predecessorIndex the last index taken over from that cluster; 0 unless this cluster was recovered
 */
public record ClusterIdentity(long id, long baseIndex, long predecessor, long predecessorIndex) {

    public ClusterIdentity {
        if (id < 1 || baseIndex < 0 || predecessor < 0 || predecessorIndex < 0) {
            throw new IllegalArgumentException("Invalid cluster identity " + id + " at index " + baseIndex
                    + " after cluster " + predecessor + " at index " + predecessorIndex);
        }
    }

    /** Returns the identity of a cluster that starts with an empty log. */
    public static ClusterIdentity of(long id) {
        return new ClusterIdentity(id, 0, 0, 0);
    }

    /** Derives a positive id from the random identity of a storage, so that the protocol needs no random numbers. */
    public static long deriveId(UUID storage, long salt) {
        return hash(storage + "/" + salt);
    }

    /** Returns a positive hash that is the same on every node and in every release. */
    public static long hash(String text) {
        UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return (digest.getMostSignificantBits() ^ digest.getLeastSignificantBits()) >>> 1 | 1;
    }

    /** Returns whether the given storage created this cluster. */
    public boolean isCreatedBy(UUID storage) {
        return id == deriveId(storage, baseIndex);
    }

    /** Returns whether this cluster was created by a quorum recovery. */
    public boolean isRecovered() {
        return predecessorIndex > 0;
    }

    /** Returns whether this cluster was recovered from the given one, which is null if it has no identity. */
    public boolean isRecoveredFrom(@Nullable ClusterIdentity other) {
        return isRecovered() && succeeds(other);
    }

    /** Returns whether this cluster was restored or recovered from the given one, which is null if it has no identity. */
    public boolean succeeds(@Nullable ClusterIdentity other) {
        return baseIndex > 0 && predecessor == (other == null ? 0 : other.id);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(id);
    }
}
