package io.omnipaxos.compatibility;

import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.fixtures.Repository;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A version of the library. */
record Library(String version) {

    private static final String CURRENT = "current";

    static Library lastRelease() {
        return new Library(Releases.last());
    }

    static Library current() {
        return new Library(CURRENT);
    }

    List<Path> jars() {
        if (version.equals(CURRENT)) {
            return Repository.classPath().filter(Repository::isLibrary).toList();
        }
        return Stream.of(Releases.directory().toFile().listFiles())
                .map(File::toPath)
                .filter(jar -> Repository.isLibrary(jar) && !jar.toString().contains("omnipaxos-storage-contract-"))
                .sorted()
                .toList();
    }

    /** Returns a class path with the given directories, only this version of the library, and the other test dependencies except the Kotlin compiler. */
    String classPath(List<Path> directories) {
        return Stream.of(
                        directories.stream(),
                        jars().stream(),
                        Repository.classPath().filter(entry -> !Repository.isLibrary(entry)))
                .flatMap(entries -> entries)
                .map(Path::toString)
                .filter(entry -> !entry.matches(".*kotlin-\\w+-embeddable.*"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Override
    public String toString() {
        return version;
    }
}
