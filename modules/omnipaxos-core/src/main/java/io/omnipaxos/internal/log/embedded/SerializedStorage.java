package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.SnapshotPart;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.storage.ForwardingStorage;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guarantees what {@link Storage} promises its implementations: one thread at a time, and no write after {@link #condemn}.
 * The loop rarely waits here, because it postpones reads during a write. {@link #check} needs no lock: the loop pauses
 * during a write unless the storage allows the call.
 */
final class SerializedStorage extends ForwardingStorage {

    private static final Logger LOG = LoggerFactory.getLogger(SerializedStorage.class);

    private final boolean acceptsLowerGrant;
    private final boolean allowsCheckDuringWrite;
    private boolean condemned;

    SerializedStorage(Storage storage) {
        super(storage);
        this.acceptsLowerGrant = storage.acceptsLowerGrant();
        this.allowsCheckDuringWrite = storage.allowsCheckDuringWrite();
    }

    @Override
    public boolean allowsCheckDuringWrite() {
        return allowsCheckDuringWrite;
    }

    @Override
    public boolean acceptsLowerGrant() {
        return acceptsLowerGrant;
    }

    @Override
    public synchronized DurableState state() {
        return super.state();
    }

    @Override
    public synchronized List<LogEntry> read(long from, long to, long maxBytes) {
        return super.read(from, to, maxBytes);
    }

    @Override
    public synchronized void write(WriteBatch batch) {
        requireUsable();
        super.write(batch);
    }

    @Override
    public synchronized void write(SnapshotPart part) {
        requireUsable();
        super.write(part);
    }

    @Override
    public synchronized void condemn(String reason) {
        condemned = true;
        super.condemn(reason);
    }

    @Override
    public synchronized void close() {
        try {
            super.close();
        } catch (RuntimeException failure) {
            // All acknowledged writes are durable, and the storage thread has no caller to tell.
            LOG.warn("The storage could not be closed", failure);
        }
    }

    private void requireUsable() {
        if (condemned) {
            throw new StorageException("the storage differs from that of the other nodes and accepts no more writes");
        }
    }
}
