package io.omnipaxos.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.log.simulation.SimulatedFileSystem;
import io.omnipaxos.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records that disappear from the end of the log after they were synced. */
@Tag("component")
class LostTailTest {

    private static final FileStorageSettings SETTINGS =
            new FileStorageSettings(Path.of("data"), "cluster", 1, 16 << 10);
    private static final Path SEGMENT = Path.of("data", "00000000000000000001.segment");
    private static final Path MARK = Path.of("data", "synced");
    private static final int RECORDS = 10;
    private static final int LAST_RECORD = RECORDS * RecordHeader.SECTOR;

    private SimulatedFileSystem files = new SimulatedFileSystem(1);

    @BeforeEach
    void writeRecordsAndKillTheProcess() {
        try (FileStorage storage = FileStorage.open(SETTINGS, files)) {
            for (int boot = 1; boot <= RECORDS; boot++) {
                storage.write(WriteBatch.bootCounter(boot));
            }
            files = files.copy();
        }
    }

    @Test
    void truncatedSegmentIsRejected() {
        byte[] whole = files.file(SEGMENT).bytes();
        for (int end = RecordHeader.SECTOR; end <= LAST_RECORD + 32; end += 32) {
            assertRejectedUnchanged(Arrays.copyOf(whole, end));
        }
    }

    @Test
    void zeroedTailIsRejected() {
        byte[] bytes = files.file(SEGMENT).bytes();
        for (int end = LAST_RECORD + 32; end >= RecordHeader.SECTOR; end -= 32) {
            Arrays.fill(bytes, end, bytes.length, (byte) 0);
            assertRejectedUnchanged(bytes);
        }
    }

    @Test
    void directoryWithoutAMarkOpens() throws IOException {
        files.delete(MARK);

        assertThat(bootCounter()).isEqualTo(RECORDS);
    }

    /** As after a power failure, or after running a release that does not write the mark. */
    @Test
    void outdatedMarkIsAccepted() {
        byte[] outdated = files.file(MARK).bytes();
        try (FileStorage storage = FileStorage.open(SETTINGS, files)) {
            storage.write(WriteBatch.bootCounter(RECORDS + 1));
        }
        files.file(MARK).replace(outdated);

        assertThat(bootCounter()).isEqualTo(RECORDS + 1);
    }

    @Test
    void corruptMarkIsIgnored() {
        byte[] mark = files.file(MARK).bytes();
        for (int bit = 0; bit < 8 * mark.length; bit++) {
            files.file(MARK).replace(mark);
            files.file(MARK).flip(bit);
            assertThat(bootCounter()).isEqualTo(RECORDS);

            files.file(MARK).replace(Arrays.copyOf(mark, bit / 8));
            assertThat(bootCounter()).isEqualTo(RECORDS);
        }
    }

    @Test
    void markOfAnotherStorageIsIgnored() throws IOException {
        files.delete(SEGMENT);
        FileStorage.open(SETTINGS, files).close();

        assertThat(bootCounter()).isZero();
    }

    private long bootCounter() {
        try (FileStorage storage = FileStorage.open(SETTINGS, files)) {
            return storage.state().bootCounter();
        }
    }

    private void assertRejectedUnchanged(byte[] segment) {
        files.file(SEGMENT).replace(segment);

        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(this::bootCounter)
                .withMessageContainingAll(SEGMENT.toString(), "up to record " + RECORDS);
        assertThat(files.file(SEGMENT).bytes()).isEqualTo(segment);
    }
}
