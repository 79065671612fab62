package io.omnipaxos.benchmarks.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Measures the processor time and wake-ups of an idle node, as the mean of three, and then the time from {@code kill -9} of the leader
 * to the next commit. Each repetition starts new processes, and the libraries alternate. Prints medians and ranges.
 *
 * <p>Each node commits one command after its start. The leader is killed {@code -Dage=15} seconds later, and the costs are those of the
 * last third of that time. They include the JVM and the web server. After the kill, a follower sends a command every 10 ms until
 * one is committed. {@code -Dlibraries} and {@code -Drepetitions=5} select what is measured.
 */
public final class IdleBenchmark {

    private static final int NODES = 3;
    private static final int AGE_SECONDS = Integer.getInteger("age", 15);
    private static final int REPETITIONS = Integer.getInteger("repetitions", 5);
    private static final List<Library> LIBRARIES = Library.selected("omnipaxos,jgroups-raft-same-timeout");

    private record Measured(Library library, double millicores, double wakeUps, double failoverMillis) {}

    private IdleBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<Measured> measured = new ArrayList<>();
        for (int repetition = 0; repetition < REPETITIONS; repetition++) {
            for (Library library : LIBRARIES) {
                measured.add(measure(library));
            }
        }
        System.out.println("| library | millicores | wake-ups per second | ms from kill -9 to the next commit |");
        System.out.println("|---|---|---|---|");
        for (Library library : LIBRARIES) {
            List<Measured> own =
                    measured.stream().filter(each -> each.library() == library).toList();
            System.out.printf(
                    "| %s | %s | %s | %s |%n",
                    library.keyword(),
                    summary(own, Measured::millicores),
                    summary(own, Measured::wakeUps),
                    summary(own, Measured::failoverMillis));
        }
    }

    private static Measured measure(Library library) throws IOException, InterruptedException {
        try (RunningCluster cluster = new RunningCluster(library, NODES, true)) {
            int seconds = Math.max(1, AGE_SECONDS / 3);
            cluster.askAll("commit");
            long unusedFirstCall = cluster.cpuNanos();
            TimeUnit.SECONDS.sleep(AGE_SECONDS - seconds);
            long before = cluster.cpuNanos();
            WakeUps wakeUps = cluster.countWakeUps();
            TimeUnit.SECONDS.sleep(seconds);
            double nodeSeconds = (double) NODES * seconds;
            return new Measured(
                    library,
                    (cluster.cpuNanos() - before) / 1e6 / nodeSeconds,
                    wakeUps.count() / nodeSeconds,
                    cluster.killLeader() / 1e6);
        }
    }

    private static String summary(List<Measured> measured, ToDoubleFunction<Measured> figure) {
        double[] sorted = measured.stream().mapToDouble(figure).sorted().toArray();
        return "%.1f (%.1f to %.1f)".formatted(sorted[sorted.length / 2], sorted[0], sorted[sorted.length - 1]);
    }
}
