package io.omnipaxos.benchmarks.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Measures how many commands per second three processes commit, alternating with jgroups-raft. Prints the medians of
 * throughput, latency, processor time and allocation for each load, and the median and range of the ratio
 * between the throughputs within a repetition.
 *
 * <p>The client runs in the leader's process. With durable storage, a majority syncs each command before it is
 * acknowledged. OmniPaxos uses the application's port, and jgroups-raft uses TCP. {@code -Dstorage=durable,memory},
 * {@code -Dbytes=128,1024}, {@code -Doutstanding=1,64,512} and {@code -Drepetitions=3} select what is measured.
 *
 * <p>The data is stored below the working directory. The published figures used ext4 without a journal. With a
 * journal, an fsync is much slower after a file has grown, which is why the file storage preallocates 2 MB at a time.
 *
 * <p>Latency bounds the throughput: a batch takes one fsync and about ten thread wake-ups in sequence. The web server
 * needs almost four thread switches to receive a frame, where a plain socket needs one or two.
 */
public final class ClusterBenchmark {

    private static final int[] OUTSTANDING = numbers("outstanding", "1,64,512");
    private static final int[] BYTES = numbers("bytes", "128,1024");
    private static final String[] STORAGE =
            System.getProperty("storage", "durable,memory").split(",", -1);
    private static final List<Library> LIBRARIES = Arrays.stream(
                    System.getProperty("libraries", "omnipaxos,jgroups-raft").split(",", -1))
            .map(Library::of)
            .toList();
    private static final int NODES = 3;
    private static final int SECONDS = Integer.getInteger("seconds", 8);
    private static final int WARM_UP_SECONDS = Integer.getInteger("warm-up", 8);
    private static final int REPETITIONS = Integer.getInteger("repetitions", 3);

    private record Setup(String storage, int bytes, int outstanding) {}

    private record Measured(Library library, Setup setup, Result result) {}

    private ClusterBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.out.println(
                "| storage | bytes | outstanding | library | commands/s | median ms | p99 ms | CPU µs/command"
                        + " | allocated bytes/command | failed | times the other | range |");
        System.out.println("|---|---|---|---|---|---|---|---|---|---|---|---|");
        for (String storage : STORAGE) {
            List<Measured> measured = new ArrayList<>();
            for (int repetition = 0; repetition < REPETITIONS; repetition++) {
                for (Library library : LIBRARIES) {
                    measure(library, storage, measured);
                }
            }
            print(measured);
        }
    }

    private static void measure(Library library, String storage, List<Measured> measured)
            throws IOException, InterruptedException {
        try (RunningCluster cluster = new RunningCluster(library, NODES, storage.equals("durable"))) {
            for (int bytes : BYTES) {
                Object unused = cluster.load(OUTSTANDING[OUTSTANDING.length - 1], bytes, WARM_UP_SECONDS);
                for (int outstanding : OUTSTANDING) {
                    Result result = cluster.load(outstanding, bytes, SECONDS);
                    measured.add(new Measured(library, new Setup(storage, bytes, outstanding), result));
                }
            }
        }
    }

    private static void print(List<Measured> measured) {
        for (Setup setup : measured.stream().map(Measured::setup).distinct().toList()) {
            for (Library library : LIBRARIES) {
                Result result = median(measured, library, setup);
                double[] ratios = sortedRatios(measured, library, setup);
                System.out.printf(
                        "| %s | %d | %d | %s | %.0f | %.2f | %.2f | %.1f | %.0f | %d | %.2f | %.2f to %.2f |%n",
                        setup.storage(),
                        setup.bytes(),
                        setup.outstanding(),
                        library.keyword(),
                        result.perSecond(),
                        result.medianMicros() / 1e3,
                        result.highMicros() / 1e3,
                        result.cpuNanos() / 1e3 / result.commands(),
                        (double) result.allocated() / result.commands(),
                        result.failed(),
                        ratios[ratios.length / 2],
                        ratios[0],
                        ratios[ratios.length - 1]);
            }
        }
    }

    /** Returns, for each repetition, the throughput divided by that of the fastest other library. */
    private static double[] sortedRatios(List<Measured> measured, Library library, Setup setup) {
        double[] ratios = new double[REPETITIONS];
        for (int i = 0; i < REPETITIONS; i++) {
            int repetition = i;
            double others = LIBRARIES.stream()
                    .filter(other -> other != library)
                    .map(other -> results(measured, other, setup).get(repetition))
                    .mapToDouble(Result::perSecond)
                    .max()
                    .orElse(Double.NaN);
            ratios[i] = results(measured, library, setup).get(i).perSecond() / others;
        }
        Arrays.sort(ratios);
        return ratios;
    }

    private static Result median(List<Measured> measured, Library library, Setup setup) {
        List<Result> sorted = results(measured, library, setup).stream()
                .sorted(Comparator.comparingDouble(Result::perSecond))
                .toList();
        return sorted.get(sorted.size() / 2);
    }

    private static List<Result> results(List<Measured> measured, Library library, Setup setup) {
        return measured.stream()
                .filter(each -> each.library() == library && each.setup().equals(setup))
                .map(Measured::result)
                .toList();
    }

    static int[] numbers(String property, String usual) {
        return Arrays.stream(System.getProperty(property, usual).split(",", -1))
                .mapToInt(Integer::parseInt)
                .toArray();
    }
}
