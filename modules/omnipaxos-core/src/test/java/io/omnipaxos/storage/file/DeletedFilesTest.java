package io.omnipaxos.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class DeletedFilesTest {

    @TempDir
    Path directory;

    private final DeletedFiles deleted = new DeletedFiles();

    @Test
    void freesTheSpaceOfFilesThatNobodyHasOpen() throws IOException {
        for (int number = 0; number < 20; number++) {
            Path file = Files.write(directory.resolve("file-" + number), new byte[1 << 20]);
            deleted.delete(file);
            assertThat(file).doesNotExist();
        }

        deleted.awaitSpace();

        assertThat(openFiles()).noneMatch(file -> file.contains(directory.toString()));
    }

    @Test
    void deletesOnAnInterruptedThreadToo() throws IOException {
        Path file = Files.write(directory.resolve("file"), new byte[10]);

        Thread.currentThread().interrupt();
        try {
            deleted.delete(file);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(file).doesNotExist();
    }

    @Test
    void doesNothingWithoutSuchAFile() throws IOException {
        deleted.delete(directory.resolve("missing"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void leavesWhatCannotBeDeleted() throws IOException {
        Files.write(directory.resolve("file"), new byte[10]);

        assertThatThrownBy(() -> deleted.delete(directory)).isInstanceOf(DirectoryNotEmptyException.class);

        assertThat(directory.resolve("file")).hasSize(10);
    }

    private static List<String> openFiles() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.map(DeletedFilesTest::target).toList();
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }
}
