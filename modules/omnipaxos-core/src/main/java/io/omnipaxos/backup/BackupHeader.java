package io.omnipaxos.backup;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Describes a backup. A file in backup format 1 has these fields, with big-endian numbers:
 *
 * <pre>
 * bytes  content
 * 16     OMNIPAXOS-BACKUP in ASCII
 * 4      format number
 * 2 + n  length and text of the cluster id, as written by DataOutput.writeUTF
 * 8      id of the cluster identity, 0 if the cluster has none
 * 8      last included log index
 * 8      creation time in milliseconds since 1970
 * 1      1 if possibly stale, otherwise 0
 * 8      length of the state
 * 4      CRC-32C of the state
 * 4      CRC-32C of all preceding bytes
 * rest   the state: the content of a snapshot
 * </pre>
 *
 * @param clusterId the name of the cluster
 * @param clusterIdentity the id of the cluster's identity, 0 if it has none; a restore supersedes this cluster
 * @param index the last log index that the backup includes
 * @param created when the backup was taken, with millisecond precision
 * @param possiblyStale whether it was taken without a leader, so that acknowledged writes may be missing
 * @param stateLength the length of the state in bytes
 * @param stateChecksum the CRC-32C of the state
 */
public record BackupHeader(
        String clusterId,
        long clusterIdentity,
        long index,
        Instant created,
        boolean possiblyStale,
        long stateLength,
        int stateChecksum) {

    private static final byte[] MAGIC = "OMNIPAXOS-BACKUP".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT = 1;

    byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CRC32C checksum = new CRC32C();
        try (DataOutputStream out = new DataOutputStream(new CheckedOutputStream(bytes, checksum))) {
            out.write(MAGIC);
            out.writeInt(FORMAT);
            out.writeUTF(clusterId);
            out.writeLong(clusterIdentity);
            out.writeLong(index);
            out.writeLong(created.toEpochMilli());
            out.writeBoolean(possiblyStale);
            out.writeLong(stateLength);
            out.writeInt(stateChecksum);
            out.writeInt((int) checksum.getValue());
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return bytes.toByteArray();
    }

    /** Reads a header, and leaves the stream at the first byte of the state. */
    static BackupHeader read(InputStream source) throws IOException {
        CRC32C checksum = new CRC32C();
        DataInputStream in = new DataInputStream(new CheckedInputStream(source, checksum));
        checkMagic(in.readNBytes(MAGIC.length));
        int format = in.readInt();
        if (format != FORMAT) {
            throw new RestoreException(
                    "The backup has format " + format + ", but this release reads format " + FORMAT + ".",
                    "Restore it with the release that wrote it, or a later one.");
        }
        BackupHeader header = new BackupHeader(
                in.readUTF(),
                in.readLong(),
                in.readLong(),
                Instant.ofEpochMilli(in.readLong()),
                in.readBoolean(),
                in.readLong(),
                in.readInt());
        int expected = (int) checksum.getValue();
        if (in.readInt() != expected || header.clusterIdentity < 0 || header.index < 1 || header.stateLength < 1) {
            throw corrupt("its header does not match its checksum");
        }
        return header;
    }

    private static void checkMagic(byte[] start) throws EOFException {
        if (Arrays.equals(start, MAGIC)) {
            return;
        }
        if (Arrays.mismatch(start, MAGIC) == start.length) {
            throw new EOFException();
        }
        String action = switch (start[0] & 0xff) {
            case 0x1f, 'P' -> "It appears to be compressed: decompress it first.";
            case '{', '<' -> "It appears to be an error response: take the backup again, with curl --fail.";
            case 0xff, 0xfe, 0xef ->
                "It appears to be converted to text, as the > operator of PowerShell does: take the backup again, with curl -o.";
            default -> "Use a file returned by the backup endpoint. Files from a storage directory are not backups.";
        };
        throw new RestoreException("The file is not an OmniPaxos backup.", action);
    }

    static RestoreException corrupt(String detail) {
        return new RestoreException(
                "The backup is corrupt: " + detail + ".", "Copy the file again in binary mode, or use another backup.");
    }
}
