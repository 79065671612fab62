package io.omnipaxos.benchmarks.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures how many commands per second three processes commit, alternating with jgroups-raft. Prints the medians of
 * throughput, latency, processor time, wake-ups and allocation for each load, and the median and range of the ratio
 * between the throughputs within a repetition.
 *
 * <p>The client runs in the leader's process. With durable storage, a majority syncs each command before it is
 * acknowledged. OmniPaxos runs in Spring Boot with default settings, and signs its messages. jgroups-raft runs in plain Java over
 * TCP, and does not. Each cluster is measured after {@code -Dwarm-up=25,90} seconds under load.
 * {@code -Dlibraries=release,omnipaxos,jgroups-raft -Drelease="$(.ci/releases)"} adds the last release.
 * {@code -Dstorage=durable,memory},
 * {@code -Dbytes=128,1024}, {@code -Doutstanding=1,64,512} and {@code -Drepetitions=3} select what is measured.
 *
 * <p>The data is stored below the working directory. The published figures used ext4 without a journal. With a
 * journal, an fsync is much slower after a file has grown, which is why the file storage preallocates 2 MB at a time.
 *
 * <p>Latency bounds the throughput: a batch takes one fsync and several thread wake-ups in sequence.
 */
public final class ClusterBenchmark {

    private static final int[] OUTSTANDING = numbers("outstanding", "1,64,512");
    private static final int[] BYTES = numbers("bytes", "128,1024");
    private static final String[] STORAGE =
            System.getProperty("storage", "durable,memory").split(",", -1);
    private static final List<Library> LIBRARIES = Library.selected("omnipaxos,jgroups-raft");
    private static final int NODES = 3;
    private static final int SECONDS = Integer.getInteger("seconds", 8);
    private static final int[] WARM_UP_SECONDS = numbers("warm-up", "25,90");
    private static final int REPETITIONS = Integer.getInteger("repetitions", 3);

    private record Setup(String storage, int bytes, int warmUp, int outstanding) {}

    private record Measured(Library library, Setup setup, Result result, long wakeUps) {}

    private ClusterBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.out.println(
                "| storage | bytes | warm-up s | outstanding | library | commands/s | median ms | p99 ms | CPU µs/command"
                        + " | wake-ups/command | allocated bytes/command | failed | times the last library | range |");
        System.out.println("|---|---|---|---|---|---|---|---|---|---|---|---|---|---|");
        for (String storage : STORAGE) {
            List<Measured> measured = new ArrayList<>();
            for (int repetition = 0; repetition < REPETITIONS; repetition++) {
                for (Library library : LIBRARIES) {
                    for (int bytes : BYTES) {
                        measure(library, storage, bytes, measured);
                    }
                }
            }
            print(measured);
        }
    }

    private static void measure(Library library, String storage, int bytes, List<Measured> measured)
            throws IOException, InterruptedException {
        try (RunningCluster cluster = new RunningCluster(library, NODES, storage.equals("durable"))) {
            int loaded = 0;
            for (int warmUp : WARM_UP_SECONDS) {
                var _ = cluster.load(OUTSTANDING[OUTSTANDING.length - 1], bytes, warmUp - loaded);
                for (int outstanding : OUTSTANDING) {
                    WakeUps wakeUps = cluster.countWakeUps();
                    Result result = cluster.load(outstanding, bytes, SECONDS);
                    measured.add(new Measured(
                            library, new Setup(storage, bytes, warmUp, outstanding), result, wakeUps.count()));
                }
                loaded = warmUp + OUTSTANDING.length * SECONDS;
            }
        }
    }

    private static void print(List<Measured> measured) {
        for (Setup setup : measured.stream().map(Measured::setup).distinct().toList()) {
            for (Library library : LIBRARIES) {
                Measured median = median(measured, library, setup);
                Result result = median.result();
                double[] ratios = sortedRatios(measured, library, setup);
                System.out.printf(
                        "| %s | %d | %d | %d | %s | %.0f | %.2f | %.2f | %.1f | %.2f | %.0f | %d | %.2f | %.2f to %.2f |%n",
                        setup.storage(),
                        setup.bytes(),
                        setup.warmUp(),
                        setup.outstanding(),
                        library.keyword(),
                        result.perSecond(),
                        result.medianMicros() / 1e3,
                        result.highMicros() / 1e3,
                        result.cpuNanos() / 1e3 / result.commands(),
                        (double) median.wakeUps() / result.commands(),
                        (double) result.allocated() / result.commands(),
                        result.failed(),
                        ratios[ratios.length / 2],
                        ratios[0],
                        ratios[ratios.length - 1]);
            }
        }
    }

    /** Returns, for each repetition, the throughput divided by that of the last library. */
    private static double[] sortedRatios(List<Measured> measured, Library library, Setup setup) {
        List<Measured> own = results(measured, library, setup);
        List<Measured> last = results(measured, LIBRARIES.get(LIBRARIES.size() - 1), setup);
        return IntStream.range(0, REPETITIONS)
                .mapToDouble(i ->
                        own.get(i).result().perSecond() / last.get(i).result().perSecond())
                .sorted()
                .toArray();
    }

    private static Measured median(List<Measured> measured, Library library, Setup setup) {
        List<Measured> sorted = results(measured, library, setup).stream()
                .sorted(Comparator.comparingDouble(each -> each.result().perSecond()))
                .toList();
        return sorted.get(sorted.size() / 2);
    }

    private static List<Measured> results(List<Measured> measured, Library library, Setup setup) {
        return measured.stream()
                .filter(each -> each.library() == library && each.setup().equals(setup))
                .toList();
    }

    static int[] numbers(String property, String usual) {
        return Arrays.stream(System.getProperty(property, usual).split(",", -1))
                .mapToInt(Integer::parseInt)
                .toArray();
    }
}
