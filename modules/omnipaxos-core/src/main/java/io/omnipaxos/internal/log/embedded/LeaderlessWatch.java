package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.support.prose.PeerErrors;
import io.omnipaxos.transport.PeerConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Finds out why there has been no leader for long, in words for the log; each reason once. The loop's. */
final class LeaderlessWatch {

    /** Whether this node stands for election. */
    enum Candidacy {
        NOT_YET,
        STANDS,
        /** It may not vote or lead, as while it waits for a member or to restore a backup. */
        RESTRICTED,
        ENDED
    }

    /** For this long, the other nodes may still be starting. */
    private static final Duration START = Duration.ofMinutes(1);

    private final long pid;
    private final Duration patience;
    private final LongPredicate lacksVote;
    private String present = "";
    private Duration presentSince = Duration.ZERO;
    private @Nullable String told;
    private boolean starting = true;
    private volatile boolean hadSlowWrite;

    /**
     * @param patience for how long there may be none for the same reason before anything is said
     * @param lacksVote whether a running node, which may be this one, takes no part in elections
     */
    LeaderlessWatch(long pid, Duration patience, LongPredicate lacksVote) {
        this.lacksVote = lacksVote;
        this.pid = pid;
        this.patience = patience;
    }

    /** Notes a write that took too long for a candidate. It applies until there is a leader, so that the reason is stable. Any thread. */
    void writeWasSlow() {
        hadSlowWrite = true;
    }

    /**
     * Looks again.
     *
     * @param leaderless for how long there has been no leader, null if there is one
     * @param candidacy once it has ended, so does the node, and nobody needs to know why it hears of no leader
     * @return what to log, null if that is nothing or was told already
     */
    @Nullable
    String news(
            @Nullable Duration leaderless,
            Candidacy candidacy,
            ClusterConfiguration configuration,
            Supplier<Map<Long, PeerConnection>> connections) {
        if (starting && (leaderless == null || leaderless.compareTo(START) >= 0)) {
            starting = false;
            told = null;
        }
        if (leaderless == null || candidacy == Candidacy.ENDED) {
            present = "";
            told = null;
            hadSlowWrite = false;
            return null;
        }
        String reason = reason(candidacy, configuration, connections.get());
        if (!reason.equals(present)) {
            present = reason;
            presentSince = leaderless;
        }
        if (reason.equals(told) || leaderless.minus(presentSince).compareTo(patience) < 0) {
            return null;
        }
        told = reason;
        return "node " + pid + " has known no leader for " + leaderless.toMillis() + " ms: " + reason
                + advice(connections.get());
    }

    /** Returns the level of the news. Waiting for the first leader is normal for a while, and what lasts longer is then told again. */
    Level level() {
        return starting ? Level.INFO : Level.WARN;
    }

    /** Not part of the reason, because the errors of a busy peer alternate. */
    private static String advice(Map<Long, PeerConnection> connections) {
        boolean timesOut = connections.values().stream().anyMatch(peer -> PeerErrors.mayBeBusy(peer.error()));
        return timesOut
                ? ". If the peers use the application's port, its request threads may all be busy: set omnipaxos.transport.port"
                : "";
    }

    private String reason(
            Candidacy candidacy, ClusterConfiguration configuration, Map<Long, PeerConnection> connections) {
        List<Long> missing = configuration.peersOf(pid).stream()
                .filter(peer ->
                        !connections.getOrDefault(peer, PeerConnection.UNTRIED).reachable())
                .toList();
        int members = configuration.nodes().size();
        int needed = configuration.quorums().read();
        if (members - missing.size() < needed) {
            return needed + " of " + members + " nodes are needed to elect one, and this node does not reach "
                    + missing;
        }
        if (candidacy == Candidacy.RESTRICTED) {
            return "this node may not vote or lead yet; the advice in its log and at the endpoint says what it waits for";
        }
        if (hadSlowWrite && candidacy == Candidacy.STANDS) {
            return "a write to its storage took longer than the election timeout, so check the disks of all nodes";
        }
        List<Long> withoutVote = configuration.nodes().stream()
                .filter(node -> !missing.contains(node) && lacksVote.test(node))
                .toList();
        if (candidacy == Candidacy.STANDS
                && (withoutVote.contains(pid) || members - missing.size() - withoutVote.size() < needed)) {
            return needed + " of " + members + " votes are needed to elect one, but there is none from " + withoutVote
                    + ". A new or emptied storage votes only after enough members have confirmed it. "
                    + (missing.isEmpty()
                            ? "Follow the advice in the logs of all nodes"
                            : "Start " + missing + " again with the same storage")
                    + ". If you deleted data to start over, stop all nodes first, and then delete it again";
        }
        return candidacy == Candidacy.NOT_YET
                ? "this node is not a candidate: its application has not started yet, or"
                        + " omnipaxos.participate is false"
                : "the cause is unknown, so check peers[].error at the endpoint, the logs and disks of the other nodes, and whether"
                        + " omnipaxos.participate is false on all that are up to date";
    }
}
