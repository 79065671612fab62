package io.omnipaxos.internal.service.job;

import io.omnipaxos.internal.node.apply.DataWriter;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the errors of one record together, with the first error of their kind in any record as the dictionary. They are most of
 * an old record, and mostly resemble each other. One thread packs, and any thread unpacks.
 *
 * <p>The result is the dictionary's number in one byte, the plain length in four, and the deflated texts.
 */
final class PackedErrors {

    private static final byte[] NONE = {};

    private static final int HEADER_BYTES = 1 + Integer.BYTES;
    private static final int MAX_DICTIONARIES = 100;

    /** How much of its message determines the kind of an error, together with its class. */
    private static final int KIND_CHARACTERS = 12;

    private final Map<String, Integer> kinds = new LinkedHashMap<>();
    private final List<byte[]> dictionaries = new CopyOnWriteArrayList<>();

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
        byte[] plain = DataWriter.bytes(out -> {
            for (String error : errors) {
                out.writeUTF(error);
            }
        });
        if (deflater == null) {
            deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
        }
        int dictionary = dictionaryFor(errors.getLast());
        deflater.reset();
        deflater.setDictionary(dictionaries.get(dictionary));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        packed.write(dictionary);
        packed.writeBytes(
                ByteBuffer.allocate(Integer.BYTES).putInt(plain.length).array());
        try (DeflaterOutputStream out = new DeflaterOutputStream(packed, deflater)) {
            out.write(plain);
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
        return packed.toByteArray();
    }

    private int dictionaryFor(String error) {
        String kind = error.substring(0, Math.min(error.length(), error.indexOf(':') + 1 + KIND_CHARACTERS));
        if (kinds.size() < MAX_DICTIONARIES && kinds.putIfAbsent(kind, kinds.size()) == null) {
            dictionaries.add(DataWriter.bytes(out -> out.writeUTF(error)));
        }
        return kinds.getOrDefault(kind, 0);
    }

    List<String> unpack(byte[] packed) {
        if (packed.length == 0) {
            return List.of();
        }
        Inflater inflater = new Inflater(true);
        try {
            inflater.setDictionary(dictionaries.get(packed[0]));
            inflater.setInput(packed, HEADER_BYTES, packed.length - HEADER_BYTES);
            byte[] plain = new byte[ByteBuffer.wrap(packed).getInt(1)];
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(plain, 0, inflater.inflate(plain)));
            List<String> errors = new ArrayList<>();
            while (in.available() > 0) {
                errors.add(in.readUTF());
            }
            return List.copyOf(errors);
        } catch (IOException | DataFormatException inMemory) {
            throw new IllegalStateException(inMemory);
        } finally {
            inflater.end();
        }
    }
}
