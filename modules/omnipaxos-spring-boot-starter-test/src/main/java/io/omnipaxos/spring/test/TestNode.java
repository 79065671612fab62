package io.omnipaxos.spring.test;

import io.omnipaxos.internal.log.memory.MemoryLog;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stands in for the node: the real leadership, granted by the test, and the real services on a log in memory. */
final class TestNode implements AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(TestNode.class);

    /** Less than that of {@link CallbackThread}, because this error names the cause. */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Duration timeout;
    private final TestGrantor grantor;
    private final MemoryLog log;

    private volatile @Nullable Thread applying;

    TestNode(NodeSettings settings, Supplier<Services> services, Duration timeout) {
        this.timeout = timeout;
        this.grantor = new TestGrantor(settings, this::beginLeadership);
        Host host = Host.machine();
        ExecutorService applyThread = host.thread("omnipaxos-test-apply");
        applyThread.execute(() -> applying = Thread.currentThread());
        this.log = new MemoryLog(
                services,
                grantor.leadership().admissions()::boundTokenOrNone,
                applyThread,
                host.threads("omnipaxos-test-answers"));
    }

    TestGrantor grantor() {
        return grantor;
    }

    MemoryLog log() {
        return log;
    }

    /** Begins a leadership of any node, and returns its token. */
    long beginLeadership() {
        return await(log.beginLeadership());
    }

    /** Stores the state for {@link #undo}, if the state machine supports snapshots. */
    void mark() {
        try {
            await(log.snapshot());
        } catch (CompletionException withoutSnapshots) {
            LOGGER.warn(
                    "What this test writes to the log is not undone: there is no snapshot",
                    withoutSnapshots.getCause());
        }
    }

    void expireSessions() {
        await(log.expireSessions());
    }

    void undo() {
        await(log.restoreSnapshot());
    }

    @Override
    public void close() {
        grantor.close();
        log.close();
    }

    private long await(CompletableFuture<Long> task) {
        try {
            return task.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
        } catch (CompletionException failed) {
            Throwable cause = failed.getCause();
            if (cause instanceof TimeoutException) {
                throw new IllegalStateException(
                        "the state machine has not returned within " + timeout.toMillis() + " ms; its thread is at "
                                + CallbackThread.stackOf(applying),
                        cause);
            }
            if (cause instanceof AppendException) {
                throw new IllegalStateException("the context of this log is closed", cause);
            }
            throw cause instanceof IOException unreadable ? new UncheckedIOException(unreadable) : failed;
        }
    }
}
