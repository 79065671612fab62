package io.omnipaxos.faults.cluster;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A version of the library, as the class path of a node process. */
public record Release(String name, List<Path> classPath) {

    public static Release current() {
        return new Release("current", Repository.classPath().toList());
    }

    /** Returns the class path of an application that does not have the library. */
    public static Release absent() {
        return new Release(
                "absent",
                current().classPath.stream().filter(entry -> !isLibrary(entry)).toList());
    }

    /** Replaces the library with the jars in a directory. */
    public static Release recorded(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException(directory + " is not a directory. Use the one that .ci/releases prints");
        }
        try (Stream<Path> files = Files.list(directory.toAbsolutePath())) {
            List<Path> jars = files.filter(Release::isLibrary).toList();
            if (jars.isEmpty()) {
                throw new IllegalArgumentException(directory + " contains no jars of the library");
            }
            Stream<Path> others = absent().classPath.stream().map(MovedClasses::forLastRelease);
            return new Release(
                    directory.getFileName().toString(),
                    Stream.concat(jars.stream(), others).toList());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A node needs neither of the artifacts for tests. */
    private static boolean isLibrary(Path entry) {
        return Repository.isLibrary(entry)
                && !entry.toString().matches(".*omnipaxos-(spring-boot-starter-test|storage-contract).*");
    }

    /** Returns the statements of one of this release's SQL scripts, for tables with another prefix. */
    List<String> statements(String file, String prefix) {
        try (URLClassLoader loader = new URLClassLoader(urls(), null);
                InputStream script = loader.getResourceAsStream("io/omnipaxos/spring/" + file)) {
            String sql = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            return List.of(sql.replaceAll("(?m)^--.*", "")
                    .replace("omnipaxos_", prefix)
                    .strip()
                    .split(";"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    URL[] urls() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }
}
