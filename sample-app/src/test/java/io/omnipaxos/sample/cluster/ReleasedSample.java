package io.omnipaxos.sample.cluster;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sample of a release, with the nodes of that release. What only they need is put beside it by the build; the
 * libraries of Spring are those of the tests.
 */
public final class ReleasedSample {

    private static final Path LIBRARIES = Path.of("target", "released-libraries");
    private static final Path TEMPORARY = Path.of("target", "released-temporary");

    private ReleasedSample() {}

    /** The arguments of {@code java} that start it. */
    public static List<String> command(String version) {
        Stream<Path> thirdParties = Repository.classPath()
                .filter(entry -> entry.toString().endsWith(".jar"))
                // The released samples would not start with JDBC auto-configuration and no database.
                .filter(jar -> !jar.getFileName().toString().matches("(omnipaxos|sample-app|spring-boot-jdbc)-.*"));
        List<String> classPath = Stream.of(jarsIn(Repository.release(version)), jarsIn(LIBRARIES), thirdParties)
                .flatMap(jars -> jars)
                .map(jar -> jar.toAbsolutePath().toString())
                .toList();
        List<String> command = new ArrayList<>();
        // Release 0.1.0 refuses data below the temporary directory, where the project itself may lie.
        command.add("-Djava.io.tmpdir=" + made(TEMPORARY).toAbsolutePath());
        command.addAll(ArchivedLibraries.command(classPath, "io.omnipaxos.sample.SampleApplication"));
        return command;
    }

    private static Path made(Path directory) {
        try {
            return Files.createDirectories(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static Stream<Path> jarsIn(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList().stream();
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }
}
