package io.omnipaxos.internal.node.apply;

import java.io.ByteArrayOutputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes a command, a record or a snapshot section. */
public interface DataWriter {

    void writeTo(DataOutput out) throws IOException;

    /** Returns what the writer writes. Fails if a text is too long for {@link DataOutput#writeUTF}. */
    static byte[] bytes(DataWriter writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(64);
        try {
            writer.writeTo(new DataOutputStream(bytes));
        } catch (IOException textTooLong) {
            throw new UncheckedIOException(textTooLong);
        }
        return bytes.toByteArray();
    }

    static void writeLongs(DataOutput out, long... values) throws IOException {
        for (long value : values) {
            out.writeLong(value);
        }
    }
}
