package io.omnipaxos.internal.support.concurrent;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports a failure even if the heap is full, by waiting for memory and trying again. Create it in advance: loading a
 * class or linking a lambda needs memory too.
 */
public final class MemoryRetry {

    private static final int HEADROOM_BYTES = 1 << 20;
    private static final long PAUSE_MILLIS = 100;

    private final Consumer<Throwable> report;

    // Never read; the write keeps the JIT compiler from removing the allocation.
    @SuppressWarnings("UnusedVariable")
    private volatile byte @Nullable [] headroom;

    /** @param report must tolerate being repeated after it ran in part */
    public MemoryRetry(Consumer<Throwable> report) {
        this.report = report;
    }

    /** Returns when the failure has been reported or the thread is interrupted. */
    public void report(Throwable failure) {
        do {
            try {
                // A class whose initializer runs out of memory is unusable for good, so do not start without room.
                headroom = new byte[HEADROOM_BYTES];
                headroom = null;
                report.accept(failure);
                return;
            } catch (OutOfMemoryError stillFull) {
                // Tried again after the pause.
            }
        } while (pause());
    }

    private static boolean pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
            return true;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
