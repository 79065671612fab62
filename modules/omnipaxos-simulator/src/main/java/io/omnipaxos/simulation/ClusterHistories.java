package io.omnipaxos.simulation;

import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.internal.protocol.identity.StoredIdentity;
import io.omnipaxos.storage.Storage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each storage to the history of its cluster, and checks the rules between clusters. Without operator actions, all
 * storages share one history, so a second cluster is a violation.
 */
final class ClusterHistories {

    /** The key of the cluster that an earlier release created. A run has at most one. */
    private static final long UNIDENTIFIED = 0;

    /**
     * The checks of one cluster.
     *
     * @param tokenFloor every token must be higher
     * @param initialState accepts the state that a restored or recovered cluster starts with
     */
    record Cluster(Invariants invariants, AcceptedLogs logs, long tokenFloor, Predicate<Registers> initialState) {}

    private final Invariants root;
    private final List<Cluster> clusters = new ArrayList<>();
    private final Map<Long, Cluster> byId = new HashMap<>();
    private final Map<UUID, Cluster> byStorage = new HashMap<>();
    private final Map<UUID, Long> decidedIndexes = new HashMap<>();
    private final Set<Long> backupDigests = new HashSet<>();
    private final Votes votes;
    private boolean separate;
    private long highestToken;

    ClusterHistories(Invariants root) {
        this.root = root;
        this.votes = new Votes(root);
        clusters.add(new Cluster(root, new AcceptedLogs(root), 0, state -> true));
    }

    /** Gives each cluster its own history. Must be called before the first node starts. */
    void separate() {
        separate = true;
    }

    List<Invariants> all() {
        return clusters.stream().map(Cluster::invariants).toList();
    }

    /** Returns the cluster whose log an opened or changed storage holds, or null if it holds none yet. */
    @Nullable
    Cluster observe(long pid, Storage storage) {
        if (!separate) {
            return clusters.getFirst();
        }
        DurableState state = storage.state();
        ClusterIdentity identity = StoredIdentity.of(state.membership()).identity();
        if (identity == null && state.decidedIndex() == 0) {
            // A power failure may have undone an observed write.
            byStorage.remove(storage.identity());
            votes.forget(storage.identity());
            return null;
        }
        Cluster cluster = byId.get(identity == null ? UNIDENTIFIED : identity.id());
        if (cluster == null) {
            cluster = create(identity, storage.identity());
            byId.put(identity == null ? UNIDENTIFIED : identity.id(), cluster);
        }
        if (state.decidedIndex() < cluster.invariants().baseIndex()
                || (state.decidedIndex() == 0 && !isVoter(pid, storage))) {
            return null;
        }
        Cluster former = byStorage.put(storage.identity(), cluster);
        if (former != null && !former.equals(cluster) && (identity == null || !identity.isRecovered())) {
            root.broken("node " + pid + " takes its data into the unrelated cluster " + identity);
        }
        decidedIndexes.put(storage.identity(), state.decidedIndex());
        votes.observe(pid, storage);
        return cluster;
    }

    /** A storage without a vote may still hold the undecided first entry of an abandoned bootstrap. */
    private static boolean isVoter(long pid, Storage storage) {
        Membership membership = storage.state().membership();
        return membership != null
                && membership.eligible()
                && !membership.identities().containsKey(pid);
    }

    private Cluster create(@Nullable ClusterIdentity identity, UUID founder) {
        Cluster former = byStorage.get(founder);
        if (identity == null || identity.baseIndex() == 0) {
            return former != null && former.equals(byId.get(UNIDENTIFIED)) ? former : add(0, 0, state -> true);
        }
        if (!identity.isRecovered()) {
            return add(identity.baseIndex(), highestToken, state -> backupDigests.contains(state.fingerprint()));
        }
        long kept = former == null ? 0 : former.invariants().lastCommandUpTo(decidedIndexes.getOrDefault(founder, 0L));
        return add(identity.baseIndex(), highestToken, state -> state.index() >= kept);
    }

    private Cluster add(long baseIndex, long tokenFloor, Predicate<Registers> initialState) {
        Invariants invariants = new Invariants(root, baseIndex);
        Cluster cluster = new Cluster(invariants, new AcceptedLogs(invariants), tokenFloor, initialState);
        clusters.add(cluster);
        return cluster;
    }

    void backedUp(long digest) {
        backupDigests.add(digest);
    }

    /** Checks a node that holds a lease. */
    void leads(long pid, @Nullable Cluster cluster, Lease lease, Registers state) {
        highestToken = Math.max(highestToken, lease.fencingToken());
        if (cluster == null) {
            root.broken("node " + pid + " leads before it has the state of its cluster");
        } else if (lease.fencingToken() <= cluster.tokenFloor()) {
            root.broken(
                    "node " + pid + " has " + lease + ", but a former cluster issued token " + cluster.tokenFloor());
        } else if (state.index() < cluster.invariants().baseIndex()) {
            cluster.invariants().startsWith(pid, state);
            if (!cluster.initialState().test(state)) {
                root.broken("node " + pid + " leads without the state of the backup or the survivor");
            }
        }
    }
}
