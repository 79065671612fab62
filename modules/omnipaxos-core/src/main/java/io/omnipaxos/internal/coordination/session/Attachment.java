package io.omnipaxos.internal.coordination.session;

import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.internal.support.concurrent.SerialExecutor;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log and the threads of one start of a node. The threads are created on first use. Used under the monitor. */
public final class Attachment implements SerialExecutor {

    private static final Logger LOG = LoggerFactory.getLogger(Attachment.class);

    public final SessionLog log;
    public final NodeSettings node;
    public final Host host;
    public final NodeDirectory directory;
    final NodeOptions options;

    private final Object monitor;
    private volatile @Nullable ScheduledExecutorService thread;
    private volatile @Nullable ExecutorService pool;
    private boolean closed;

    public Attachment(SessionLog log, NodeSettings node, NodeEnvironment environment, Object monitor) {
        this.log = log;
        this.node = node;
        this.host = environment.host();
        this.directory = environment.directory();
        this.options = environment.options();
        this.monitor = monitor;
    }

    /** Returns how messages refer to a node. */
    public String label(long pid) {
        return directory.label(pid);
    }

    /** Returns whether a failure may only be due to a freeze of this process, so that another attempt is worthwhile. */
    public boolean isResuming() {
        return log.isResuming();
    }

    public long wallMillis() {
        return host.now().wallMillis();
    }

    /** Returns the threads that run the application's code. They take tasks even after the close. Thread-safe. */
    public synchronized Executor pool() {
        ExecutorService threads = pool;
        if (threads == null) {
            threads = host.threads("omnipaxos-" + node.pid() + "-names");
            pool = threads;
        }
        return threads;
    }

    /** Completes a future of the application, whose dependent actions must not run under the monitor. */
    public <T> void complete(CompletableFuture<T> future, T value) {
        pool().execute(() -> future.complete(value));
    }

    public void complete(CompletableFuture<Void> future) {
        pool().execute(() -> future.complete(null));
    }

    /** Runs a task under the monitor after a delay, unless this has been closed by then. */
    public Future<?> later(long delayNanos, Runnable task) {
        if (closed) {
            return CompletableFuture.completedFuture(null);
        }
        return thread().schedule(() -> run(task), Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
    }

    @Override
    public Future<?> later(Duration delay, Runnable task) {
        return later(delay.toNanos(), task);
    }

    /** Runs the task on the calling thread, which need not hold the monitor. */
    @Override
    public void execute(Runnable task, Runnable otherwise) {
        synchronized (monitor) {
            (closed ? otherwise : task).run();
        }
    }

    @Override
    public void fail(Throwable failure) {
        LOG.error("A task for the names and locks of node {} failed", label(node.pid()), failure);
    }

    /** Runs a task under the monitor soon. Once the thread exists, any thread may call this without the monitor. */
    public void post(Runnable task) {
        try {
            thread().execute(() -> run(task));
        } catch (RejectedExecutionException stopped) {
            // The task would not have run after the close.
        }
    }

    private ScheduledExecutorService thread() {
        ScheduledExecutorService started = thread;
        if (started == null) {
            started = host.thread("omnipaxos-" + node.pid() + "-session");
            thread = started;
        }
        return started;
    }

    /** Runs a task under the monitor once a future is complete, but never within the caller. */
    public void after(CompletableFuture<?> future, Consumer<@Nullable Throwable> task) {
        var _ = future.whenComplete((result, thrown) -> {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (Thread.holdsLock(monitor)) {
                post(() -> task.accept(failure));
            } else {
                run(() -> task.accept(failure));
            }
        });
    }

    /** Appends a command. The task receives null once it is applied here, or the failure. */
    public void append(SessionCommand command, Consumer<@Nullable Throwable> task) {
        after(append(command), task);
    }

    public CompletableFuture<Committed> append(SessionCommand command) {
        return log.append(SessionTable.SERVICE_ID, command.toBytes());
    }

    private void run(Runnable task) {
        try {
            synchronized (monitor) {
                if (!closed) {
                    task.run();
                }
            }
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    /**
     * Runs no more tasks, and ends the threads.
     *
     * @param last the last command
     * @return waits, within bounds, for that command and for running callbacks; must not be run under the monitor
     */
    public Runnable close(CompletableFuture<?> last) {
        closed = true;
        ScheduledExecutorService timers = thread;
        ExecutorService callbacks = pool;
        if (timers != null) {
            var _ = last.whenComplete((result, failure) -> timers.shutdown());
        }
        return () -> {
            await(timers, node.electionTimeout());
            if (callbacks != null) {
                callbacks.shutdown();
            }
        };
    }

    /** Waits for the application's callbacks after the close. Must not be called under the monitor. */
    public void awaitCallbacks() {
        await(pool, node.revokeTimeout());
    }

    private static void await(@Nullable ExecutorService executor, Duration timeout) {
        if (executor != null) {
            try {
                boolean _ = executor.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
            executor.shutdown();
        }
    }
}
