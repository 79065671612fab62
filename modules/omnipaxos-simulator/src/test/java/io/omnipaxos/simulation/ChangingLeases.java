package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Short pauses and fenced runs move a leader's lease between all its durations, while responses are late and followers restart. Then
 * the leader's heartbeats are lost. The invariants check that no lease outlasts its grants.
 */
final class ChangingLeases {

    private final SplittableRandom random;
    private final Simulation simulation;
    private final SimulatedNode leader;
    private final List<SimulatedNode> followers;
    private final List<LongRun> runs = new ArrayList<>();

    ChangingLeases(long seed) {
        random = new SplittableRandom(seed);
        simulation = Clusters.settled(new CoordinatedCluster(seed, random.nextInt(4) == 0 ? 5 : 3, 0).simulation);
        leader = Clusters.leader(simulation);
        followers = Clusters.others(simulation, leader);
    }

    void run() {
        // The first pause of a process does not count.
        pause(0.65);
        pause(0.65);
        followers.forEach(node -> perform(ActionKind.SLOW_LINK, node.pid(), leader.pid(), random.nextLong(1, 120_000)));
        for (int changes = random.nextInt(8); changes > 0; changes--) {
            change();
        }
        followers.forEach(node -> perform(ActionKind.CUT, leader.pid(), node.pid()));
        change();
        simulation.run(timeouts(8));
        simulation.checkNodes();
    }

    private void change() {
        switch (random.nextInt(6)) {
            case 0, 1 -> pause(random.nextDouble(0.6, 1.5));
            case 2 -> {
                long follower = followers.get(random.nextInt(followers.size())).pid();
                perform(ActionKind.POWER_CUT, follower);
                perform(ActionKind.START, follower);
            }
            default -> {
                if (!runs.isEmpty()) {
                    runs.remove(0).end();
                } else if (leader.node().leadership().isLeader()) {
                    runs.add(LongRun.fenced(leader.node().leadership()));
                }
            }
        }
        simulation.run(timeouts(random.nextDouble(random.nextBoolean() ? 0.3 : 3)));
    }

    private void pause(double length) {
        perform(ActionKind.PAUSE, leader.pid());
        simulation.run(timeouts(length));
        perform(ActionKind.RESUME, leader.pid());
        simulation.run(timeouts(0.2));
    }

    private void perform(ActionKind kind, long... arguments) {
        Clusters.perform(simulation, kind, arguments);
    }
}
