package io.omnipaxos.internal.support.concurrent;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Interrupts one call of application code. {@link Thread#interrupt()} also closes the channel that its target is using, which can
 * block for as long as a disk stalls. So it runs on a thread of its own, and never on a timer or a thread of the node. Thread-safe.
 */
public final class Interrupter {

    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private final Thread target;
    private final AtomicBoolean pending = new AtomicBoolean();

    // guarded by this
    private boolean ended;
    private boolean delivered;

    public Interrupter(Thread target) {
        this.target = target;
    }

    /** Returns once the target's interrupt status is set, or after 100 ms. Does not wait for its channel to close. */
    public void interrupt() {
        if (target.equals(Thread.currentThread())) {
            deliver();
        } else {
            interruptAll(List.of(this));
        }
    }

    /** As {@link #interrupt()}, but does not wait. Has no effect while its previous interrupt is still blocked. */
    public void interruptInBackground() {
        if (pending.compareAndSet(false, true)) {
            inBackground(() -> {
                deliver();
                pending.set(false);
            });
        }
    }

    /** As {@link #interrupt()}, with 100 ms for all calls together. */
    public static void interruptAll(Collection<Interrupter> calls) {
        if (calls.isEmpty()) {
            return;
        }
        List<Delivery> deliveries = calls.stream()
                .map(call -> new Delivery(call, new CompletableFuture<>()))
                .toList();
        long start = System.nanoTime();
        // The caller starts only one thread, because each start waits for the operating system's scheduler.
        inBackground(() -> {
            deliveries.stream().skip(1).forEach(Interrupter::inBackground);
            deliveries.getFirst().run();
        });
        for (Delivery delivery : deliveries) {
            while (!delivery.hasArrived() && System.nanoTime() - start < MAX_WAIT_NANOS) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private record Delivery(Interrupter call, CompletableFuture<Void> returned) implements Runnable {

        @Override
        public void run() {
            call.deliver();
            returned.complete(null);
        }

        boolean hasArrived() {
            return returned.isDone() || call.target.isInterrupted();
        }
    }

    private static void inBackground(Runnable action) {
        Thread sender = Daemons.isolatedThread("omnipaxos-interrupt", action);
        try {
            sender.start();
        } catch (OutOfMemoryError noThread) {
            action.run();
        }
    }

    private synchronized void deliver() {
        if (!ended) {
            delivered = true;
            target.interrupt();
        }
    }

    /**
     * Called by the target when its call has returned, so that no interrupt reaches its next work. It waits for an interrupt that is
     * still closing a channel, so the caller must hold no lock that a timer or the node needs.
     *
     * @return whether the call was interrupted
     */
    public synchronized boolean end() {
        ended = true;
        return delivered;
    }

    /** As {@link #end()}, and clears the interrupt status if the call was interrupted. */
    public boolean endAndClear() {
        boolean wasInterrupted = end();
        if (wasInterrupted) {
            boolean _ = Thread.interrupted();
        }
        return wasInterrupted;
    }
}
