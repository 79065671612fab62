package io.omnipaxos.spring;

import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assertions;

/**
 * The seeds for a test with the tag {@code share}: a fraction in every build, and all in the long profile. A test with the tag
 * {@code seeded} must pass with any {@code -Dfrom}.
 */
public final class Share {

    private Share() {}

    /** Returns how many of the seeds to run. {@code -Dseeds} overrides the result. */
    public static int of(int seeds) {
        return Integer.getInteger("seeds", Math.max(1, seeds / Integer.getInteger("tests.share", 1)));
    }

    /** Returns the share of the seeds, which begins with {@code -Dfrom} or 0. {@code -Dseed} selects a single one. */
    public static LongStream seeds(int seeds) {
        Long only = Long.getLong("seed");
        long from = Long.getLong("from", 0);
        return only == null ? LongStream.range(from, from + of(seeds)) : LongStream.of(only);
    }

    /** Runs a simulation with each of the {@link #seeds}, and reports all that fail. */
    public static void forEachSeed(int seeds, LongConsumer simulation) {
        Assertions.assertAll(seeds(seeds).mapToObj(seed -> () -> withSeed(seed, simulation)));
    }

    /** Runs a simulation, and adds its seed to any failure. */
    public static void withSeed(long seed, LongConsumer simulation) {
        try {
            simulation.accept(seed);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("seed " + seed + ": " + failure, failure);
        }
    }

    /** Whether the seeds begin with 0. A few others may miss a rare case, so only then can a test require that it has occurred. */
    public static boolean hasDefaultSeeds() {
        return Long.getLong("seed") == null && Long.getLong("from", 0) == 0;
    }
}
