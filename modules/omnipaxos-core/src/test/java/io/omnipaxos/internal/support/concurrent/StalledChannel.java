package io.omnipaxos.internal.support.concurrent;

import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.util.concurrent.CompletableFuture;

/** Like a file on a stalled disk: neither a write nor the close that an interrupt causes returns before the disk recovers. */
public final class StalledChannel extends AbstractInterruptibleChannel {

    public final CompletableFuture<Void> writing = new CompletableFuture<>();
    public final CompletableFuture<Void> closing = new CompletableFuture<>();
    public final CompletableFuture<Void> recovered = new CompletableFuture<>();

    public void write() {
        begin();
        writing.complete(null);
        recovered.join();
        try {
            end(true);
        } catch (AsynchronousCloseException interrupted) {
            // The interrupt status remains set.
        }
    }

    @Override
    protected void implCloseChannel() {
        closing.complete(null);
        recovered.join();
    }
}
