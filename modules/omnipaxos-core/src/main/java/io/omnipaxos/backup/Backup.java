package io.omnipaxos.backup;

import io.omnipaxos.internal.support.prose.Sentences;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UTFDataFormatException;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * The replicated state at one log index. It is streamed, and never held in memory.
 *
 * @param header describes the state
 * @param state the content of a snapshot
 */
public record Backup(BackupHeader header, BackupSource state) {

    /**
     * Reads a backup file to its end and verifies its length and checksums.
     *
     * @throws RestoreException if the file is unreadable, corrupt, truncated or not a backup
     */
    public static Backup verify(BackupSource file) {
        try (InputStream in = new BufferedInputStream(file.open())) {
            BackupHeader header = BackupHeader.read(in);
            CRC32C checksum = new CRC32C();
            long length = new CheckedInputStream(in, checksum).transferTo(OutputStream.nullOutputStream());
            if (length != header.stateLength()) {
                throw BackupHeader.corrupt((length < header.stateLength() ? "it is truncated" : "it is too long")
                        + ", with " + length + " instead of " + header.stateLength() + " bytes of state");
            }
            if ((int) checksum.getValue() != header.stateChecksum()) {
                throw BackupHeader.corrupt("its state does not match its checksum");
            }
            return new Backup(header, () -> openState(file, header));
        } catch (EOFException ex) {
            throw BackupHeader.corrupt("it is empty or truncated");
        } catch (UTFDataFormatException ex) {
            throw BackupHeader.corrupt("its header is invalid");
        } catch (IOException ex) {
            throw new RestoreException(
                    "The backup cannot be read: " + Sentences.clause(ex) + ".",
                    "Check the path and the permissions of the file. To join a running cluster, remove omnipaxos.recovery.restore-from.");
        }
    }

    private static InputStream openState(BackupSource file, BackupHeader verified) throws IOException {
        InputStream in = new BufferedInputStream(file.open());
        try {
            if (!BackupHeader.read(in).equals(verified)) {
                throw new IOException("The backup file was replaced after it was verified");
            }
            return in;
        } catch (IOException | RuntimeException ex) {
            in.close();
            throw ex;
        }
    }

    /** Returns the length of the backup file in bytes. */
    public long length() {
        return header.toBytes().length + header.stateLength();
    }

    /** Opens the content of the backup file. The caller closes the stream. */
    public InputStream open() throws IOException {
        return new SequenceInputStream(new ByteArrayInputStream(header.toBytes()), state.open());
    }
}
