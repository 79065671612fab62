package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.protocol.directory.MembershipReport;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the nodes' properties change the membership, and explains why not. See {@code docs/internals/membership.md}.
 *
 * @param unchangedSince only readmissions have followed the configuration with this id
 * @param reports the recent reports by pid, including this node's
 */
record MembershipAgreement(ClusterConfiguration current, long unchangedSince, Map<Long, MembershipReport> reports) {

    /** Returns whether properties were written for the current members, and have not been applied. */
    boolean isPending(ClusterConfiguration configured) {
        return configured.id() == current.id() + 1
                || (configured.id() > unchangedSince
                        && configured.id() <= current.id()
                        && !configured.hasSameVoters(current));
    }

    /** Returns the next configuration, or null. It has the URLs that its first node has verified. */
    @Nullable
    ClusterConfiguration agreed() {
        for (MembershipReport report : reports.values()) {
            ClusterConfiguration next = report.configured();
            if (report.equals(reports.get(next.nodes().getFirst())) && isPending(next) && obstacle(next) == null) {
                return new ClusterConfiguration(current.id() + 1, next.nodes(), next.quorums(), next.addresses());
            }
        }
        return null;
    }

    private @Nullable String obstacle(ClusterConfiguration next) {
        for (long pid : next.nodes()) {
            MembershipReport report = reports.get(pid);
            if (report == null) {
                return "node " + pid + ", which is not running with these properties or cannot be reached";
            } else if (!report.asksFor(next)) {
                return "node " + pid + ", which has " + describe(report.configured())
                        + (report.enabled() ? "" : " without omnipaxos.reconfigure-from-peers");
            }
        }
        for (Map.Entry<Long, MembershipReport> report : reports.entrySet()) {
            List<Long> unreached = report.getValue().unreached();
            if (next.contains(report.getKey()) && !unreached.isEmpty()) {
                return "node " + report.getKey() + " to reach nodes " + unreached
                        + " at the URLs in its omnipaxos.peers";
            }
        }
        long agreeing = current.nodes().stream()
                .map(reports::get)
                .filter(report -> report != null && report.asksFor(next))
                .count();
        return 2 * agreeing > current.nodes().size()
                ? null
                : "a majority of the current members. If it is intended, give the same properties to the nodes that leave";
    }

    /** Returns what an operator should know about a node's properties, or null. */
    @Nullable
    String advice(long pid, MembershipReport own) {
        ClusterConfiguration configured = own.configured();
        String step;
        if (!own.enabled()) {
            if (!wasEdited(configured)) {
                return null;
            }
            step = "Editing omnipaxos.peers alone changes nothing. Use the endpoint's action 'reconfigure', or set"
                    + " omnipaxos.reconfigure-from-peers=true and " + nextId();
        } else if (isPending(configured)) {
            String obstacle = obstacle(configured);
            step = "The membership change waits for "
                    + (obstacle == null ? "the nodes to catch up, and for the leader's running work" : obstacle);
        } else if (configured.id() > current.id() || !configured.hasSameVoters(current)) {
            step = "They are ignored, because their id is too " + (configured.id() > current.id() ? "high" : "low")
                    + ". Correct them if they are outdated or wrong. To apply them, set " + nextId();
        } else {
            return null;
        }
        return "The cluster has " + describe(current) + ", but the properties of node " + pid + " have "
                + describe(configured) + (configured.contains(pid) ? ". " : ", which omits the node itself. ") + step;
    }

    private String nextId() {
        return "omnipaxos.configuration-id=" + (current.id() + 1) + " on all nodes";
    }

    /** Properties that a membership change has left behind are no mistake. Such a change stores the members' URLs. */
    private boolean wasEdited(ClusterConfiguration configured) {
        boolean growsByItself = current.initial() && current.nodes().size() == 1;
        boolean neverChanged = current.initial()
                || (current.addresses().isEmpty() && !configured.addresses().isEmpty());
        return !configured.hasSameVoters(current)
                && !growsByItself
                && (neverChanged || configured.id() >= unchangedSince);
    }

    private static String describe(ClusterConfiguration configuration) {
        return "configuration " + configuration.id() + " (nodes " + configuration.nodes() + ", read quorum "
                + configuration.quorums().read() + ", write quorum "
                + configuration.quorums().write() + ")";
    }
}
