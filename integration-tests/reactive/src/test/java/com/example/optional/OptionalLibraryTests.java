package com.example.optional;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
        String classPath = JavaCommand.classPath(Repository.classPath()
                .filter(entry -> !entry.getFileName().toString().matches(".*(" + absentJars + ").*")));
        JavaCommand command = JavaCommand.of(application.getName(), classPath)
                .options("-Xlog:class+load:file=classes.log")
                .arguments("--spring.main.web-application-type=none", "--omnipaxos.scheduling.record-runs=true")
                .directory(directory);
        Path log = directory.resolve("application.log");
        try (ChildProcess process = command.start(log)) {
            assertThat(process.awaitExit(Duration.ofMinutes(2)))
                    .as(() -> ChildProcess.tail(log))
                    .isZero();
        }
        return Files.readString(directory.resolve("classes.log"));
    }
}
