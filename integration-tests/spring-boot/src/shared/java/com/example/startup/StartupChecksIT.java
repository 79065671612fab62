package com.example.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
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
        assertThat(java(Map.of("SPRING_OMNIPAXOS_MODE", "database"), MAIN))
                .contains(FAILED, "SPRING_OMNIPAXOS_MODE is ignored: the property is called omnipaxos.mode");
    }

    @Test
    void anAotProcessedApplicationStartsOnlyWithPropertiesThatSelectItsBeans() throws Exception {
        processAheadOfTime();
        String[] start = {"-Dspring.aot.enabled=true", MAIN};

        assertThat(java(Map.of("OMNIPAXOS_MODE", "embedded"), start))
                .contains("Starting AOT-processed", "health indicator: true");
        String refusal =
                java(Map.of("OMNIPAXOS_MODE", "database", "MANAGEMENT_HEALTH_OMNIPAXOSSYNC_ENABLED", "true"), start);
        assertThat(refusal)
                .contains(FAILED, "omnipaxos.mode is DATABASE", "process-aot")
                .doesNotContain("management.health.omnipaxos-sync.enabled");
    }

    private void processAheadOfTime() throws Exception {
        String output = java(
                Map.of(),
                SpringApplicationAotProcessor.class.getName(),
                MAIN,
                "sources",
                "resources",
                "classes",
                "com.example",
                "startup");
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

    /** Runs a JVM to its end and returns its output. */
    private String java(Map<String, String> variables, String... arguments) throws Exception {
        Path log = Files.createTempFile(directory, "java", ".log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Domnipaxos.storage.type=memory",
                "-cp",
                classPath()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(variables);
        Process process = builder.start();
        try {
            process.waitFor();
        } finally {
            process.destroyForcibly();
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
