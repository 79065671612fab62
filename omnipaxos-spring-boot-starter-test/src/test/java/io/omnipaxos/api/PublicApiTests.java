package io.omnipaxos.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.PatternMatchUtils;

/** Programs written against a release still compile and link, and no type or member becomes API by accident. */
class PublicApiTests {

    private static final Path RELEASED = Path.of("..", "omnipaxos-autoconfigure", "src", "released");
    private static final Path EXCLUSIONS = Path.of("src", "test", "resources", "api", "exclusions.txt");
    private static final Path NEW_TYPES = EXCLUSIONS.resolveSibling("new-types.txt");
    private static final Path NEW_MEMBERS = EXCLUSIONS.resolveSibling("new-members.txt");
    private static final String LAST_RELEASE = "0.6.0";

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", LAST_RELEASE})
    @Tag("long")
    @Tag("gate")
    void isCompatibleWithRelease(String release, @TempDir Path directory) throws Exception {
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

    @Test
    void everyExclusionHasAReason() throws IOException {
        assertThat(Files.readString(EXCLUSIONS).split("\n\n")).allMatch(paragraph -> paragraph.startsWith("# "));
    }

    @Test
    void releasedJarsMatchTheirChecksums() throws Exception {
        List<String> actual = new ArrayList<>();
        try (Stream<Path> files = Files.walk(RELEASED)) {
            for (Path jar :
                    files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                byte[] checksum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
                actual.add(HexFormat.of().formatHex(checksum) + "  "
                        + jar.getParent().getFileName() + "/" + jar.getFileName());
            }
        }

        assertThat(actual).containsExactlyInAnyOrderElementsOf(Files.readAllLines(RELEASED.resolve("SHA256SUMS")));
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
        try (Stream<Path> files = Files.list(RELEASED.resolve(release))) {
            return files.filter(PublicApiTests::isPublishedJar).toList();
        }
    }

    /** Returns the classes of all published modules. */
    private static List<Path> currentJars(Path directory) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            Path path = Path.of(entry);
            if (isPublishedJar(path)) {
                jars.add(path);
            } else if (path.endsWith("classes") && Files.isDirectory(path)) {
                jars.add(Jars.of(path, directory));
            }
        }
        return jars;
    }

    private static boolean isPublishedJar(Path file) {
        return file.getFileName().toString().matches("omnipaxos-.*\\.jar");
    }
}
