package io.omnipaxos.storage.file;

import io.omnipaxos.internal.log.file.FileLayer;
import io.omnipaxos.internal.log.file.OpenFile;
import io.omnipaxos.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A file in the directory of a storage that must not be used again, with the reason. */
final class Condemnation {

    private static final String NAME = "diverged.txt";
    private static final int MAX_BYTES = 4096;

    private Condemnation() {}

    /** @throws StorageException if there is one */
    static void check(Path directory, FileLayer layer) throws IOException {
        if (layer.list(directory).contains(NAME)) {
            throw new StorageException("the storage in " + directory + " differs from that of the other nodes: "
                    + read(directory.resolve(NAME), layer)
                    + ". Move the directory away and start this node again: it fetches everything from the others");
        }
    }

    private static String read(Path path, FileLayer layer) throws IOException {
        try (OpenFile file = layer.open(path)) {
            ByteBuffer content = ByteBuffer.allocate((int) Math.min(MAX_BYTES, file.size()));
            file.read(content, 0);
            return StandardCharsets.UTF_8.decode(content.flip()).toString();
        }
    }

    static void write(Path directory, FileLayer layer, String reason) throws IOException {
        try (OpenFile file = layer.create(directory.resolve(NAME))) {
            file.write(ByteBuffer.wrap(reason.getBytes(StandardCharsets.UTF_8)), 0);
            file.force();
        }
        layer.forceDirectory(directory);
    }
}
