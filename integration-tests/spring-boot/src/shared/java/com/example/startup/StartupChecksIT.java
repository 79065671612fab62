package com.example.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.JavaCommand;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** The checks of properties that depend on Spring Boot's conditions, code generation and property sources. */
@Timeout(300)
class StartupChecksIT {

    private static final String FAILED = "APPLICATION FAILED TO START";
    private static final String MAIN = StartupApplication.class.getName();

    @TempDir
    private Path directory;

    @Test
    void aMisplacedModeFailsTheStartup() throws Exception {
        assertThat(run(java(MAIN), Map.of("SPRING_OMNIPAXOS_MODE", "database")))
                .contains(FAILED, "SPRING_OMNIPAXOS_MODE is ignored: the property is called omnipaxos.mode");
    }

    @Test
    void anAotProcessedApplicationStartsOnlyWithPropertiesThatSelectItsBeans() throws Exception {
        processAheadOfTime();
        JavaCommand start = java(MAIN).options("-Dspring.aot.enabled=true");

        assertThat(run(start, Map.of("OMNIPAXOS_MODE", "embedded")))
                .contains("Starting AOT-processed", "health indicator: true");
        String refusal =
                run(start, Map.of("OMNIPAXOS_MODE", "database", "MANAGEMENT_HEALTH_OMNIPAXOSSYNC_ENABLED", "true"));
        assertThat(refusal)
                .contains(FAILED, "omnipaxos.mode is DATABASE", "process-aot")
                .doesNotContain("management.health.omnipaxos-sync.enabled");
    }

    private void processAheadOfTime() throws Exception {
        JavaCommand processor = java(SpringApplicationAotProcessor.class.getName())
                .arguments(MAIN, "sources", "resources", "classes", "com.example", "startup");
        String output = run(processor, Map.of());
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-cp",
                classPath(),
                "-d",
                directory.resolve("classes").toString()));
        try (Stream<Path> files = Files.walk(directory)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(System.out, System.err, arguments.toArray(String[]::new)))
                .as(output)
                .isZero();
    }

    private JavaCommand java(String main) throws Exception {
        return JavaCommand.of(main, classPath())
                .options("-Xmx256m", "-Domnipaxos.storage.type=memory")
                .directory(directory);
    }

    /** Runs a JVM to its end and returns its output. */
    private String run(JavaCommand command, Map<String, String> variables) throws Exception {
        Path log = Files.createTempFile(directory, "java", ".log");
        try (ChildProcess process = command.variables(variables).start(log)) {
            process.awaitExit(Duration.ofMinutes(5));
        }
        return Files.readString(log);
    }

    private String classPath() throws Exception {
        return String.join(
                File.pathSeparator,
                directory.resolve("classes").toString(),
                directory.resolve("resources").toString(),
                Path.of("target", "test-classes").toAbsolutePath().toString(),
                Files.readString(Path.of("target", "classpath.txt")));
    }
}
