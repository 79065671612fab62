package io.omnipaxos.internal.node.apply;

import io.omnipaxos.internal.protocol.wire.EntryEncoding;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LogEntry;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Computes checksums of what is applied, at the same indexes on every node: after a fixed number of entries, and after each
 * entry that begins a leadership or ends a configuration. The applying thread's.
 */
final class Fingerprints {

    /** The checksum of the entries begins anew after so many, so that a node that begins with a snapshot soon has it. */
    static final int WINDOW = 256;

    private static final int SMALL = 512;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final AppliedState state;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer encoded = ByteBuffer.allocate(SMALL);
    private long sum;
    private boolean sawAll;

    Fingerprints(AppliedState state) {
        this.state = state;
    }

    /** What comes next does not follow on what was applied last. */
    void interrupted() {
        sawAll = false;
    }

    /** Takes an entry that was applied, and answers where nodes compare. */
    @Nullable
    Fingerprint applied(long index, LogEntry entry) {
        if ((index - 1) % WINDOW == 0) {
            sum = 0;
            sawAll = true;
        }
        if (sawAll) {
            sum = Long.rotateLeft((sum ^ checksum(entry)) * MULTIPLIER, Integer.SIZE);
        }
        boolean compared = index % WINDOW == 0 || !(entry instanceof Command);
        return compared ? state.fingerprint(index, sawAll ? sum : 0) : null;
    }

    private long checksum(LogEntry entry) {
        int length = EntryEncoding.lengthOf(entry);
        if (encoded.capacity() < length) {
            encoded = ByteBuffer.allocate(Math.max(length, 2 * encoded.capacity()));
        }
        EntryEncoding.putEntry(encoded.clear(), entry);
        crc.reset();
        crc.update(encoded.flip());
        return crc.getValue();
    }
}
