package io.omnipaxos.storage.file;

import io.omnipaxos.internal.log.simulation.SimulatedFileSystem;
import java.nio.file.Path;
import java.util.List;

/** Lists the files of a storage without its {@link SyncMark}, which a power failure may or may not lose. */
final class DataFiles {

    private DataFiles() {}

    static List<Path> of(SimulatedFileSystem layer) {
        return layer.files().stream().filter(file -> !file.endsWith("synced")).toList();
    }
}
