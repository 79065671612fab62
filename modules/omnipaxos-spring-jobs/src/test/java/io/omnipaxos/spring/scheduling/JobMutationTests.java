package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The random scenarios find each {@link JobMutation}. It is compiled and loaded beside the right code. Its recorded seed is tried
 * first, and the other seeds only if that no longer finds it. {@code -Dmutation=} selects some with a regular expression.
 */
class JobMutationTests {

    static Stream<JobMutation> mutations() {
        return Stream.of(JobMutation.values())
                .filter(mutation -> mutation.name().matches(System.getProperty("mutation", ".*")));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void fitsTheSource(JobMutation mutation) throws IOException {
        assertThat(mutation.change.source()).isNotEmpty();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutations")
    void isFound(JobMutation mutation, @TempDir Path directory) throws Exception {
        try (EngineChange.Loader engine = mutation.change.load(directory)) {
            Optional<String> found = LongStream.concat(
                            LongStream.of(mutation.seed),
                            LongStream.range(0, Integer.getInteger("seeds", RandomJobsTests.SEEDS)))
                    .mapToObj(seed -> violation(engine, seed))
                    .filter(Objects::nonNull)
                    .findFirst();
            System.out.printf("%-45s %.80s%n", mutation, found.orElse("not found"));
            assertThat(found).as(mutation.name()).isPresent();
        }
    }

    private static String violation(EngineChange.Loader engine, long seed) {
        try {
            List<?> unused = engine.run(seed);
            return null;
        } catch (AssertionError violation) {
            return violation.getMessage().lines().findFirst().orElseThrow();
        }
    }
}
