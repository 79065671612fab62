package io.omnipaxos.exploration;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.replica.ReplicaSettings;
import io.omnipaxos.replica.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The end of every schedule, which checks progress in two phases:
 *
 * <ol>
 *   <li>While the faults last, a leader serves within the bound if one candidate reaches a read quorum of voters. A delayed link
 *       suspends this, because its latency is four times that for which the bounds are documented.
 *   <li>After all faults have healed, a leader serves within the bound, and every member votes, follows it and has its log.
 * </ol>
 *
 * <p>A leader serves if it holds its lease at every tick and decides commands. It counts only if it goes on for two election timeouts
 * with one token, or for one after a first phase. Neither a lease from before the fault nor a duel of leaders passes that.
 */
final class Liveness {

    /** In election timeouts: the documented bound after a crash or a partition of a healthy cluster. */
    private static final int AFTER_ONE_FAULT = 2;

    /** In election timeouts: the documented bound after any sequence of faults. */
    private static final int AFTER_ANY_FAULTS = 14;

    private static final Set<Kind> SIMPLE_FAULTS = Set.of(Kind.CRASH, Kind.PAUSE, Kind.SUSPEND, Kind.CUT);

    private final Cluster cluster;
    private final int timeoutTicks;

    // The present leadership, with the tick and the size of the log from which it has served without a break.
    private long token;
    private long servesSince;
    private long decidedBefore;

    // The size of the log, and the tick at which it last grew.
    private long decided;
    private long grewAt;

    private Liveness(Cluster cluster) {
        this.cluster = cluster;
        this.timeoutTicks = cluster.setup().timeoutTicks();
        this.decided = cluster.log().size();
        this.grewAt = cluster.ticks();
    }

    /** Ends a schedule whose last step has just happened. Returns the longest wait for a leader, in ticks. */
    static long check(Cluster cluster, Schedule schedule) {
        int bound = boundOf(schedule);
        if (cluster.isHealthy()) {
            return new Liveness(cluster).awaitRecovery(bound, 2);
        }
        long duringFaults = new Liveness(cluster).awaitLeader(bound);
        Disturbance.HEAL.applyTo(cluster);
        return Math.max(duringFaults, new Liveness(cluster).awaitRecovery(AFTER_ANY_FAULTS, 1));
    }

    private static int boundOf(Schedule schedule) {
        boolean simple = !schedule.setup().has(Setup.Option.COLD)
                && !schedule.setup().has(Setup.Option.EXTENDED)
                && !schedule.setup().has(Setup.Option.PAUSING)
                && schedule.steps().size() == 1
                && SIMPLE_FAULTS.contains(schedule.steps().get(0).disturbance().kind());
        // A leader keeps its lease for a while after its disk has stalled, and only then an election begins.
        boolean stalls =
                schedule.steps().stream().anyMatch(step -> step.disturbance().kind() == Kind.STALL);
        return simple ? AFTER_ONE_FAULT : AFTER_ANY_FAULTS + (stalls ? ReplicaSettings.MAX_STALL_TIMEOUTS : 0);
    }

    /** Without a reachable quorum, this only lets the leases expire. */
    private long awaitLeader(int boundTimeouts) {
        long expectedSince = cluster.ticks();
        int ticksWithoutQuorum = 0;
        while (ticksWithoutQuorum < 2 * timeoutTicks) {
            long served = tick();
            if (served >= 2L * timeoutTicks) {
                return Math.max(0, servesSince - expectedSince);
            }
            if (served > 0) {
                continue;
            }
            if (cluster.network().hasDelayedLink() || !isQuorumReachable()) {
                expectedSince = cluster.ticks();
                ticksWithoutQuorum++;
            } else if (cluster.ticks() - expectedSince > (long) boundTimeouts * timeoutTicks) {
                throw new Violation("No leader: none serves after " + boundTimeouts
                        + " election timeouts, although a node reaches a quorum");
            }
        }
        return 0;
    }

    private long awaitRecovery(int boundTimeouts, int servingTimeouts) {
        long start = cluster.ticks();
        while (cluster.ticks() - start <= (long) (boundTimeouts + servingTimeouts) * timeoutTicks) {
            if (tick() >= (long) servingTimeouts * timeoutTicks
                    && laggingMembers().isEmpty()) {
                return servesSince - start;
            }
        }
        throw new Violation("No recovery: " + boundTimeouts + " election timeouts after the last fault, "
                + (cluster.ticks() - servesSince < (long) servingTimeouts * timeoutTicks
                        ? "no leader serves"
                        : "nodes " + laggingMembers() + " do not follow the leader"));
    }

    /** Runs one tick, and returns for how many ticks the present leader has served. */
    private long tick() {
        cluster.advanceToNextTick();
        if (cluster.log().size() > decided) {
            decided = cluster.log().size();
            grewAt = cluster.ticks();
        }
        Node leader = cluster.leader();
        Lease lease = leader == null ? null : leader.validLease();
        long serving = lease == null || cluster.ticks() - grewAt >= timeoutTicks ? 0 : lease.fencingToken();
        if (serving == 0 || serving != token) {
            servesSince = cluster.ticks();
            decidedBefore = decided;
        }
        token = serving;
        return cluster.ticks() - servesSince;
    }

    private List<Long> laggingMembers() {
        return cluster.log().configuration().nodes().stream()
                .filter(pid -> !follows(cluster.node(pid)))
                .toList();
    }

    private boolean follows(Node node) {
        Host host = node.host();
        return host != null
                && host.appliedIndex() > decidedBefore
                && host.status().eligible()
                && host.status().fencingToken() == token;
    }

    /** A member that has yet to learn of a stop-sign may need a quorum of its former configuration for that. */
    private boolean isQuorumReachable() {
        ClusterConfiguration latest = cluster.log().configuration();
        List<Long> voters = new ArrayList<>();
        List<ClusterConfiguration> needed = new ArrayList<>(List.of(latest));
        for (Node node : cluster.nodes()) {
            Host host = node.host();
            if (host != null && host.isHealthy()) {
                ReplicaStatus status = host.status();
                if (status.eligible()) {
                    voters.add(node.pid());
                }
                if (latest.contains(node.pid()) && status.configuration().id() != latest.id()) {
                    needed.add(status.configuration());
                }
            }
        }
        return needed.stream().allMatch(configuration -> hasHub(configuration, voters));
    }

    private boolean hasHub(ClusterConfiguration configuration, List<Long> voters) {
        List<Long> members = voters.stream().filter(configuration::contains).toList();
        return members.stream()
                .filter(hub -> !cluster.node(hub).isWithdrawn())
                .anyMatch(hub -> members.stream()
                                .filter(other -> cluster.network().connects(hub, other))
                                .count()
                        >= configuration.quorums().read());
    }
}
