package io.omnipaxos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A clone of the last commit, in which nothing has been built.
 *
 * @param localRepository where Maven writes, initially empty
 * @param cache what Maven reads before it downloads: the user's local repository without {@code io.omnipaxos}
 */
record FreshClone(Path root, Path localRepository, Path cache) {

    static FreshClone in(Path directory) throws IOException {
        FreshClone clone =
                new FreshClone(directory.resolve("clone"), directory.resolve("repository"), directory.resolve("cache"));
        ChildProcess.start(
                        new ProcessBuilder("git", "clone", Repository.file("").toString(), clone.root.toString()),
                        directory.resolve("git.log"))
                .awaitSuccess();
        Path ofUser = Path.of(System.getProperty("local.repository"));
        linkAllExcept("io", ofUser, clone.cache);
        linkAllExcept("omnipaxos", ofUser.resolve("io"), clone.cache.resolve("io"));
        return clone;
    }

    private static void linkAllExcept(String name, Path source, Path target) throws IOException {
        Files.createDirectories(target);
        try (Stream<Path> children = Files.isDirectory(source) ? Files.list(source) : Stream.empty()) {
            for (Path child : children.filter(each -> !each.endsWith(name)).toList()) {
                Files.createSymbolicLink(target.resolve(child.getFileName()), child);
            }
        }
    }

    /** JUnit would log a warning for each link when it deletes the directory. */
    void removeLinks() throws IOException {
        try (Stream<Path> files = Files.walk(cache)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
            }
        }
    }

    /** Returns the first group of the only match in the README. */
    String findInReadme(String regex) {
        List<String> found = TestedModule.matches(regex, TestedModule.read(root.resolve("README.md")))
                .toList();
        assertThat(found).as("%s in the README", regex).hasSize(1);
        return found.get(0);
    }

    String readmeBlock(String language) {
        return findInReadme("(?s)```" + language + "\\R(.*?)```");
    }

    /** Prepares a command as it is typed. The environment selects the repositories. */
    ProcessBuilder shell(String command, Path directory) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command).directory(directory.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.matches("MAVEN_(BASEDIR|PROJECTBASEDIR)"));
        environment.put("MAVEN_ARGS", "-Dmaven.repo.local=" + localRepository + " -Dmaven.repo.local.tail=" + cache);
        return builder;
    }
}
