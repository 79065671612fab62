package io.omnipaxos.replica;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.internal.protocol.identity.Clearance;
import io.omnipaxos.internal.protocol.identity.Clearance.Level;
import io.omnipaxos.internal.protocol.identity.StoredIdentity;
import io.omnipaxos.message.LearningMessage.Handshake;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which peers share this node's cluster, and derives the node's {@link Clearance}. A difference does not expire when
 * the peer becomes unreachable, because a partition would then bring the split brain back. It ends when the peer sends a
 * compatible message or this node restarts.
 */
final class PeerClusters {

    /** Bounds the memory used for nodes that are neither members nor configured. */
    private static final int MAX_TRACKED = 256;

    private final long pid;
    private final ClusterConfiguration configured;
    private final BootstrapRules rules;
    private final boolean joinsOnly;

    /** The origin of the last accepted message, by pid. */
    private final Map<Long, Long> compatible = new TreeMap<>();

    private final Map<Long, Handshake> different = new TreeMap<>();

    PeerClusters(ReplicaSettings settings, BootstrapRules rules, boolean fromPeers) {
        this.joinsOnly = fromPeers
                && (settings.configuration().id() > 1
                        || !settings.configuration().contains(settings.pid()));
        this.pid = settings.pid();
        this.configured = settings.configuration();
        this.rules = rules;
    }

    /** Records an accepted message, and returns whether that changed anything. */
    boolean agrees(long peer, long origin) {
        Long known = compatible.get(peer);
        if ((known != null && known == origin) || !hasRoomFor(peer)) {
            return false;
        }
        compatible.put(peer, origin);
        different.remove(peer);
        return true;
    }

    void differs(long peer, Handshake handshake) {
        if (hasRoomFor(peer)) {
            compatible.remove(peer);
            different.put(peer, handshake);
        }
    }

    private boolean hasRoomFor(long peer) {
        return hasResponded(peer) || configured.contains(peer) || compatible.size() + different.size() < MAX_TRACKED;
    }

    /** Forgets the differences to a cluster that this node has just joined. */
    void joined(ClusterIdentity identity) {
        different.values().removeIf(other -> identity.equals(other.identity()));
    }

    private boolean hasResponded(long peer) {
        return compatible.containsKey(peer) || different.containsKey(peer);
    }

    boolean predatesIdentities(long peer) {
        return compatible.containsKey(peer) && originOf(peer) == Origins.UNKNOWN;
    }

    boolean isDifferent(long peer) {
        return different.containsKey(peer);
    }

    /** Returns the origin of the peer's last accepted message, {@link Origins#UNKNOWN} if there is none. */
    long originOf(long peer) {
        return compatible.getOrDefault(peer, Origins.UNKNOWN);
    }

