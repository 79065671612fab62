package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.timeouts;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.coordination.SessionWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * One more fault in a cluster that has recovered from a random scenario. Unlike overlapping faults, it has a bounded cost: what
 * must survive it, and how soon the cluster must react.
 */
record SingleFault(Simulation simulation, SessionWorkload workload, Random random) {

    void inject() {
        int kind = random.nextInt(7);
        // Messages that were delayed by earlier faults may still arrive.
        simulation.run(timeouts(2));
        if (simulation.leaders().isEmpty()) {
            return;
        }
        SimulatedNode leader = simulation.leaders().get(0);
        ClusterConfiguration configuration = leader.node().status().configuration();
        List<SimulatedNode> members =
                configuration.nodes().stream().map(simulation::node).toList();
        boolean toleratesAFault = members.size() > configuration.quorums().read()
                && members.size() > configuration.quorums().write()
                && members.stream().allMatch(node -> node.node().status().withoutVote() == null);
        if (!toleratesAFault) {
            return;
        }
        SimulatedNode victim = random.nextBoolean() ? leader : members.get(random.nextInt(members.size()));
        switch (kind) {
            case 0 -> crash(victim, victim == leader);
            case 1 -> stallBriefly(members, leader);
            case 2 -> slowDown(leader);
            case 3 -> stallForGood(victim, leader);
            case 4 -> interruptExpiry(members.get(random.nextInt(members.size())), leader);
            case 5 -> reconfigureDuringWrites(configuration, members);
            default -> loseQuorum(members);
        }
    }

    private void crash(SimulatedNode victim, boolean leads) {
        Duration duration = workload.sessionDuration();
        Map<Long, Long> sessions = workload.sessions();
        sessions.keySet().removeIf(pid -> pid == victim.pid() || !simulation.isMember(pid));
        victim.crash(true);
        Duration failover = timeouts(leads ? 5 : 2);
        simulation.run(duration.plus(failover));
        require(
                duration.compareTo(timeouts(leads ? 6 : 3)) < 0
                        || workload.sessions().entrySet().containsAll(sessions.entrySet()),
                "the crash of node " + victim.pid() + " costs another node its session");
        await(() -> workload.namesAreHeldBy(pid -> true), 3, "the names of a crashed node do not move");
    }

    private void loseQuorum(List<SimulatedNode> members) {
        Duration duration = workload.sessionDuration();
        Map<Long, Long> sessions = workload.sessions();
        sessions.keySet().removeIf(pid -> !simulation.isMember(pid));
        members.forEach(node -> perform(simulation, ActionKind.ISOLATE, node.pid()));
        simulation.run(duration.plus(timeouts(random.nextDouble(10))));
        perform(simulation, ActionKind.HEAL);
        simulation.run(duration.plus(timeouts(5)));
        // On a lossy network, a session may be suspended again at any moment.
        require(
                duration.compareTo(timeouts(6)) < 0
                        || sessions.values().stream().allMatch(session -> session == 0 || workload.isOpen(session)),
                "a lost quorum costs a living node its session");
    }

    private void stallBriefly(List<SimulatedNode> members, SimulatedNode leader) {
        members.stream()
                .filter(node -> random.nextBoolean())
                .forEach(node -> perform(
                        simulation,
                        ActionKind.STALL_DISK,
                        node.pid(),
                        timeouts(3).toMillis()));
        for (int step = 0; step < 16; step++) {
            simulation.clients().put(members.get(random.nextInt(members.size())));
            simulation.run(timeouts(0.25));
            require(leader.isLeader(), "a short stall of disks costs the leader its lease");
        }
    }

    private void slowDown(SimulatedNode leader) {
        perform(simulation, ActionKind.SLOW_DISK, leader.pid(), timeouts(2).toMillis() * 1000);
        for (int step = 0; step < 60 && leader.isLeader(); step++) {
            simulation.clients().put(leader);
            simulation.run(timeouts(0.5));
        }
        require(!leader.isLeader(), "a leader whose disk stays slow does not yield");
    }

    private void stallForGood(SimulatedNode victim, SimulatedNode leader) {
        perform(simulation, ActionKind.STALL_DISK, victim.pid(), timeouts(100).toMillis());
        simulation.clients().put(leader);
        await(() -> !victim.node().leadership().isLeader(), 9.5, "a leader whose disk is stalled does not yield");
        await(
                () -> !victim.isLeader() && !simulation.leaders().isEmpty(),
                6,
                "no node takes over from a leader whose disk is stalled");
        await(
                () -> workload.namesAreHeldBy(pid -> pid != victim.pid()),
                30,
                "names stay on a node whose disk is stalled");
    }

    /** The leader is cut off as it closes a session. After the next election, it may get the leadership back. */
    private void interruptExpiry(SimulatedNode restarted, SimulatedNode leader) {
        int expiries = workload.expiries();
        long session = workload.sessions().get(restarted.pid());
        restarted.crash(false);
        restarted.start();
        simulation.runFor(workload.sessionDuration().plus(timeouts(1)), () -> workload.expiries() > expiries);
        perform(simulation, ActionKind.ISOLATE, leader.pid());
        simulation.runFor(
                timeouts(4), () -> !leader.isLeader() && !simulation.leaders().isEmpty());
        perform(simulation, ActionKind.HEAL);
        // The former leader's report of its timers is lost, so its successor waits for a full duration.
        simulation.leaders().stream()
                .filter(next -> next != leader)
                .forEach(next -> perform(simulation, ActionKind.CUT, leader.pid(), next.pid()));
        simulation.run(timeouts(random.nextDouble(1.5)));
        perform(simulation, ActionKind.HEAL);
        for (int step = 0; step < 8 && !leader.isLeader(); step++) {
            simulation.run(timeouts(0.25));
            simulation.leaders().forEach(next -> perform(simulation, ActionKind.TRANSFER, next.pid(), leader.pid()));
        }
        // HEAL restores the scenario's losses and delays, under which no node may be able to keep a lease.
        simulation.recover();
        await(() -> !workload.isOpen(session), 30, "an interrupted expiry is not completed");
    }

    /** The stop-sign queues behind another write, which commands never do. */
    private void reconfigureDuringWrites(ClusterConfiguration configuration, List<SimulatedNode> members) {
        for (SimulatedNode node : members) {
            perform(
                    simulation,
                    ActionKind.SLOW_DISK,
                    node.pid(),
                    random.nextLong(timeouts(0.5).toMillis() * 1000));
            simulation.clients().put(node);
        }
        simulation.run(timeouts(random.nextDouble(0.2)));
        Quorums quorums = configuration.quorums();
        LongStream pids = members.stream().mapToLong(SimulatedNode::pid);
        perform(
                simulation,
                ActionKind.RECONFIGURE,
                LongStream.concat(LongStream.of(quorums.read(), quorums.write()), pids)
                        .toArray());
        simulation.run(timeouts(2));
        simulation.recover();
        await(() -> !simulation.leaders().isEmpty(), 14, "no node leads after a membership change during writes");
    }

    private void await(BooleanSupplier condition, double bound, String otherwise) {
        for (double waited = 0; waited < bound && !condition.getAsBoolean(); waited += 0.5) {
            simulation.run(timeouts(0.5));
        }
        require(condition.getAsBoolean(), otherwise);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation(otherwise + ", at " + simulation.now().toMillis() + " ms:" + simulation.describe());
        }
    }
}
