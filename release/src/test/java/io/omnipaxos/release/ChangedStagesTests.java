package io.omnipaxos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code .ci/run changed} selects the extended stages by {@code .ci/paths}. */
@Tag("long")
@Tag("gate")
class ChangedStagesTests {

    private static final Path ROOT = Repository.file("");

    @TempDir
    private Path logs;

    @Nested
    class Table {

        private final List<List<String>> rows = TestedModule.read(ROOT.resolve(".ci/paths"))
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.split("\\s+")))
                .toList();

        @Test
        void exactlyTheExtendedStagesHavePaths() throws IOException {
            assertThat(rows.stream().map(row -> row.get(0)).distinct())
                    .containsExactlyElementsOf(run(ROOT, ".ci/run", "--list", "extended"));
        }

        @Test
        void everyPathMatchesAFile() {
            assertThat(paths().distinct())
                    .allSatisfy(path -> assertThat(run(ROOT, "git", "ls-files", path))
                            .as(path)
                            .isNotEmpty());
        }

        @Test
        void everySourceFileBelongsToAStage() throws IOException {
            String[] command = Stream.concat(
                            Stream.of("git", "ls-files", "*/src/*"), paths().map(path -> ":(exclude)" + path))
                    .toArray(String[]::new);

            assertThat(run(ROOT, command)).isEmpty();
        }

        private Stream<String> paths() {
            return rows.stream().flatMap(row -> row.stream().skip(1));
        }
    }

    @Nested
    class Script {

        private static final String BENCHMARK = "benchmarks/Benchmark.java";

        @TempDir
        private Path repository;

        @BeforeEach
        void createRepository() throws IOException {
            ProjectCopy.copy(ROOT.resolve(".ci"), repository.resolve(".ci"));
            write(BENCHMARK);
            run(repository, "git", "init");
            commit();
            run(repository, "git", "tag", "base");
        }

        @Test
        void allCommitsSinceTheGivenOneCount() throws IOException {
            write("integration-tests/kubernetes/pom.xml");
            commit();
            write("README.md");
            commit();

            assertThat(changedSince("base")).containsExactly("first-steps", "kubernetes");
            assertThat(changedSince("HEAD~")).containsExactly("first-steps");
        }

        @Test
        void uncommittedAndNewFilesCount() throws IOException {
            Files.delete(repository.resolve(BENCHMARK));
            write("README.md");

            assertThat(changedSince("base")).containsExactly("integrations", "first-steps", "other-modules");
        }

        @Test
        void theLaterCommitsOfAnotherBranchDoNotCount() throws IOException {
            write("README.md");
            commit();
            run(repository, "git", "tag", "other");
            run(repository, "git", "checkout", "base");
            write("integration-tests/kubernetes/pom.xml");
            commit();

            assertThat(changedSince("other")).containsExactly("kubernetes");
        }

        @Test
        void aChangeThatNoStageCoversRunsNothing() throws IOException {
            write("docs/guide/locks.md");
            commit();

            assertThat(run(repository, ".ci/run", "changed", "base"))
                    .containsExactly("No extended stage covers the changes since base.");
        }

        @Test
        void anUnknownCommitIsRejected() throws IOException {
            assertThat(run(2, repository, ".ci/run", "changed", "unknown"))
                    .last()
                    .asString()
                    .startsWith("Name one commit of this repository");
        }

        private List<String> changedSince(String commit) throws IOException {
            return run(repository, ".ci/run", "--list", "changed", commit);
        }

        private void write(String path) throws IOException {
            Files.createDirectories(repository.resolve(path).getParent());
            Files.writeString(repository.resolve(path), path);
        }

        private void commit() throws IOException {
            run(repository, "git", "add", ".");
            run(repository, "git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "-m", "Edit");
        }
    }

    private List<String> run(Path directory, String... command) throws IOException {
        return run(0, directory, command);
    }

    /** Returns the lines that the command prints. A temporary repository ignores Git settings such as signed commits. */
    private List<String> run(int expectedExitCode, Path directory, String... command) throws IOException {
        Path log = Files.createTempFile(logs, "command", ".log");
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        if (!directory.equals(ROOT)) {
            builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        }
        try (ChildProcess process = ChildProcess.start(builder, log)) {
            assertThat(process.awaitExit()).as(() -> ChildProcess.tail(log)).isEqualTo(expectedExitCode);
        }
        return Files.readAllLines(log);
    }
}
