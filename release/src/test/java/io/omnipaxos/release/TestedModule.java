package io.omnipaxos.release;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Maven module with tests. It is read from its sources, because a stage compiles only some modules.
 *
 * @param omittedByQuickBuild the tag expression that the POMs exclude with {@code -Dquick}
 * @param sources the text of each test source
 */
record TestedModule(
        String artifactId,
        boolean isInQuickBuild,
        String omittedByQuickBuild,
        boolean hasFailsafe,
        Map<Path, String> sources) {

    /** Finds modules by their POM files, so that one that no build lists is found too. */
    static List<TestedModule> findAll(Path root) {
        String rootPom = read(root.resolve("pom.xml"));
        List<Path> quick = matches("<module>(.*?)</module>", rootPom.split("<profiles>")[0])
                .map(root::resolve)
                .toList();
        return files(root, "src|target|\\..+")
                .filter(file -> file.endsWith("pom.xml") && !read(file).contains("<packaging>pom<"))
                .map(pom -> of(pom, rootPom, quick.contains(pom.getParent())))
                .filter(module -> !module.sources.isEmpty())
                .toList();
    }

    private static TestedModule of(Path pom, String rootPom, boolean isInQuickBuild) {
        Path shared = pom.resolveSibling("../src/shared");
        String build = read(Files.exists(shared) ? pom.resolveSibling("../pom.xml") : pom);
        String omitted = first("(?s)<id>quick</id>.*?<tests.other-tags>(.*?)<", rootPom)
                .replace("${tests.not-quick}", first("<tests.not-quick>(.*?)<", build + rootPom));
        return new TestedModule(
                first("(?s)</parent>.*?<artifactId>(.*?)<", read(pom)),
                isInQuickBuild,
                omitted,
                build.contains("<goal>integration-test</goal>"),
                Stream.of(pom.resolveSibling("src/test"), shared)
                        .flatMap(directory -> files(directory, "resources"))
                        .filter(file -> file.toString().matches(".*\\.(java|kt)"))
                        .collect(Collectors.toMap(file -> file, TestedModule::read)));
    }

    /** Returns the first group of each match in the test sources. */
    Stream<String> find(String regex) {
        return sources.values().stream().flatMap(source -> matches(regex, source));
    }

    /** Returns whether the default patterns of Surefire or Failsafe include the class. */
    boolean includes(String className) {
        return className.matches("Test.*|.*Tests?") || (hasFailsafe && className.endsWith("IT"));
    }

    static Stream<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }

    private static String first(String regex, String text) {
        return matches(regex, text).findFirst().orElseThrow();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Stream<Path> files(Path path, String skippedNames) {
        File[] children = path.toFile().listFiles((directory, name) -> !name.matches(skippedNames));
        return children == null
                ? Stream.of(path)
                : Stream.of(children).flatMap(child -> files(child.toPath(), skippedNames));
    }
}
