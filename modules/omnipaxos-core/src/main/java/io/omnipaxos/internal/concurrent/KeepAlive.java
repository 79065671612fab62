package io.omnipaxos.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the JVM of an application without a web server running, as the pool of a {@code @Scheduled} method does. The threads that run
 * keyed jobs and leader tasks cannot do that: they are daemons, so that a hung run does not prevent the exit. Thread-safe.
 */
public final class KeepAlive {

    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Has no effect after the first call. */
    public void start() {
        if (started.compareAndSet(false, true)) {
            Thread thread = new Thread(closed::join, "omnipaxos-keep-alive");
            thread.setDaemon(false);
            thread.start();
        }
    }

    public void close() {
        closed.complete(null);
    }
}
