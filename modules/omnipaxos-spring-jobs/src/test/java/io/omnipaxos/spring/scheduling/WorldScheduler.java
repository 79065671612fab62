package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.runtime.Launcher;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** The threads on which one node of a {@link JobWorld} runs its jobs. */
final class WorldScheduler implements Launcher {

    /** Methods and other tasks hold all threads. */
    final Periods full;

    private final WorldNode node;
    private final int size;
    private final Queue<Runnable> queue = new ArrayDeque<>();
    int spares;
    long resizedAt = JobWorld.LONG_AGO;
    private int taken;
    private int working;

    WorldScheduler(WorldNode node, int size) {
        this.node = node;
        this.size = size;
        this.full = new Periods(node.time);
    }

    void execute(Runnable task) {
        queue.add(task);
        node.after(node.time.oneOf(0, 1, 5), this::dispatch);
    }

    private void dispatch() {
        while (taken < size + spares && !queue.isEmpty()) {
            taken++;
            Runnable task = queue.remove();
            node.time.start(() -> {
                task.run();
                taken--;
                node.after(0, this::dispatch);
            });
        }
    }

    /** Keeps the calling thread until the time has passed, or the future is complete. */
    void work(long millis, CompletableFuture<?> stop) {
        full.set(++working >= size + spares);
        node.block(stop, millis);
        full.set(--working >= size + spares);
    }

    @Override
    public Launch launch(Runnable call, Runnable onReturn) {
        FutureTask<Void> task = new FutureTask<>(call, null);
        execute(() -> {
            task.run();
            onReturn.run();
        });
        return millis -> task.isDone() ? State.OVER : State.HOLDS_THREAD;
    }

    @Override
    public int concurrency() {
        return size;
    }

    @Override
    public void addSpares(int count) {
        spares += count;
        resizedAt = node.time.now;
        full.set(working >= size + spares);
        node.after(0, this::dispatch);
    }

    @Override
    public boolean rejects() {
        return false;
    }

    @Override
    public Object pool() {
        return this;
    }
}
