package io.omnipaxos;

import java.util.stream.LongStream;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * How much a test tries that does the same with many seeds or places: a share in every build, and all of them among the long
 * tests. Such a test has the tag {@code share}, with which both run it.
 *
 * <p>A test with the tag {@code seeded} must pass with any seeds. {@code -Dfrom=} sets the first one.
 */
public final class Share {

    /** Every build tries one case of so many. */
    public static final int ONE_OF = Integer.getInteger("tests.share", 1);

    private Share() {}

    /** How many seeds to run of these; {@code -Dseeds=} says another number. */
    public static long of(long seeds) {
        return Long.getLong("seeds", Math.max(1, seeds / ONE_OF));
    }

    /** Returns the first seed, which is the usual one unless {@code -Dfrom=} is set. */
    public static long from(long usual) {
        return Long.getLong("from", usual);
    }

    /** Returns consecutive seeds, beginning with {@link #from}. */
    public static LongStream seeds(long usualFirst, long count) {
        return LongStream.range(from(usualFirst), from(usualFirst) + count);
    }

    /** Runs a test with consecutive seeds, usually from 0. A failure names its seed. */
    public static void forEachSeed(long count, ThrowingConsumer<Long> test) {
        forEachSeed(seeds(0, count), test);
    }

    /** Runs a test with each of the seeds. A failure names its seed. */
    public static void forEachSeed(LongStream seeds, ThrowingConsumer<Long> test) {
        seeds.forEach(seed -> {
            try {
                test.accept(seed);
            } catch (Throwable failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        });
    }
}
