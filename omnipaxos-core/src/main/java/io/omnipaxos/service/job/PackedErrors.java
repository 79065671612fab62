package io.omnipaxos.service.job;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the errors of one record together. They are most of an old record, and mostly resemble each other. An instance is
 * used by one thread at a time.
 */
final class PackedErrors {

    private static final byte[] NONE = {};

    /** Creating one takes longer than using it. */
    private @Nullable Deflater deflater;

    /** Returns the errors of a record's runs, in their order. */
    static List<String> of(JobRecord record) {
        List<String> errors = new ArrayList<>();
        for (RunRecord run : record.runs()) {
            if (run.error() != null) {
                errors.add(run.error());
            }
        }
        return errors;
    }

    byte[] pack(List<String> errors) {
        if (errors.isEmpty()) {
            return NONE;
        }
        byte[] plain = JobCodec.bytes(out -> {
            for (String error : errors) {
                out.writeUTF(error);
            }
        });
        if (deflater == null) {
            deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
        }
        deflater.reset();
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        packed.writeBytes(
                ByteBuffer.allocate(Integer.BYTES).putInt(plain.length).array());
        try (DeflaterOutputStream out = new DeflaterOutputStream(packed, deflater)) {
            out.write(plain);
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
        return packed.toByteArray();
    }

    static List<String> unpack(byte[] packed) {
        if (packed.length == 0) {
            return List.of();
        }
        Inflater inflater = new Inflater(true);
        try {
            inflater.setInput(packed, Integer.BYTES, packed.length - Integer.BYTES);
            byte[] plain = new byte[ByteBuffer.wrap(packed).getInt()];
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(plain, 0, inflater.inflate(plain)));
            List<String> errors = new ArrayList<>();
            while (in.available() > 0) {
                errors.add(in.readUTF());
            }
            return errors;
        } catch (IOException | DataFormatException inMemory) {
            throw new IllegalStateException(inMemory);
        } finally {
            inflater.end();
        }
    }
}
