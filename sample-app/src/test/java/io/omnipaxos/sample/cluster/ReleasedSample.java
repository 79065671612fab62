package io.omnipaxos.sample.cluster;

import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The sample of the last release, with the nodes of that release. The libraries of Spring are those of the tests. */
public final class ReleasedSample {

    private ReleasedSample() {}

    /** Returns the command that starts it. */
    public static JavaCommand command() {
        Stream<Path> thirdParties = Repository.classPath()
                .filter(entry -> entry.toString().endsWith(".jar"))
                // The released sample would not start with JDBC auto-configuration and no database.
                .filter(jar -> !jar.getFileName().toString().matches("(omnipaxos|sample-app|spring-boot-jdbc)-.*"));
        List<String> classPath = Stream.concat(jarsIn(Releases.directory()), thirdParties)
                .map(jar -> jar.toAbsolutePath().toString())
                .toList();
        return ArchivedLibraries.command(classPath, "io.omnipaxos.sample.SampleApplication");
    }

    /** Returns the command that starts an application of the tests on that release. */
    public static JavaCommand command(Class<?> application) {
        Stream<Path> others = Repository.classPath()
                .filter(entry -> entry.endsWith(Path.of("sample-app", "target", "test-classes"))
                        || entry.getFileName().toString().matches("(?!omnipaxos-|sample-app-).*\\.jar"));
        List<String> classPath = Stream.concat(jarsIn(Releases.directory()), others)
                .map(entry -> entry.toAbsolutePath().toString())
                .toList();
        return ArchivedLibraries.command(classPath, application.getName());
    }

    private static Stream<Path> jarsIn(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList().stream();
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }
}
