package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Failover;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import io.omnipaxos.internal.node.runtime.NodeContext;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.NodeView;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.support.concurrent.LoopThread;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.node.Host;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the assignments that a replica reads into leases, callbacks and handovers. A leadership whose lease has run out is
 * suspended for as long as it is assigned to this replica's session. One that has ended here is released, and the next one has a
 * new token. Used on the loop's thread.
 */
final class DatabaseLeadership {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseLeadership.class);

    private final long pid;
    private final Host host;
    private final NodeView view;
    private final Admissions admissions;
    private final LoopThread loop;
    private final NodeRuntime runtime;
    private final ClusterLeadership leadership;
    private final BiConsumer<Long, Long> release;

    private ClusterView cluster = ClusterView.NONE;
    private @Nullable Ballot leading;
    private long endedToken;
    private @Nullable Long leaderSeenNanos;
    private long leaderLostNanos;

    /** @param release takes a token and the session of the successor, or 0 */
    DatabaseLeadership(NodeRuntime runtime, LoopThread loop, BiConsumer<Long, Long> release) {
        NodeContext node = runtime.node();
        this.pid = node.settings().pid();
        this.host = node.host();
        this.view = node.view();
        this.admissions = node.leadership().admissions();
        this.loop = loop;
        this.runtime = runtime;
        this.release = release;
        this.leadership = node.leadership();
    }

    boolean isLeading() {
        return leading != null;
    }

    /**
     * @param connected whether the view is less than a lease old
     * @param appliedIndex an index at which the log ended, and up to which it is applied
     */
    void update(ClusterView latest, boolean connected, long appliedIndex, boolean stands) {
        cluster = connected ? latest : ClusterView.NONE;
        Lease lease = latest.lease();
        boolean valid = lease != null && lease.holdsAt(host.now());
        Ballot current = leading;
        if (current != null) {
            if (lease == null || !lease.ballot().equals(current)) {
                end(current, 0, "its session in the database has ended");
            } else if (current.n() < latest.recoveredAt()) {
                end(current, 0, "the database lost committed entries");
            } else if (valid) {
                admissions.publish(lease);
                leadership.local().resume();
            } else {
                leadership.local().suspend("its session in the database was not renewed");
            }
        } else if (lease != null && lease.fencingToken() > endedToken) {
            if (!stands || lease.fencingToken() < latest.recoveredAt()) {
                giveUp(lease.fencingToken(), 0);
            } else if (valid && appliedIndex >= lease.fencingToken()) {
                leading = lease.ballot();
                admissions.publish(lease);
                leadership.elected(new Tenure(lease.ballot(), lease.fencingToken()));
            }
        }
        reportLeader(
                cluster.equals(ClusterView.NONE) || leadership.local().isSuspended()
                        ? "this replica cannot read the log in the database, or was paused"
                        : leaderSeenNanos == null
                                ? "the leader has handed over"
                                : "the leader has stopped renewing its session");
        if (cluster.others().stream().noneMatch(ClusterView.Other::candidate)) {
            // A replica that is shutting down has no successor to wait for.
            leadership.stopWaitingForSuccessor();
        }
    }

    private void end(Ballot ballot, long successorSession, String reason) {
        admissions.publish(null);
        leading = null;
        giveUp(ballot.n(), successorSession);
        leadership.local().revoked(new Tenure(ballot, ballot.n()), reason);
        reportLeader("this replica no longer leads: " + reason);
    }

    private void giveUp(long token, long successorSession) {
        endedToken = token;
        release.accept(token, successorSession);
    }

    private void reportLeader(String whyNone) {
        Ballot assigned = cluster.leader();
        Ballot own = leadership.local().isSuspended() ? null : leading;
        Ballot leader = leading != null || assigned == null || assigned.pid() == pid ? own : assigned;
        Leader known = view.leader();
        long now = host.nanos();
        if (!Objects.equals(leader, known == null ? null : known.ballot())) {
            leaderLostNanos = known == null ? leaderLostNanos : now;
            Failover failover = leader == null || leaderSeenNanos == null
                    ? null
                    : new Failover(
                            Duration.ofNanos(leaderLostNanos - leaderSeenNanos),
                            Duration.ofNanos(now - leaderLostNanos),
                            Duration.ZERO);
            String reason = leader == null ? whyNone : "node " + leader.pid() + " leads with token " + leader.n();
            if (failover != null) {
                reason += " (" + failover + ")";
            }
            NodeDirectory directory = runtime.node().directory();
            LOG.info(
                    "Node {} sees {}: {}",
                    directory.label(pid),
                    leader == null ? "no leader" : "a new leader",
                    directory.withNames(reason));
            runtime.leaderChanged(leader, reason, failover);
        }
        if (leader != null) {
            // Only a leader that had missed renewals counts as failed.
            leaderSeenNanos = cluster.others().stream()
                    .filter(other -> other.participant().pid() == leader.pid() && !other.isResponsive(now))
                    .map(ClusterView.Other::renewedNanos)
                    .findAny()
                    .orElse(null);
        }
    }

    /** Among equals the newest session wins, because a rolling update stops the old replicas. */
    private Optional<ClusterView.Other> successor(long wanted) {
        long now = host.nanos();
        NodeDirectory directory = runtime.node().directory();
        Comparator<Participant> preference = Comparator.<Participant, Boolean>comparing(
                        other -> !directory.isLastChoice(other.pid()))
                .thenComparingInt(Participant::priority);
        return cluster.others().stream()
                .filter(other -> other.candidate() && other.isResponsive(now))
                .filter(other -> wanted == 0 || other.participant().pid() == wanted)
                .reduce((older, newer) ->
                        preference.compare(older.participant(), newer.participant()) > 0 ? older : newer);
    }

    void endLeadership(long wanted, boolean evenIfNobodyFollows) {
        Ballot current = leading;
        long successor =
                successor(wanted).map(other -> other.participant().pid()).orElse(0L);
        if (current == null || leadership.local().isHandingOver()) {
            leadership.local().handoverRefused("this replica does not lead");
        } else if (wanted == pid) {
            leadership.beginHandover(current, pid, "this replica continues with a higher token");
        } else if (successor == 0 && !evenIfNobodyFollows) {
            leadership
                    .local()
                    .handoverRefused(
                            wanted == 0 ? "no other replica is a candidate" : "node " + wanted + " is not a candidate");
        } else {
            leadership.beginHandover(
                    current,
                    successor,
                    evenIfNobodyFollows ? "this replica is shutting down" : "a handover was requested");
        }
    }

    /** Thread-safe. */
    void release(Ballot ballot, long successor) {
        loop.execute(() -> {
            if (ballot.equals(leading)) {
                end(ballot, sessionOf(successor), "it handed over");
            }
        });
    }

    private long sessionOf(long successor) {
        ClusterView.Own own = cluster.own();
        return successor == pid && own != null
                ? own.session()
                : successor(successor).map(ClusterView.Other::session).orElse(0L);
    }
}
