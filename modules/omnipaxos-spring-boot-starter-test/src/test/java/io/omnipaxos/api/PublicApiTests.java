package io.omnipaxos.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ApiPage;
import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.PatternMatchUtils;

/** Programs written against a release still compile and link, and no type or member becomes API by accident. */
class PublicApiTests {

    private static final Path EXCLUSIONS = Path.of("src", "test", "resources", "api", "exclusions.txt");
    private static final Path NEW_TYPES = EXCLUSIONS.resolveSibling("new-types.txt");
    private static final Path NEW_MEMBERS = EXCLUSIONS.resolveSibling("new-members.txt");
    private static final String LAST_RELEASE = Releases.last();

    static List<String> earlierReleases() {
        return Releases.earlierFrom("0.1.0");
    }

    @Test
    @Tag("long")
    @Tag("gate")
    void isCompatibleWithTheLastRelease(@TempDir Path directory) throws Exception {
        assertCompatibleWith(LAST_RELEASE, directory);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("long")
    @Tag("releases")
    void isCompatibleWithAnEarlierRelease(String release, @TempDir Path directory) throws Exception {
        assertCompatibleWith(release, directory);
    }

    private static void assertCompatibleWith(String release, Path directory) throws Exception {
        Set<String> found = ApiComparison.incompatibilities(jarsOf(release), currentJars(directory));
        found.removeIf(excluded());

        assertThat(found)
                .withFailMessage(
                        "These changes break programs written against %s. Keep the old signature next to the new one, and give new interface methods a default:%n%s",
                        release, String.join("\n", found))
                .isEmpty();
    }

    @Test
    void everyNewPublicTypeIsListed(@TempDir Path directory) throws Exception {
        Set<String> found = ApiComparison.newPublicTypes(jarsOf(LAST_RELEASE), currentJars(directory));
        found.removeIf(excluded());

        assertThat(found)
                .as(
                        "Public types added since %s. Make a type package-private or move it below io.omnipaxos.internal. If users need it, list it in %s",
                        LAST_RELEASE, NEW_TYPES)
                .containsExactlyInAnyOrder(entriesOf(NEW_TYPES));
        assertThat(found)
                .as("New public types, which %s must cover", ApiPage.PATH)
                .allMatch(ApiPage.read()::covers);
    }

    @Test
    void everyNewPublicMemberIsListed(@TempDir Path directory) throws Exception {
        Set<String> found = ApiComparison.newPublicMembers(jarsOf(LAST_RELEASE), currentJars(directory));
        found.removeIf(excluded());

        assertThat(found)
                .as(
                        "Public and protected members added to the types of %s. Make a member package-private or move it to a type below io.omnipaxos.internal. If users need it, list it in %s",
                        LAST_RELEASE, NEW_MEMBERS)
                .containsExactlyInAnyOrder(entriesOf(NEW_MEMBERS));
    }

    /** A module that is missing here could gain API, or lose what no recorded release has, without notice. */
    @Test
    void everyPublishedModuleIsCompared(@TempDir Path directory) throws IOException {
        Set<String> compared = new HashSet<>();
        for (Path jar : currentJars(directory)) {
            try (JarFile file = new JarFile(jar.toFile())) {
                file.stream().forEach(entry -> compared.add("/" + entry.getName()));
            }
        }

        assertThat(Repository.sources("main").map(source -> source.toUri().getPath()))
                .hasSizeGreaterThan(1000)
                .filteredOn(source -> !source.endsWith("/package-info.java"))
                .allMatch(source -> compared.contains(source.replaceAll(".*/src/main/java(.*)java", "$1class")));
    }

    @Test
    void everyExclusionHasAReason() throws IOException {
        assertThat(Files.readString(EXCLUSIONS).split("\n\n")).allMatch(paragraph -> paragraph.startsWith("# "));
    }

    @Test
    void theLastReleaseHasItsRecordedClasses() throws Exception {
        assertHasItsRecordedClasses(LAST_RELEASE);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("long")
    @Tag("releases")
    void anEarlierReleaseHasItsRecordedClasses(String release) throws Exception {
        assertHasItsRecordedClasses(release);
    }

    /** Leaves out the bytes, and the classes that the compiler numbers, because both differ between compilers. */
    private static void assertHasItsRecordedClasses(String release) throws Exception {
        Path directory = Repository.release(release);
        Set<String> classes = new TreeSet<>();
        try (Stream<Path> jars = Files.list(directory)) {
            for (Path jar :
                    jars.filter(file -> file.toString().endsWith(".jar")).toList()) {
                try (JarFile file = new JarFile(jar.toFile())) {
                    file.stream()
                            .map(JarEntry::getName)
                            .filter(name -> name.endsWith(".class") && !name.matches(".*\\$\\d.*"))
                            .forEach(name -> classes.add(jar.getFileName() + "/" + name));
                }
            }
        }
        byte[] digest = MessageDigest.getInstance("SHA-256")
                .digest(String.join("\n", classes).getBytes(StandardCharsets.UTF_8));

        assertThat(HexFormat.of().formatHex(digest, 0, 16))
                .as(
                        "The digest of the classes in %s, which %s records. To build them again, delete that directory",
                        directory, Releases.TABLE)
                .isEqualTo(Releases.digestOf(release));
    }

    private static Predicate<String> excluded() throws IOException {
        String[] patterns = entriesOf(EXCLUSIONS);
        return line -> PatternMatchUtils.simpleMatch(patterns, line);
    }

    private static String[] entriesOf(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toArray(String[]::new);
    }

    private static List<Path> jarsOf(String release) throws IOException {
        try (Stream<Path> files = Files.list(Repository.release(release))) {
            return files.filter(Repository::isLibrary).toList();
        }
    }

    /** Returns the classes of all published modules. */
    private static List<Path> currentJars(Path directory) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (Path entry : Repository.classPath().filter(Repository::isLibrary).toList()) {
            jars.add(Files.isDirectory(entry) ? Jars.of(entry, directory) : entry);
        }
        return jars;
    }
}
