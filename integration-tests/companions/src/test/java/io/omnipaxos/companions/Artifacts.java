package io.omnipaxos.companions;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The class path of one application: of all files that the tests have on theirs, those that its artifacts need.
 *
 * <p>Which artifact needs which others is in the tree that the build writes, {@code dependency:tree -Dverbose}.
 */
final class Artifacts {

    /** Depth, name, classifier if there is one, and version; what has been listed before stands in parentheses. */
    private static final Pattern LINE =
            Pattern.compile("([ |+\\\\-]*)\\(?[^:]+:([^:]+):jar:(?:([^:]+):)?([^:]+):(?:compile|runtime|test)\\b.*");

    private static final int COLUMNS_OF_A_LEVEL = 3;

    private final Map<String, Set<String>> needs = new HashMap<>();
    private final Map<String, String> artifacts = new HashMap<>();

    Artifacts(Path tree) throws IOException {
        List<String> above = new ArrayList<>();
        for (String line : Files.readAllLines(tree)) {
            Matcher artifact = LINE.matcher(line);
            if (artifact.matches()) {
                String name = artifact.group(2);
                String classifier = artifact.group(3) == null ? "" : "-" + artifact.group(3);
                artifacts.put(name + "-" + artifact.group(4) + classifier + ".jar", name);
                int depth = artifact.group(1).length() / COLUMNS_OF_A_LEVEL;
                above.subList(depth - 1, above.size()).clear();
                if (depth > 1) {
                    needs.computeIfAbsent(above.get(depth - 2), first -> new HashSet<>())
                            .add(name);
                }
                above.add(name);
            }
        }
    }

    /** The files of these artifacts and of all that they need, in the order of the whole class path. */
    List<URL> filesOf(Collection<String> names) throws IOException {
        Set<String> needed = new HashSet<>();
        Deque<String> open = new ArrayDeque<>();
        names.forEach(name -> open.add(present(name)));
        while (!open.isEmpty()) {
            String name = open.pop();
            if (needed.add(name)) {
                open.addAll(needs.getOrDefault(name, Set.of()));
            }
        }
        List<URL> files = new ArrayList<>();
        Set<String> missing = new HashSet<>(needed);
        for (Path file : Repository.classPath().toList()) {
            if (needed.contains(artifactOf(file))) {
                files.add(file.toUri().toURL());
                missing.remove(artifactOf(file));
            }
        }
        if (!missing.isEmpty()) {
            throw new IllegalStateException("Not on the class path of the tests: " + missing);
        }
        return files;
    }

    private String present(String alternatives) {
        return Stream.of(alternatives.split("\\|", -1))
                .filter(artifacts::containsValue)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Not in the pom.xml of this module: " + alternatives));
    }

    /** A module of this build that is not packaged yet is its directory {@code target/classes}. */
    private String artifactOf(Path file) {
        return file.endsWith(Path.of("target", "classes"))
                ? file.getName(file.getNameCount() - 3).toString()
                : artifacts.getOrDefault(String.valueOf(file.getFileName()), "");
    }
}
