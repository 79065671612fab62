package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.runtime.NodeContext;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.protocol.directory.MembershipReport;
import io.omnipaxos.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the facts for a {@link MembershipAgreement}. Used on the loop, unless a method says otherwise. */
final class ConfiguredMembership {

    /** No cluster reaches an id that is further ahead, and skipping to it could exhaust the ids. */
    private static final long MAX_SKIPPED_IDS = 1L << 40;

    private final long pid;
    private final ReplicaView view;
    private final Transport transport;
    private final NodeOptions.@Nullable Peers peers;
    private final ClusterConfiguration configured;
    private final Set<Long> reached = ConcurrentHashMap.newKeySet();

    /** An initial configuration stores no URLs, and edited properties lack those of the members that leave. */
    private final NavigableMap<Long, String> addresses = new TreeMap<>();

    private @Nullable MembershipReport own;
    private @Nullable ClusterConfiguration agreed;

    /** The last configuration in which this node followed or led. That of an empty storage may never have been in force. */
    private @Nullable ClusterConfiguration confirmed;

    private List<Object> evaluated = List.of();
    private long currentId;
    private long unchangedSince;
    private long highestId;
    private volatile @Nullable String advice;

    ConfiguredMembership(NodeContext node, ReplicaView view, Transport transport) {
        this.pid = node.settings().pid();
        this.view = view;
        this.transport = transport;
        this.peers = node.environment().options().peers();
        ClusterConfiguration written = node.settings().configuration();
        this.configured = peers == null ? written : written.withAddresses(peers.urls());
        reached.add(pid);
    }

    boolean isEnabled() {
        return peers != null && peers.reconfigure();
    }

    /** A node has responded to a request of this one. Thread-safe. */
    void reached(long peer) {
        reached.add(peer);
    }

    /** @param reports the recent reports of other nodes */
    void tick(Map<Long, MembershipReport> reports) {
        ClusterConfiguration current = view.configuration();
        follow(current);
        List<Object> facts = List.of(current, reports, reached.size(), unchangedSince);
        if (!facts.equals(evaluated)) {
            evaluated = facts;
            evaluate(current, new TreeMap<>(reports));
        }
    }

    private void evaluate(ClusterConfiguration current, Map<Long, MembershipReport> reports) {
        reports.values().forEach(this::learn);
        addresses.putAll(current.addresses());
        addresses.putAll(configured.addresses());
        addresses.keySet().retainAll(current.nodes());
        MembershipAgreement agreement = new MembershipAgreement(current, unchangedSince, reports);
        if (peers != null) {
            List<Long> unreached = configured.nodes().stream()
                    .filter(node -> !reached.contains(node))
                    .toList();
            MembershipReport report = new MembershipReport(
                    configured, isEnabled(), unreached, current.withAddresses(addresses), unchangedSince);
            if (isEnabled() && !report.equals(own)) {
                transport.members(report.current());
                transport.contact(
                        agreement.isPending(configured) ? configured.nodes() : current.outnumberingNodesOf(configured));
            }
            own = report;
            learn(report);
            reports.put(pid, report);
            advice = agreement.advice(pid, report);
        }
        agreed = agreement.agreed();
    }

    private void follow(ClusterConfiguration current) {
        if (current.id() != currentId) {
            currentId = current.id();
            if (confirmed == null || !isReadmission(confirmed, current)) {
                unchangedSince = currentId;
            }
        }
        if (view.leaderDecidedIndex().isPresent()) {
            confirmed = current;
        }
    }

    private static boolean isReadmission(ClusterConfiguration before, ClusterConfiguration after) {
        return after.id() == before.id() + 1
                && after.hasSameVoters(before)
                && after.addresses().equals(before.addresses())
                && !after.storages().equals(before.storages());
    }

    private void learn(MembershipReport report) {
        report.current().addresses().forEach(addresses::putIfAbsent);
        if (report.current().id() >= unchangedSince) {
            unchangedSince = Math.min(unchangedSince, report.unchangedSince());
        }
        if (report.enabled() && report.configured().id() - currentId < MAX_SKIPPED_IDS) {
            highestId = Math.max(highestId, report.configured().id());
        }
    }

    /** Returns the nodes with which this one exchanges reports frequently, because its properties are not in force. */
    List<Long> watched() {
        return !isEnabled() || advice == null
                ? List.of()
                : Stream.concat(view.configuration().peersOf(pid).stream(), configured.peersOf(pid).stream())
                        .toList();
    }

    @Nullable
    MembershipReport report() {
        return own;
    }

    @Nullable
    ClusterConfiguration agreed() {
        return agreed;
    }

    long highestId() {
        return highestId;
    }

    /** Returns why the properties are not in force, or null. Thread-safe. */
    @Nullable
    String advice() {
        return view.leader() == null ? null : advice;
    }
}
