package io.omnipaxos.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.internal.log.database.DatabaseSimulation;
import io.omnipaxos.internal.log.database.LockSimulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A seed gives the same run in each simulator, so that a failure can be replayed. */
@QuietNodes
@Tag("seeded")
class DeterminismTest {

    @Test
    void aSeedGivesTheSameRunTwice() {
        assertThat(checksums(1)).containsExactlyElementsOf(checksums(1));
    }

    /** The hash codes of enums and the order of immutable sets differ only between processes. */
    @Test
    @Tag("long")
    void aSeedGivesTheSameRunInAnotherProcess(@TempDir Path directory) throws Exception {
        long seeds = Share.of(10);
        Path result = directory.resolve("checksums");
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dfrom=" + Share.from(0),
                        "-cp",
                        System.getProperty("java.class.path"),
                        DeterminismTest.class.getName(),
                        result.toString(),
                        Long.toString(seeds))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            List<String> own = checksums(seeds);

            assertThat(other.waitFor(10, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readAllLines(result)).containsExactlyElementsOf(own);
        } finally {
            other.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws IOException {
        Files.write(Path.of(arguments[0]), checksums(Long.parseLong(arguments[1])));
    }

    private static List<String> checksums(long seeds) {
        List<String> runs = new ArrayList<>();
        Share.forEachSeed(seeds, seed -> {
            long operatorSeed = Scenario.FIRST_OPERATOR_SEED + seed;
            runs.add("operators, seed " + operatorSeed + ": "
                    + Scenario.random(operatorSeed).run().hashCode());
            runs.add(checksum("cluster", seed, reader -> transcribe(Scenario.random(seed), reader)));
            runs.add(checksum("sessions", seed, reader -> SessionSimulation.transcribe(seed, reader)));
            runs.add(checksum("database", seed, reader -> DatabaseSimulation.transcribe(seed, false, reader)));
            runs.add(checksum("database sessions", seed, reader -> DatabaseSimulation.transcribe(seed, true, reader)));
            runs.add(checksum("locks", seed, reader -> LockSimulation.transcribe(seed, reader)));
        });
        return runs;
    }

    private static void transcribe(Scenario scenario, Consumer<String> reader) {
        Simulation simulation = new Simulation(scenario.settings());
        simulation.transcribe(reader);
        scenario.runUnattended(simulation);
    }

    private static String checksum(String simulator, long seed, Consumer<Consumer<String>> run) {
        CRC32 checksum = new CRC32();
        run.accept(line -> checksum.update(line.getBytes(UTF_8)));
        assertThat(checksum.getValue()).as("the transcript of %s", simulator).isNotZero();
        return simulator + ", seed " + seed + ": " + checksum.getValue();
    }
}
