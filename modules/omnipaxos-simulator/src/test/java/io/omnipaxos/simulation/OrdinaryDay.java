package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.leadership.Leadership;
import java.util.List;
import java.util.SplittableRandom;

/** A fenced run meets random faults that a name would survive. Afterwards all members vote, and a failover is fast again unless the leader was paused. */
final class OrdinaryDay {

    private final SplittableRandom random;
    private final Simulation simulation;
    private final long leader;
    private final List<Long> followers;
    private boolean diskReplaced;
    private boolean paused;

    OrdinaryDay(long seed) {
        random = new SplittableRandom(seed);
        CoordinatedCluster cluster = new CoordinatedCluster(seed, random.nextInt(4) == 0 ? 5 : 3, 0);
        cluster.waitsForLeader = true;
        simulation = Clusters.settled(cluster.simulation);
        leader = Clusters.leader(simulation).pid();
        followers = Clusters.others(simulation, simulation.node(leader)).stream()
                .map(SimulatedNode::pid)
                .toList();
    }

    void run() {
        Leadership leadership = simulation.node(leader).node().leadership();
        LongRun run = LongRun.fenced(leadership);
        pass(0.05, 2);
        for (int faults = 0; faults < 2; faults++) {
            String fault = inject();
            pass(3, 4);
            assertThat(run.isIntact() && leadership.isLeader())
                    .as(() -> "the run continues after " + fault + simulation.describe())
                    .isTrue();
        }
        if (diskReplaced) {
            awaitReadmission(leadership, run);
        }
        run.end();
        simulation.run(timeouts(8));
        assertThat(simulation.allMembersVote()).as(simulation::describe).isTrue();
        long last = Clusters.leader(simulation).pid();
        perform(ActionKind.CRASH, last);
        Clusters.runUntilLeader(simulation, paused && last == leader ? 5.5 : 1.5);
        simulation.checkNodes();
    }

    /** Ends the wait in one of the ways that need no idle moment. The drain timeout is 20 election timeouts. */
    private void awaitReadmission(Leadership leadership, LongRun first) {
        simulation.runUntil(() -> simulation.node(leader).node().clusterStatus().advice() != null, timeouts(10));
        LongRun run = first;
        boolean overlaps = random.nextBoolean();
        for (int generation = 0; overlaps && generation < 3; generation++) {
            LongRun former = run;
            run = new LongRun(leadership);
            former.end();
            pass(0.2, 2);
        }
        assertThat(leadership.isLeader()).as("new work is admitted").isNotEqualTo(overlaps);
        if (overlaps && random.nextBoolean()) {
            simulation.runWhile(run::isIntact, timeouts(22));
        } else if (followers.size() == 2 && random.nextBoolean()) {
            perform(ActionKind.RECONFIGURE, 2, 2, 1, 2, 3);
            simulation.run(timeouts(23));
            assertThat(simulation.allMembersVote())
                    .as("the operator ends the wait")
                    .isTrue();
        } else if (followers.size() == 2) {
            stopAVoter();
        }
        run.end();
    }

    private void stopAVoter() {
        List<SimulatedNode> voters = simulation.nodes().stream()
                .filter(node -> node.node().status().withoutVote() == null)
                .toList();
        long stopped = voters.get(random.nextInt(voters.size())).pid();
        long syncMicros = random.nextLong(1000, 30_000);
        simulation.nodes().forEach(node -> perform(ActionKind.SLOW_DISK, node.pid(), syncMicros));
        perform(ActionKind.SHUT_DOWN, stopped);
        simulation.run(timeouts(30));
        assertThat(simulation.leaders())
                .as(() -> "leader after the shutdown of " + stopped + simulation.describe())
                .hasSize(1);
        simulation.recover();
    }

    private String inject() {
        long follower = followers.get(random.nextInt(followers.size()));
        switch (random.nextInt(diskReplaced ? 5 : 6)) {
            case 0 -> {
                paused = true;
                perform(ActionKind.PAUSE, leader);
                pass(0.2, 6.5);
                perform(ActionKind.RESUME, leader);
                return "a pause";
            }
            case 1 -> {
                perform(ActionKind.ISOLATE, leader);
                Clusters.put(simulation, 1);
                pass(0.2, 5.5);
                perform(ActionKind.HEAL);
                return "the leader's isolation";
            }
            case 2 -> {
                boolean outgoing = random.nextBoolean();
                followers.forEach(pid -> perform(ActionKind.CUT, outgoing ? leader : pid, outgoing ? pid : leader));
                Clusters.put(simulation, 1);
                pass(0.2, 5.5);
                perform(ActionKind.HEAL);
                return "one-way links";
            }
            case 3 -> {
                followers.forEach(pid -> perform(ActionKind.ISOLATE, pid));
                Clusters.put(simulation, 1);
                pass(0.2, 24);
                for (long pid : followers) {
                    followers.stream()
                            .filter(other -> other > pid)
                            .forEach(other -> perform(ActionKind.MEND_BOTH, pid, other));
                }
                pass(0, 3);
                perform(ActionKind.HEAL);
                return "an outage";
            }
            case 4 -> {
                perform(ActionKind.POWER_CUT, follower);
                Clusters.put(simulation, 1);
                pass(0.2, 12);
                perform(ActionKind.START, follower);
                return "a follower's restart";
            }
            default -> {
                diskReplaced = true;
                perform(ActionKind.REPLACE_DISK, follower);
                pass(0.2, 8);
                return "a replaced disk";
            }
        }
    }

    private void pass(double leastTimeouts, double mostTimeouts) {
        simulation.run(timeouts(random.nextDouble(leastTimeouts, mostTimeouts)));
    }

    private void perform(ActionKind kind, long... arguments) {
        Clusters.perform(simulation, kind, arguments);
    }
}
