package io.omnipaxos.node;

import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.storage.ForwardingStorage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** A storage in memory, one write of which waits, or that is lost. */
final class BlockingStorage extends ForwardingStorage {

    private final CountDownLatch writing = new CountDownLatch(1);
    private final CountDownLatch writeOn = new CountDownLatch(1);
    private volatile boolean block;
    private volatile boolean lost;
    private volatile boolean inWrite;
    private volatile boolean closed;
    private volatile boolean usedInWrite;
    private volatile boolean interruptedInWrite;

    private final boolean threadSafeCheck;

    BlockingStorage() {
        this(true);
    }

    BlockingStorage(boolean threadSafeCheck) {
        super(new MemoryStorage());
        this.threadSafeCheck = threadSafeCheck;
    }

    /** Appends a command, and returns once its write is blocked. */
    CompletableFuture<Committed> appendAndBlock(OmniPaxosNode node) throws InterruptedException {
        block = true;
        CompletableFuture<Committed> appended = node.append(new byte[1]);
        writing.await();
        return appended;
    }

    /** From now on it is found to be lost without being written to. */
    void lose() {
        lost = true;
    }

    @Override
    public boolean allowsCheckDuringWrite() {
        return threadSafeCheck || super.allowsCheckDuringWrite();
    }

    @Override
    public void check() {
        usedInWrite |= inWrite && !threadSafeCheck;
        if (lost) {
            throw new StorageException("the storage was taken over");
        }
    }

    void writeOn() {
        writeOn.countDown();
    }

    @Override
    public void write(WriteBatch batch) {
        if (block) {
            block = false;
            inWrite = true;
            writing.countDown();
            try {
                writeOn.await();
            } catch (InterruptedException interrupted) {
                interruptedInWrite = true;
                throw new IllegalStateException(interrupted);
            } finally {
                inWrite = false;
            }
        }
        super.write(batch);
    }

    /** Whether it was used by one thread while another wrote, or a write was interrupted, which closes a file. */
    boolean wasDisturbed() {
        return usedInWrite || interruptedInWrite;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        usedInWrite |= inWrite;
        super.close();
        closed = true;
    }
}
