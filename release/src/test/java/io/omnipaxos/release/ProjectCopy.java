package io.omnipaxos.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** A copy of the project's sources, in which Maven runs without writing to the user's local repository. */
record ProjectCopy(Path root) {

    record Result(int exitCode, String output) {}

    static ProjectCopy in(Path directory) throws IOException {
        copy(Path.of(".."), directory);
        return new ProjectCopy(directory);
    }

    static void copy(Path source, Path target) throws IOException {
        if (!Files.isDirectory(source)) {
            Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
            return;
        }
        Files.createDirectories(target);
        try (Stream<Path> children = Files.list(source)) {
            for (Path child : children.filter(ProjectCopy::isSource).toList()) {
                copy(child, target.resolve(child.getFileName()));
            }
        }
    }

    private static boolean isSource(Path path) {
        return !Files.exists(path.resolveSibling("pom.xml"))
                || !List.of(".git", "target", "dependency-reduced-pom.xml", "omnipaxos-demo")
                        .contains(path.getFileName().toString());
    }

    /** Runs the Maven wrapper on one thread. It reads the user's local repository, but writes to the given one. */
    Result run(List<String> arguments, Map<String, String> environment, Path localRepository)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(root.resolve(OS.WINDOWS.isCurrentOs() ? "mvnw.cmd" : "mvnw").toString());
        command.addAll(arguments);
        command.addAll(List.of(
                "-T1",
                "-ntp",
                "-Dmaven.repo.local=" + localRepository,
                "-Dmaven.repo.local.tail=" + System.getProperty("local.repository")));
        Path log = Files.createTempFile(root, "maven", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("MAVEN_(ARGS|BASEDIR|PROJECTBASEDIR|GPG_.*)"));
        builder.environment().putAll(environment);
        Process maven = builder.start();
        try {
            if (!maven.waitFor(20, TimeUnit.MINUTES)) {
                throw new AssertionError("Maven did not finish:\n" + Files.readString(log));
            }
            return new Result(maven.exitValue(), Files.readString(log));
        } finally {
            maven.descendants().forEach(ProcessHandle::destroyForcibly);
            maven.destroyForcibly();
        }
    }
}
