package io.omnipaxos.internal.concurrent;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Interrupts one call of application code. {@link Thread#interrupt()} also closes the channel that its target is using, which can
 * block for as long as a disk stalls. So it runs on a thread of its own, and never on a timer or a thread of the node. Thread-safe.
 */
public final class Interrupter {

    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private final Thread target;

    // guarded by this
    private boolean ended;
    private boolean delivered;

    public Interrupter(Thread target) {
        this.target = target;
    }

    /** Returns once the target's interrupt status is set, or after 100 ms. Does not wait for its channel to close. */
    public void interrupt() {
        Thread sender = new Thread(null, this::deliver, "omnipaxos-interrupt", 0, false);
        sender.setDaemon(true);
        try {
            sender.start();
        } catch (OutOfMemoryError noThread) {
            deliver();
        }
        long start = System.nanoTime();
        while (sender.isAlive() && !target.isInterrupted() && System.nanoTime() - start < MAX_WAIT_NANOS) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private synchronized void deliver() {
        if (!ended) {
            delivered = true;
            target.interrupt();
        }
    }

    /**
     * Called by the target when its call has returned, so that no interrupt reaches its next work.
     *
     * @return whether the call was interrupted
     */
    public synchronized boolean end() {
        ended = true;
        return delivered;
    }

    /** As {@link #end()}, and clears the interrupt status if the call was interrupted. */
    public void endAndClear() {
        if (end()) {
            boolean unused = Thread.interrupted();
        }
    }
}
