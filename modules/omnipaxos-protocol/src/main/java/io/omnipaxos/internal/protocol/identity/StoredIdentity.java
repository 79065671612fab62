package io.omnipaxos.internal.protocol.identity;

import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.Membership;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a storage belongs to. It is kept in {@link Membership#identities()} under keys that are not valid pids,
 * so the storage formats are unchanged: earlier releases and custom storages preserve it without interpreting it.
 *
 * @param identity null before the bootstrap, and in a cluster of an earlier release that has not acquired one yet
 * @param supersededBy the id of the restored or recovered cluster that replaced this one, 0 if none
 */
public record StoredIdentity(@Nullable ClusterIdentity identity, long supersededBy) {

    private static final long IDENTITY = Long.MAX_VALUE;
    private static final long PREDECESSOR = Long.MAX_VALUE - 1;
    private static final long SUCCESSOR = Long.MAX_VALUE - 2;
    private static final long FIRST_RESERVED_KEY = SUCCESSOR;
    private static final UUID ABSENT = new UUID(0, 0);

    /** Reads the identity from a stored membership. */
    public static StoredIdentity of(@Nullable Membership stored) {
        if (stored == null) {
            return new StoredIdentity(null, 0);
        }
        UUID own = stored.identities().get(IDENTITY);
        UUID predecessor = stored.identities().getOrDefault(PREDECESSOR, ABSENT);
        ClusterIdentity identity = own == null
                ? null
                : new ClusterIdentity(
                        own.getMostSignificantBits(),
                        own.getLeastSignificantBits(),
                        predecessor.getMostSignificantBits(),
                        predecessor.getLeastSignificantBits());
        return new StoredIdentity(
                identity, stored.identities().getOrDefault(SUCCESSOR, ABSENT).getMostSignificantBits());
    }

    /** Returns a stored membership without the reserved keys. */
    public static Membership removeFrom(Membership stored) {
        return new Membership(
                stored.configuration(), stored.eligible(), stored.identities().headMap(FIRST_RESERVED_KEY));
    }

    /** Returns the membership in the form in which it is stored. */
    public Membership addTo(Membership membership) {
        Membership stored = membership;
        if (identity != null) {
            stored = stored.knowing(IDENTITY, new UUID(identity.id(), identity.baseIndex()));
            if (identity.baseIndex() > 0) {
                stored = stored.knowing(PREDECESSOR, new UUID(identity.predecessor(), identity.predecessorIndex()));
            }
        }
        return supersededBy == 0 ? stored : stored.knowing(SUCCESSOR, new UUID(supersededBy, 0));
    }

    /** Returns the index that a node must have reached before it votes in this cluster. */
    public long baseIndex() {
        return identity == null ? 0 : identity.baseIndex();
    }
}
