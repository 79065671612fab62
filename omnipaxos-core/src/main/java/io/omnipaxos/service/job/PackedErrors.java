package io.omnipaxos.service.job;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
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
            deflater = new Deflater();
        }
        deflater.reset();
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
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
        try (InflaterInputStream source = new InflaterInputStream(new ByteArrayInputStream(packed))) {
            ByteArrayOutputStream plain = new ByteArrayOutputStream(0);
            byte[] buffer = new byte[1024];
            for (int length = source.read(buffer); length > 0; length = source.read(buffer)) {
                plain.write(buffer, 0, length);
            }
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(plain.toByteArray()));
            List<String> errors = new ArrayList<>();
            while (in.available() > 0) {
                errors.add(in.readUTF());
            }
            return errors;
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
    }
}
