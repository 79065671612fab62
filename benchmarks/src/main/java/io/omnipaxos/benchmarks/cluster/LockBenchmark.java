package io.omnipaxos.benchmarks.cluster;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * How often three nodes lock and unlock per second, next to Curator's {@code InterProcessMutex} on three ZooKeeper servers. Both
 * sync every change to disk. Both clusters run throughout, and each load alternates between them. Prints medians.
 *
 * <p>Each Curator client runs in the process of its server. Both libraries wait for the release, so a single thread
 * waits for two consecutive commits per lock.
 */
public final class LockBenchmark {

    private static final int NODES = 3;
    private static final int THREADS = 4;
    private static final int SECONDS = Integer.getInteger("seconds", 5);
    private static final int WARM_UP_SECONDS = Integer.getInteger("warm-up", 30);
    private static final int REPETITIONS = Integer.getInteger("repetitions", 5);

    private enum Workload {
        LEADER("one thread on the leader", RunningCluster.Clients.LEADER, 1, "single"),
        FOLLOWER("one thread on a follower", RunningCluster.Clients.FOLLOWER, 1, "single"),
        PIPELINED("one thread on a follower, release() not awaited", RunningCluster.Clients.FOLLOWER, 1, "single"),
        UNCONTENDED("four threads per node, a key each", RunningCluster.Clients.ALL, THREADS, "own-@-#"),
        CONTENDED("four threads per node, one key", RunningCluster.Clients.ALL, THREADS, "shared");

        private final String title;
        private final RunningCluster.Clients clients;
        private final int threads;
        private final String key;

        Workload(String title, RunningCluster.Clients clients, int threads, String key) {
            this.title = title;
            this.clients = clients;
            this.threads = threads;
            this.key = key;
        }

        double run(RunningCluster cluster, int seconds) throws IOException, InterruptedException {
            return cluster.locks(clients, threads, key, this != PIPELINED, seconds);
        }
    }

    private LockBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (RunningCluster omniPaxos = new RunningCluster(Library.OMNIPAXOS, NODES, true);
                RunningCluster curator = new RunningCluster(Library.CURATOR, NODES, true)) {
            for (RunningCluster cluster : List.of(omniPaxos, curator)) {
                var _ = Workload.UNCONTENDED.run(cluster, WARM_UP_SECONDS * 2 / 3)
                        + Workload.CONTENDED.run(cluster, WARM_UP_SECONDS / 3);
            }
            System.out.println("| load | OmniPaxos, pairs/s | Curator, pairs/s | ratio, median (range) |");
            System.out.println("|---|---|---|---|");
            for (Workload workload : Workload.values()) {
                compare(workload, omniPaxos, curator);
            }
        }
    }

    private static void compare(Workload workload, RunningCluster omniPaxos, RunningCluster curator)
            throws IOException, InterruptedException {
        double[] ours = new double[REPETITIONS];
        double[] theirs = new double[REPETITIONS];
        double[] ratios = new double[REPETITIONS];
        for (int repetition = 0; repetition < REPETITIONS; repetition++) {
            ours[repetition] = workload.run(omniPaxos, SECONDS);
            theirs[repetition] = workload.run(curator, SECONDS);
            ratios[repetition] = ours[repetition] / theirs[repetition];
        }
        List.of(ours, theirs, ratios).forEach(Arrays::sort);
        int median = REPETITIONS / 2;
        System.out.printf(
                "| %s | %.0f | %.0f | %.2f (%.2f to %.2f) |%n",
                workload.title, ours[median], theirs[median], ratios[median], ratios[0], ratios[REPETITIONS - 1]);
    }
}
