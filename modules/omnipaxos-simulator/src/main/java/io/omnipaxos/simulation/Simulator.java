package io.omnipaxos.simulation;

import io.omnipaxos.node.ElectionAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs random scenarios, many of them, or one that is written down. */
public final class Simulator {

    private static final double NANOS_PER_SECOND = 1e9;
    private static final Pattern SEED = Pattern.compile("-?\\d+");
    private static final Pattern TIME = Pattern.compile("(\\d+)([smh])");
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    private static final int BROKEN = 1;
    private static final int MISUSED = 2;

    private Simulator() {}

    /**
     * Runs the scenarios of consecutive seeds, on several threads.
     *
     * @param from the first seed
     * @param count how many
     * @param threads at least 1
     * @return what was counted in all of them
     * @throws Violation for the first seed found that breaks something; the message names it
     */
    public static Report run(long from, long count, int threads) {
        return run(from, count, threads, ElectionAlgorithm.BALLOT);
    }

    /** As {@link #run(long, long, int)}, with another election. */
    public static Report run(long from, long count, int threads, ElectionAlgorithm election) {
        return new Hunt(Hunt.Course.of(election), from, count, FOR_EVER.toNanos()).run(threads, report -> {});
    }

    /**
     * With one argument: runs the scenario in that file, or of that seed, prints it, and makes it short if it fails. With
     * two to four: the first seed, or a file whose variations are run; how many, or for how long, such as 30m or 2h; on
     * how many threads, all processors unless given; and with which election. Ends with status 1 if something is broken,
     * and with 2 if the arguments or the file cannot be used.
     */
    public static void main(String[] arguments) throws IOException {
        int status = MISUSED;
        try {
            status = run(arguments) ? 0 : BROKEN;
        } catch (IllegalArgumentException refused) {
            System.err.println(refused.getMessage());
        }
        if (status != 0) {
            System.exit(status);
        }
    }

    private static boolean run(String[] arguments) throws IOException {
        if (arguments.length == 1) {
            return explain(read(arguments[0]));
        }
        if (arguments.length < 2 || arguments.length > 4) {
            throw new IllegalArgumentException(
                    "arguments: a file or a seed; or the first seed, or a file to vary, how many or for how long"
                            + " (100000, 30m, 2h), on how many threads, and with which election");
        }
        int threads = arguments.length > 2
                ? (int) number(arguments[2], "a number of threads")
                : Runtime.getRuntime().availableProcessors();
        ElectionAlgorithm election =
                arguments.length == 4 ? ScenarioText.election(arguments[3]) : ElectionAlgorithm.BALLOT;
        if (SEED.matcher(arguments[0]).matches()) {
            return hunt(Hunt.Course.of(election), number(arguments[0], "a seed"), arguments[1], threads);
        }
        Scenario original = read(arguments[0]);
        return hunt(number -> Variation.of(original, number), 0, arguments[1], threads);
    }

    private static boolean hunt(Hunt.Course course, long from, String extent, int threads) {
        Matcher time = TIME.matcher(extent);
        boolean timed = time.matches();
        Hunt hunt = timed
                ? new Hunt(
                        course,
                        from,
                        Long.MAX_VALUE - Math.max(0, from),
                        duration(time).toNanos())
                : new Hunt(course, from, number(extent, "how many seeds, or for how long"), FOR_EVER.toNanos());
        long start = System.nanoTime();
        try {
            print(hunt.run(threads, report -> print(report, start)), start);
            return true;
        } catch (Violation broken) {
            System.out.println("# " + broken.getMessage());
            Scenario found = hunt.broken();
            return found == null || explain(found);
        }
    }

    private static Duration duration(Matcher time) {
        long count = Long.parseLong(time.group(1));
        return switch (time.group(2)) {
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            default -> Duration.ofHours(count);
        };
    }

    private static void print(Report report, long start) {
        double seconds = (System.nanoTime() - start) / NANOS_PER_SECOND;
        System.out.printf("%s%n%.1f s, %.0f seeds/s%n", report, seconds, report.runs() / seconds);
    }

    private static long number(String word, String what) {
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + word + "' is not " + what, e);
        }
    }

    private static Scenario read(String seedOrFile) throws IOException {
        if (SEED.matcher(seedOrFile).matches()) {
            return Scenario.random(number(seedOrFile, "a seed"));
        }
        Path file = Path.of(seedOrFile);
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException("'" + seedOrFile + "' is neither a seed nor a file");
        }
        return ScenarioText.read(Files.readAllBytes(file));
    }

    /**
     * Runs a scenario, prints it and what came of it, and, if it fails, how it fails with as little as possible.
     *
     * @return whether nothing is broken
     */
    static boolean explain(Scenario scenario) {
        System.out.print(scenario);
        Violation broken = scenario.violation();
        if (broken == null) {
            System.out.println("# nothing is broken: " + scenario.run());
            return true;
        }
        System.out.println("# " + broken.getMessage());
        Scenario shrunk = scenario.shrunk();
        Violation still = shrunk.violation();
        System.out.println("\n# the same with less:");
        System.out.print(shrunk);
        System.out.println("# " + (still == null ? broken : still).getMessage());
        return false;
    }
}
