package com.example.optional;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each annotation in a process without the optional libraries, where any use of their classes would fail. */
@Tag("long")
class OptionalLibraryTests {

    @TempDir
    Path directory;

    @Test
    void blockingCodeNeedsNeitherKotlinNorReactor() throws IOException {
        assertThat(run("kotlin|reactor|reactive-streams|webflux|context-propagation", BlockingApplication.class))
                .doesNotContainPattern("\\] (kotlinx?|reactor|org\\.reactivestreams)\\.");
    }

    @Test
    void reactorDoesNotNeedKotlin() throws IOException {
        assertThat(run("kotlin", ReactorApplication.class))
                .contains("] reactor.")
                .doesNotContainPattern("\\] kotlinx?\\.");
    }

    /** Returns the log of loaded classes. */
    private String run(String absentJars, Class<?> application) throws IOException {
        List<String> command = ChildProcess.java();
        command.addAll(List.of(
                "-Xlog:class+load:file=classes.log",
                "-cp",
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> !new File(entry).getName().matches(".*(" + absentJars + ").*"))
                        .collect(Collectors.joining(File.pathSeparator)),
                application.getName(),
                "--spring.main.web-application-type=none",
                "--omnipaxos.scheduling.record-runs=true"));
        Path log = directory.resolve("application.log");
        try (ChildProcess process =
                ChildProcess.start(new ProcessBuilder(command).directory(directory.toFile()), log)) {
            assertThat(process.awaitExit(Duration.ofMinutes(2)))
                    .as(() -> ChildProcess.tail(log))
                    .isZero();
        }
        return Files.readString(directory.resolve("classes.log"));
    }
}
