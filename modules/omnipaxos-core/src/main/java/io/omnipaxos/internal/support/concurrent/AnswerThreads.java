package io.omnipaxos.internal.support.concurrent;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/**
 * Threads for what the application does with answers, which may block. A thread that takes a task calls another one if more
 * tasks wait, and goes on with the next: many short tasks wake few threads, and a task that blocks holds up no other, up to
 * a number of threads. Handing over a task never fails, also where the process may have no more threads: a thread of the
 * node itself does that.
 *
 * <p>Tasks that wait for one another could all wait for a thread. So there are more threads once none of the tasks has
 * ended for a while.
 */
public final class AnswerThreads extends ThreadPoolExecutor {

    public static final int USUAL = 128;

    /** How many times the usual number there may be at most. */
    private static final int MOST = 8;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** Whether a thread was called that has not looked for tasks yet. */
    private final AtomicBoolean called = new AtomicBoolean();

    private final LongAdder ended = new LongAdder();
    private final Runnable worker = this::work;
    private final Waiting waiting;
    private final int usual;
    private final long whileMillis;
    private final AtomicBoolean watched = new AtomicBoolean();

    /**
     * @param factory makes the threads
     * @param usual how many there are at most, as long as tasks end
     * @param whileMillis after so long without the end of a task there are more
     */
    public AnswerThreads(ThreadFactory factory, int usual, long whileMillis) {
        this(new Waiting(), factory, usual, whileMillis);
    }

    private AnswerThreads(Waiting waiting, ThreadFactory factory, int usual, long whileMillis) {
        super(0, usual, 1, TimeUnit.SECONDS, waiting, factory);
        this.waiting = waiting;
        this.usual = usual;
        this.whileMillis = whileMillis;
        setRejectedExecutionHandler((task, threads) -> keep(task));
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (isShutdown()) {
            // An answer that comes after the end is given all the same: somebody waits for it.
            work();
        } else {
            call();
        }
    }

    private void call() {
        if (called.compareAndSet(false, true)) {
            try {
                callThread();
            } catch (OutOfMemoryError fullHeap) {
                // The task stays queued, and the next one calls a thread again.
                called.set(false);
            }
        }
    }

    private void callThread() {
        try {
            super.execute(worker);
        } catch (OutOfMemoryError noThread) {
            keep(worker);
        }
    }

    /** Whoever adds a task after this has looked for one calls a thread again. */
    private void work() {
        called.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            // After the end a worker that is called runs here, one within the other.
            if (!tasks.isEmpty() && !isShutdown()) {
                call();
            }
            try {
                task.run();
            } finally {
                ended.increment();
            }
        }
    }

    /** All threads are at work: the first that has nothing left to do takes it. */
    private void keep(Runnable work) {
        waiting.add(work);
        if (!isShutdown()) {
            watch();
        } else if (waiting.remove(work)) {
            work.run();
        }
    }

    private void watch() {
        if (watched.compareAndSet(false, true)) {
            long endedBefore = ended.sum();
            try {
                CompletableFuture.delayedExecutor(whileMillis, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> look(endedBefore));
            } catch (OutOfMemoryError noThread) {
                // Not even for that: the next answer tries again.
                watched.set(false);
                if (waiting.remove(worker)) {
                    called.set(false);
                }
            }
        }
    }

    private void look(long endedBefore) {
        watched.set(false);
        if (waiting.isEmpty()) {
            setMaximumPoolSize(usual);
            return;
        }
        if (isShutdown()) {
            // This thread is the one that ends all time-outs in the process, so it must not do it itself.
            try {
                getThreadFactory().newThread(this::runLeft).start();
            } catch (OutOfMemoryError noThread) {
                watch();
            }
            return;
        }
        if (ended.sum() == endedBefore) {
            setMaximumPoolSize(Math.min(MOST * usual, getMaximumPoolSize() + usual));
            if (waiting.poll() != null) {
                callThread();
            }
        }
        watch();
    }

    private void runLeft() {
        for (Runnable left = waiting.poll(); left != null; left = waiting.poll()) {
            left.run();
        }
    }

    /** Work is only offered to threads that have nothing to do, so that there is a new thread for it otherwise. */
    private static final class Waiting extends LinkedTransferQueue<Runnable> {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }

        @Override
        public boolean add(Runnable task) {
            return super.offer(task);
        }
    }
}