    /** Returns the clearance of a node that does not belong to a cluster yet. */
    Clearance beforeBootstrap(ClusterConfiguration initial, boolean discovering) {
        String conflict = describe(
                "has the initial " + describe(initial),
                select((peer, other) -> other.isEstablished() || !initial.matches(other.configuration())));
        Map<Long, Handshake> existing = select((peer, other) -> other.isEstablished()
                && (initial.contains(peer) || other.configuration().contains(pid)));
        if (!existing.isEmpty() && existing.values().stream().allMatch(Handshake::withdrawn)) {
            return new Clearance(
                    Level.NONE,
                    "Nodes " + existing.keySet()
                            + " belong to an existing cluster, but cannot admit this node. Start a voting member of that cluster, or follow the advice in the logs of these nodes. If they were removed, restart this node",
                    conflict);
        }
        if (joinsOnly
                && existing.values().stream()
                        .anyMatch(other -> other.configuration().id() < initial.id())) {
            return new Clearance(
                    Level.NONE,
                    "This node's storage was created without omnipaxos.reconfigure-from-peers and cannot join. It has no data: stop the node, move the storage aside, and start it again",
                    conflict);
        }
        if (!existing.isEmpty() || isOutnumbered(initial)) {
            return new Clearance(
                    Level.NONE,
                    conflict
                            + " This node does not vote. Configure the same omnipaxos.peers and omnipaxos.flexible-quorum on all nodes, as in the existing cluster if there is one, and restart the nodes that you change; if they are the same, follow the error in the other node's log",
                    conflict);
        }
        if (rules.backup() != 0) {
            return beforeRestore(initial, conflict);
        }
        Set<Long> restoring = select((peer, other) -> initial.contains(peer) && other.backup() != 0)
                .keySet();
        if (!restoring.isEmpty()) {
            return new Clearance(
                    Level.NONE,
                    "Waiting for nodes " + restoring + " to restore a backup, which requires all of the nodes "
                            + initial.nodes() + " to be running",
                    conflict);
        }
        if (joinsOnly) {
            return new Clearance(
                    Level.NONE,
                    "The storage is empty, so this node waits for a member of the existing cluster. With omnipaxos.reconfigure-from-peers, a new cluster needs omnipaxos.configuration-id=1 and each node's own entry in omnipaxos.peers",
                    conflict);
        }
        if (!rules.allowed()
                && !compatible.containsValue(Origins.UNKNOWN)
                && !compatible.containsValue(Origins.UNIDENTIFIED)) {
            return new Clearance(
                    Level.NONE,
                    "The storage is empty, and omnipaxos.bootstrap=never or omnipaxos.recovery.survivor forbids creating a cluster. Mount this node's volume or start a node that has data. If all data is lost, set omnipaxos.recovery.restore-from; for a first start, remove the setting",
                    conflict);
        }
        return discover(
                initial.peersOf(pid),
                discovering,
                rules.needsAllMembers()
                        ? ". This node's storage is empty, and a new cluster is created only when all members have responded. Start them,"
                                + " or mount this node's volume if it has run before"
                        : "",
                conflict);
    }

    /** Two groups with different initial configurations cannot both be a majority of all the nodes that they name. */
    private boolean isOutnumbered(ClusterConfiguration initial) {
        Map<Long, Handshake> others =
                select((peer, other) -> initial.contains(peer) && !initial.matches(other.configuration()));
        Set<Long> all = new TreeSet<>(initial.nodes());
        others.values().forEach(other -> all.addAll(other.configuration().nodes()));
        long agreeing =
                1 + initial.nodes().stream().filter(compatible::containsKey).count();
        return !others.isEmpty() && 2 * agreeing <= all.size();
    }

    /** A restore requires that every node is known to be empty, so a setting left in place never replaces surviving data. */
    private Clearance beforeRestore(ClusterConfiguration initial, @Nullable String conflict) {
        long sameBackup = Origins.beforeBootstrap(initial, rules.backup());
        List<Long> missing = initial.peersOf(pid).stream()
                .filter(peer -> originOf(peer) != sameBackup && !isEmptyWithoutBackup(peer, initial))
                .toList();
        if (!missing.isEmpty()) {
            return new Clearance(
                    Level.NONE,
                    "Waiting for nodes " + missing
                            + " before restoring the backup. Start them with the same peers, and either the same backup file or none."
                            + " If they have data, this node joins their cluster instead. Empty the storage of every node only if the backup is to replace its data",
                    conflict);
        }
        boolean first = initial.nodes().stream().noneMatch(peer -> peer < pid && originOf(peer) == sameBackup);
        return new Clearance(first ? Level.RESTORE : Level.NONE, "The backup is being restored", conflict);
    }

    private boolean isEmptyWithoutBackup(long peer, ClusterConfiguration initial) {
        Handshake other = different.get(peer);
        return other != null && other.backup() == 0 && initial.matches(other.configuration());
    }

