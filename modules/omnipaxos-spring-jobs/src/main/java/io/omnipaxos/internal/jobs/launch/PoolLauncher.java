package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jobs.engine.JobTimeouts;
import io.omnipaxos.internal.jobs.runtime.Launcher;
import io.omnipaxos.internal.support.concurrent.Daemons;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Launches the runs of a keyed job on a bounded pool, which has threads only while keys are due. Thread-safe. */
public final class PoolLauncher implements Launcher, AutoCloseable {

    private static final long IDLE_SECONDS = 30;

    private final ThreadPoolExecutor pool;
    private final Consumer<Throwable> onFailure;

    /** Limits the spare threads for abandoned runs, because one cause can make the runs of all keys hang. */
    private final int maxThreads;

    private final int concurrency;
    private int wantedThreads;

    public PoolLauncher(String job, int concurrency, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.concurrency = concurrency;
        this.maxThreads = (int) Math.min(Integer.MAX_VALUE, (1L + JobTimeouts.MAX_ABANDONED) * concurrency);
        this.wantedThreads = concurrency;
        this.pool = new ThreadPoolExecutor(
                concurrency,
                concurrency,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Daemons.numbered("job-" + job));
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public Launch launch(Runnable call, Runnable onReturn) {
        AtomicReference<State> state = new AtomicReference<>();
        pool.execute(() -> {
            state.set(State.HOLDS_THREAD);
            try {
                call.run();
            } catch (Throwable failure) {
                onFailure.accept(failure);
            } finally {
                state.set(State.OVER);
                onReturn.run();
            }
        });
        return millis ->
                Objects.requireNonNullElse(state.get(), pool.isShutdown() ? State.CANCELLED : State.HOLDS_THREAD);
    }

    @Override
    public int concurrency() {
        return concurrency;
    }

    /** The maximum follows the size, so that a spare thread ends with its current run. */
    @Override
    public synchronized void addSpares(int count) {
        wantedThreads += count;
        int threads = Math.min(wantedThreads, maxThreads);
        pool.setMaximumPoolSize(Math.max(threads, pool.getCorePoolSize()));
        pool.setCorePoolSize(threads);
        pool.setMaximumPoolSize(threads);
    }

    @Override
    public boolean rejects() {
        return pool.isShutdown();
    }

    @Override
    public ThreadPoolExecutor pool() {
        return pool;
    }

    /** The node has drained the runs before. */
    @Override
    public void close() {
        pool.shutdownNow();
    }
}
