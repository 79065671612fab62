package io.omnipaxos.backup;

import java.io.IOException;
import java.io.InputStream;

/** Bytes that can be read more than once. */
@FunctionalInterface
public interface BackupSource {

    /** Opens a new stream at the first byte. The caller closes it. */
    InputStream open() throws IOException;
}
