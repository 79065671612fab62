package io.omnipaxos.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.replica.Replica;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtocolPageTest {

    @Test
    void theExampleRunsAsPastedAndPrintsWhatThePageShows(@TempDir Path directory)
            throws IOException, InterruptedException, URISyntaxException {
        String page = Files.readString(repository().resolve("docs/internals/protocol.md"));
        String source = block(page, "java");
        Path file = Files.writeString(directory.resolve("ThreeNodes.java"), source);
        Path output = directory.resolve("output.txt");
        Path errors = directory.resolve("errors.txt");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path module = Path.of(Replica.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());

        // The launcher compiles a source file itself.
        Process process = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", module.toString(), file.toString())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES))
                    .as("the example ends")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(process.exitValue()).as("%s", Files.readString(errors)).isZero();
        assertThat(Files.readString(output)).isEqualToNormalizingNewlines(block(page, "text"));
        assertThat(source).doesNotContain("io.omnipaxos.internal");
    }

    private static String block(String page, String language) {
        List<String> blocks = Pattern.compile("```" + language + "\\R(.*?)```", Pattern.DOTALL)
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).as("blocks of %s", language).hasSize(1);
        return blocks.get(0);
    }

    private static Path repository() {
        Path start = Path.of("").toAbsolutePath();
        return Stream.iterate(start, Objects::nonNull, Path::getParent)
                .filter(directory -> Files.exists(directory.resolve("mvnw")))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("No directory above " + start + " contains mvnw"));
    }
}