    /** Returns the clearance of a node that belongs to a cluster. */
    Clearance inCluster(StoredIdentity own, ClusterConfiguration current, long decidedIndex, boolean discovering) {
        ClusterIdentity identity = own.identity();
        if (own.supersededBy() != 0) {
            String reason = "This node's storage belongs to " + describe(identity)
                    + ", which was replaced by the restored or recovered cluster "
                    + ClusterIdentity.of(own.supersededBy())
                    + ". It no longer votes or leads. Stop the node, move its storage aside, and start it empty to join the new cluster";
            return new Clearance(Level.NONE, reason, reason);
        }
        String sides =
                describe("belongs to " + describe(identity, current), select((peer, other) -> other.isEstablished()));
        String conflict = sides == null
                ? null
                : sides + explainMismatch(identity)
                        + " Choose the one to keep, then stop all nodes of the others, move their storage aside, and start them empty with the same omnipaxos.peers and omnipaxos.bootstrap=never";
        if (decidedIndex < own.baseIndex()) {
            return new Clearance(
                    Level.NONE,
                    "Waiting for the restored state of " + describe(identity)
                            + ". If no node has it any more, move the storage of all nodes aside and set omnipaxos.recovery.restore-from",
                    conflict);
        }
        if (isMinority(identity, current)) {
            return new Clearance(
                    Level.WITHDRAWN,
                    "This node does not lead, to prevent a split brain: its cluster has no majority of the configured nodes. "
                            + conflict,
                    conflict);
        }
        return discover(current.outnumberingNodesOf(configured), discovering, "", conflict);
    }

    private String explainMismatch(@Nullable ClusterIdentity identity) {
        boolean recovered = identity != null
                && different.values().stream()
                        .filter(Handshake::isEstablished)
                        .allMatch(other -> identity.isRecoveredFrom(other.identity()));
        return recovered
                ? " This cluster was recovered from the other and supersedes it. Replacement nodes join it automatically, so act only if cluster.conflict remains at the endpoint."
                : " These clusters were created separately and exchange no data. The one with a leader may be new and empty, so compare log.decidedIndex at the endpoints.";
    }

    /** A node that is neither configured nor a member counts only if its cluster has a leader and includes this node. */
    private boolean isMinority(@Nullable ClusterIdentity identity, ClusterConfiguration current) {
        Map<Long, Handshake> rivals = select((peer, other) -> other.isEstablished()
                && (identity == null || !identity.isRecoveredFrom(other.identity()))
                && (configured.contains(peer) || current.contains(peer) || claimsThisNode(other)));
        if (rivals.isEmpty()) {
            return false;
        }
        Set<Long> all = new TreeSet<>(configured.nodes());
        all.addAll(current.nodes());
        rivals.values().stream()
                .filter(this::claimsThisNode)
                .forEach(other -> all.addAll(other.configuration().nodes()));
        long remaining = current.nodes().stream()
                .filter(node -> !rivals.containsKey(node))
                .count();
        return 2 * remaining <= all.size();
    }

    private boolean claimsThisNode(Handshake other) {
        return other.hasLeader() && other.configuration().contains(pid);
    }

    private Clearance discover(List<Long> peers, boolean discovering, String advice, @Nullable String conflict) {
        List<Long> silent = discovering
                ? peers.stream()
                        .filter(peer -> peer != pid && !hasResponded(peer))
                        .toList()
                : List.of();
        return silent.isEmpty()
                ? new Clearance(Level.FULL, null, conflict)
                : new Clearance(
                        Level.DISCOVERING,
                        "Checking whether nodes " + silent + " belong to an existing cluster" + advice,
                        conflict);
    }

    private Map<Long, Handshake> select(BiPredicate<Long, Handshake> condition) {
        Map<Long, Handshake> selected = new TreeMap<>(different);
        selected.entrySet().removeIf(entry -> !condition.test(entry.getKey(), entry.getValue()));
        return selected;
    }

    private @Nullable String describe(String own, Map<Long, Handshake> others) {
        if (others.isEmpty()) {
            return null;
        }
        StringJoiner text = new StringJoiner("; ", "Cluster mismatch: ", ".").add("this node (" + pid + ") " + own);
        others.forEach((peer, other) -> text.add("node " + peer
                + (other.isEstablished()
                        ? " belongs to " + describe(other.identity(), other.configuration())
                        : " has the initial " + describe(other.configuration()))));
        return text.toString();
    }

    private static String describe(@Nullable ClusterIdentity identity, ClusterConfiguration configuration) {
        return describe(identity) + " with " + describe(configuration);
    }

    private static String describe(@Nullable ClusterIdentity identity) {
        return identity == null ? "a cluster of an earlier release" : "cluster " + identity;
    }

    private static String describe(ClusterConfiguration configuration) {
        return "configuration " + configuration.id() + " (nodes " + configuration.nodes() + ", read quorum "
                + configuration.quorums().read() + ", write quorum "
                + configuration.quorums().write() + ")";
    }
}
