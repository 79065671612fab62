package io.omnipaxos.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class BackupTest {

    private static final byte[] STATE = "the replicated state".getBytes(StandardCharsets.UTF_8);

    private final BackupHeader header =
            new BackupHeader("orders", 7, 42, Instant.ofEpochMilli(1000), true, STATE.length, checksum());
    private final Backup backup = new Backup(header, () -> new ByteArrayInputStream(STATE));

    @Test
    void returnsWhatWasWritten() throws IOException {
        Backup read = verify(file());

        assertThat(read.header()).isEqualTo(header);
        assertThat(read.state().open()).hasBinaryContent(STATE);
        assertThat(backup.length()).isEqualTo(file().length);
    }

    @Test
    void writesFormatOne() throws IOException {
        assertThat(HexFormat.of().formatHex(file()))
                .matches("4f4d4e495041584f532d4241434b5550" + "00000001" + "00066f7264657273" + "0000000000000007"
                        + "000000000000002a"
                        + "00000000000003e8" + "01" + "0000000000000014"
                        + HexFormat.of().toHexDigits(checksum()) + ".{8}"
                        + HexFormat.of().formatHex(STATE));
    }

    @Test
    void rejectsEveryTruncation() throws IOException {
        for (int length = 0; length < file().length; length++) {
            assertRejected(Arrays.copyOf(file(), length), "truncated");
        }
    }

    @Test
    void rejectsEveryFlippedBit() throws IOException {
        for (int bit = 0; bit < file().length * 8; bit++) {
            byte[] changed = file();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertRejected(changed, "backup");
        }
    }

    @Test
    void rejectsRandomChanges() throws IOException {
        Random random = new Random(1);
        byte[] original = file();
        for (int run = 0; run < 5000; run++) {
            byte[] changed = Arrays.copyOf(original, random.nextBoolean() ? original.length : 1 + random.nextInt(200));
            random.ints(1 + random.nextInt(6), 0, changed.length).forEach(at -> changed[at] = (byte) random.nextInt());
            if (!Arrays.equals(changed, original)) {
                assertRejected(changed, "backup");
            }
        }
    }

    @Test
    void explainsCommonMistakes() throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(file());
        }

        assertRejected(compressed.toByteArray(), "decompress");
        assertRejected("{\"status\":404}".getBytes(StandardCharsets.UTF_8), "curl --fail");
        assertRejected(new String(file(), StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.UTF_16), "PowerShell");
        assertRejected(Arrays.copyOf(file(), file().length + 1), "too long");
    }

    private static void assertRejected(byte[] file, String message) {
        assertThatExceptionOfType(RestoreException.class)
                .isThrownBy(() -> verify(file))
                .withMessageContaining(message);
    }

    private static Backup verify(byte[] file) {
        return Backup.verify(() -> new ByteArrayInputStream(file));
    }

    private byte[] file() throws IOException {
        return backup.open().readAllBytes();
    }

    private static int checksum() {
        CRC32C checksum = new CRC32C();
        checksum.update(STATE);
        return (int) checksum.getValue();
    }
}
