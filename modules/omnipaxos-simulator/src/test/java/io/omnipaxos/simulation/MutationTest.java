package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.QuietNodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each deliberate defect fits the sources of today, and random scenarios find it: what is not found would be a check that
 * is missing. Some of them with {@code -Dmutation=} and a regular expression. With {@code -Druns=} each is searched for that
 * often, every time from another first seed, and the median of the seeds that it took is printed.
 *
 * <p>Each defect is compiled into a copy of the library, and must be found within the seeds of the long tests. The
 * seed in {@code mutation-seeds.properties} is tried first, and the search runs only if that seed no longer finds the
 * defect.
 *
 * <p>Random scenarios do not find these defects within 20,000 seeds, so their rules rest on their own tests and on
 * reasoning:
 *
 * <ul>
 *   <li>A log synchronization that responds to an older promise, even if it truncates acknowledged entries. The
 *       missing entries are resent immediately.
 *   <li>A lease that is not shortened for clock drift. It needs two clocks at opposite ends of their bound, and a
 *       successor that is ready within 2 % of a lease. {@code ClockDriftTest} does find a split brain with 40 % drift
 *       and a configured bound of 1 %, and none within the bound.
 *   <li>Members that do not share the storage identities they know. Random scenarios lose only disks that all members
 *       know ({@code IntroductionsTest}).
 *   <li>Grants that are repeated after a release, and pieces that are learned across a gap. Other rules compensate
 *       for them.
 *   <li>A new leader that adopts an older log, or a candidate that keeps promises after its log has changed. Without
 *       a second defect, entries are compared before anything is decided wrongly ({@code AdoptionTest}).
 *   <li>An uncommitted suffix that is kept in the next configuration ({@code ReplicaLogTest}).
 *   <li>In database mode, within 3,000 seeds: a session that is closed before the deletion of its row is confirmed,
 *       and a row that is deleted despite a renewal after the last poll ({@code SessionWatchTest}).
 * </ul>
 */
@QuietNodes
@Tag("component")
class MutationTest {

    private static final long SEEDS = Long.getLong("seeds", FirstScenariosTest.SEEDS + RandomScenariosTest.SEEDS);
    private static final int RUNS = Integer.getInteger("runs", 1);
    private static final int PORTION = 100;
    private static final int THREADS = Runtime.getRuntime().availableProcessors();

    @ParameterizedTest
    @EnumSource
    void fitsTheSources(Mutation mutation) throws IOException {
        assumeTrue(isChosen(mutation));
        assertThat(Mutant.edited(mutation.name(), mutation.edits())).isNotEmpty();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void isFound(Mutation mutation, @TempDir Path directory) throws IOException {
        assumeTrue(isChosen(mutation));
        Mutant mutant = Mutant.of(mutation, directory);
        if (RUNS == 1 && isFoundByRecordedSeed(mutation, mutant)) {
            return;
        }
        long[] needed = new long[RUNS];
        for (int run = 0; run < RUNS; run++) {
            needed[run] = seedsUntilFound(mutation, mutant, mutation.firstSeed() + run * SEEDS);
        }
        Arrays.sort(needed);
        System.out.printf("%-50s %d seeds, the median of %s%n", mutation, needed[RUNS / 2], Arrays.toString(needed));
        assertThat(needed[RUNS / 2]).as("%s, within %d seeds", mutation, SEEDS).isLessThanOrEqualTo(SEEDS);
    }

    private static boolean isChosen(Mutation mutation) {
        return mutation.name().matches(System.getProperty("mutation", ".*"));
    }

    /** A seed that found the defect before usually finds it again, which saves the search. */
    private static boolean isFoundByRecordedSeed(Mutation mutation, Mutant mutant) throws IOException {
        Properties seeds = new Properties();
        try (InputStream file = MutationTest.class.getResourceAsStream("/mutation-seeds.properties")) {
            seeds.load(file);
        }
        long seed = Long.parseLong(seeds.getProperty(mutation.name(), "-1"));
        boolean isSearched = seed >= mutation.firstSeed() && seed < mutation.firstSeed() + SEEDS;
        String found = isSearched ? mutant.find(seed, 1, 1) : null;
        if (found == null) {
            return false;
        }
        assertThat(found).startsWith("seed " + seed + ": ");
        System.out.printf("%-50s %s%n", mutation, found.lines().findFirst().orElseThrow());
        return true;
    }

    /** How many seeds it takes, more than there are if it is not found. */
    private static long seedsUntilFound(Mutation mutation, Mutant mutant, long from) {
        for (long seed = from; seed < from + SEEDS; seed += PORTION) {
            String found = mutant.find(seed, PORTION, THREADS);
            if (found != null) {
                String first = found.lines().findFirst().orElse("");
                System.out.printf("%-50s %s%n", mutation, first);
                return Long.parseLong(first.replaceAll("seed (\\d+): .*", "$1")) - from + 1;
            }
        }
        System.out.printf("%-50s not found from seed %d on%n", mutation, from);
        return SEEDS + 1;
    }
}
