package io.omnipaxos.internal.spring.once;

import io.omnipaxos.internal.spring.binding.PropertyText;
import io.omnipaxos.internal.spring.call.CallFencing.StoredTime;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.internal.support.prose.Sentences;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.RunOnceTasks;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.Assert;

/** Decides what a call does while its id is taken or the cluster is unavailable: it waits, or leaves that to a thread. Thread-safe. */
public final class RunOnceRunner implements RunOnceTasks, Lifecycle, Phased, AutoCloseable {

    /** For the other nodes of a cold start. */
    public static final Duration CLUSTER_WAIT = Duration.ofSeconds(30);

    /** In UTF-8, this fits the default limit for the key of a map. */
    private static final int MAX_ID_LENGTH = 160;

    private static final Duration CONFIRMATION_INTERVAL = Duration.ofHours(1);
    private static final Duration BACKGROUND_PAUSE = Duration.ofSeconds(1);
    private static final Duration BACKGROUND_WAIT = Duration.ofHours(1);

    private static final String ENABLE =
            ". For local development, replace that property with omnipaxos.storage.type=memory"
                    + " and no peers. In a test, add @AutoConfigureTestLeadership";

    /** After the handover and the web server, and before Spring's executors. */
    private static final int PHASE = Integer.MAX_VALUE / 2 + 1;

    private static final IdLogger LOGGER = new IdLogger(RunOnceRunner.class);

    private final RunOnceRecords records;
    private final Attempts attempts;
    private final ConfigurableApplicationContext context;
    private final @Nullable String disabled;
    private final Duration clusterWait;
    private final Duration shutdownWait;
    private final Set<String> reportedAsDisabled = ConcurrentHashMap.newKeySet();
    private final WaitingThreads takeovers = new WaitingThreads();
    private final WaitingThreads confirmations = new WaitingThreads();
    private final AtomicBoolean confirming = new AtomicBoolean();

    /** Whether a call has waited for the cluster in vain, so that the following ones do not delay the startup further. */
    private volatile boolean waitedInVain;

    /**
     * Work that knows its attempt.
     *
     * @param <E> what it throws
     */
    @FunctionalInterface
    public interface Work<E extends Throwable> {
        void run(Attempt attempt) throws E;
    }

    /**
     * @param disabled why this node takes no part in a cluster, or null
     * @param shutdownWait how long a context that stops waits for work in the background
     */
    public RunOnceRunner(
            RunOnceRecords records,
            Supplier<FencedLocks> locks,
            ConfigurableApplicationContext context,
            @Nullable String disabled,
            Duration clusterWait,
            Duration shutdownWait) {
        this.records = records;
        this.attempts = new Attempts(records, locks);
        this.context = context;
        this.disabled = disabled;
        this.clusterWait = clusterWait;
        this.shutdownWait = shutdownWait;
    }

    public static String lockKey(String id) {
        return RunOnceRecords.MAP + ":" + id;
    }

    /** Throws {@link IllegalArgumentException} if the id cannot be used. */
    public static void checkId(String id) {
        Assert.hasText(id, "An id must not be blank");
        Assert.isTrue(
                id.length() <= MAX_ID_LENGTH,
                () -> "An id has at most " + MAX_ID_LENGTH + " characters, but this one has " + id.length());
        Assert.isTrue(StandardCharsets.UTF_8.newEncoder().canEncode(id), "An id must be valid Unicode");
    }

    /** Protects an id from eviction while this node runs, even if nothing calls its work. */
    public void declare(String id) {
        records.declare(id);
        if (disabled == null && confirming.compareAndSet(false, true)) {
            confirmations.start("confirm", this::confirm);
        }
    }

    /** Lets a completion count only while the database has the row that the id's transaction has written for its generation. */
    public void verifyWith(String id, LongFunction<@Nullable StoredTime> ofGeneration) {
        records.verifyWith(id, ofGeneration);
    }

    /** Only in a running context, because a use of the log would start the node. */
    private void confirm(WaitingThreads.Waiter waiter) throws InterruptedException {
        Duration pause = BACKGROUND_PAUSE;
        while (true) {
            waiter.pause(pause);
            pause = BACKGROUND_PAUSE;
            try {
                if (!context.isClosed() && context.isRunning()) {
                    records.confirmDeclared();
                    pause = CONFIRMATION_INTERVAL;
                }
            } catch (RuntimeException failure) {
                LOGGER.debug("The run-once ids will be confirmed later", failure);
            }
        }
    }

    @Override
    public <E extends Throwable> boolean run(String id, Duration waitFor, Task<E> task) throws E {
        checkId(id);
        Assert.isTrue(!waitFor.isNegative(), "waitFor must not be negative");
        return runOrWait(
                id,
                waitFor,
                attempt -> attempt.progress().<E>enter(() -> {
                    try (Admission.Scope _ = attempt.lock().bind()) {
                        task.run();
                    }
                    return null;
                }));
    }

    /**
     * Returns whether this call has run the work. Otherwise the id is completed. The wait includes that for work which the calling
     * thread has skipped.
     */
    public <E extends Throwable> boolean runOrWait(String id, Duration waitFor, Work<E> work) throws E {
        if (disabled != null) {
            throw unavailable(id, disabled + ENABLE, null);
        }
        Attempt attempt;
        try {
            Duration patience = waitFor.compareTo(clusterWait) > 0 ? waitFor : clusterWait;
            attempt = begin(id, skippedBefore(id), waitFor, patience);
        } catch (LockTakenException taken) {
            throw new LockTakenException(
                    taken.key(),
                    "Run-once work " + IdLogger.quoted(id) + " is not completed after a wait of "
                            + PropertyText.of(waitFor) + ": " + taken.getMessage()
                            + ". Raise waitFor if the work needs more time");
        }
        // Only now, so that refused ids take no memory.
        declare(id);
        if (attempt != null) {
            attempts.run(attempt, work);
        }
        return attempt != null;
    }

    /**
     * Runs the work if that needs no wait for another node. Otherwise a thread of this node sees to it. It never overtakes work that
     * the calling thread has skipped, because it may depend on that.
     */
    public <E extends Throwable> void runOrDefer(String id, Work<E> work) throws E {
        if (disabled != null) {
            if (reportedAsDisabled.add(id)) {
                LOGGER.warn("Skipped run-once work '{}': {}{}", id, disabled, ENABLE);
            }
            return;
        }
        declare(id);
        List<WaitingThreads.Waiter> earlier = skippedBefore(id);
        if (!earlier.isEmpty()) {
            if (!records.isKnownAsCompleted(id) && defer(id, work, earlier)) {
                LOGGER.info(
                        "Skipped run-once work '{}' until '{}' is completed",
                        id,
                        earlier.getFirst().name());
            }
            return;
        }
        Attempt attempt;
        try {
            // Before the context runs, the node itself has waited for as long as that can help.
            Duration patience = context.isRunning() && !waitedInVain ? clusterWait : Duration.ZERO;
            attempt = begin(id, List.of(), Duration.ZERO, patience);
        } catch (LockTakenException taken) {
            if (defer(id, work, List.of())) {
                LOGGER.info(
                        "Skipped run-once work '{}': {}. This node takes over if that fails", id, taken.getMessage());
            }
            return;
        } catch (LockException failure) {
            if (!Attempts.isUnavailable(failure)) {
                throw failure;
            }
            if (defer(id, work, List.of())) {
                LOGGER.warn("{}. This node tries again in the background", Sentences.clause(failure.getMessage()));
            }
            return;
        }
        if (attempt != null) {
            attempts.run(attempt, work);
        }
    }

    /** Returns the takeovers of the other ids that the calling thread has skipped, and that are not completed. */
    private List<WaitingThreads.Waiter> skippedBefore(String id) {
        return takeovers.ofCurrentThread().stream()
                .filter(other -> !other.name().equals(id) && !records.isKnownAsCompleted(other.name()))
                .toList();
    }

    /** @param patience how long an unavailable cluster is tried again, counted from the call */
    private @Nullable Attempt begin(
            String id, List<WaitingThreads.Waiter> earlier, Duration waitFor, Duration patience) {
        long start = System.nanoTime();
        boolean reported = false;
        try {
            while (true) {
                try {
                    for (WaitingThreads.Waiter other : earlier) {
                        awaitSkipped(id, other.name(), waitFor.minusNanos(System.nanoTime() - start));
                    }
                    Attempt attempt = beginWithin(id, waitFor.minusNanos(System.nanoTime() - start));
                    waitedInVain = false;
                    return attempt;
                } catch (RuntimeException failure) {
                    if (NestedExceptionUtils.getRootCause(failure) instanceof BeanCurrentlyInCreationException cycle) {
                        throw unavailable(
                                id,
                                "the node cannot start before the bean '" + cycle.getBeanName()
                                        + "' is created. Call the work from another"
                                        + " bean. In database mode the node starts after Flyway and Liquibase, which have their own locks",
                                null);
                    }
                    if (!Attempts.isUnavailable(failure)) {
                        throw failure;
                    }
                    if (patience.compareTo(Duration.ofNanos(System.nanoTime() - start)) <= 0 || context.isClosed()) {
                        waitedInVain |= !patience.isZero();
                        throw unavailable(id, "the cluster is unavailable: " + failure.getMessage(), failure);
                    }
                    if (ClusterWaits.isRefused()) {
                        // Not UNAVAILABLE, after which the call could return as if another node had the work.
                        throw new LockException(
                                LockException.Reason.LIMIT,
                                "Run-once work " + IdLogger.quoted(id) + " did not run: " + ClusterWaits.REASON,
                                failure);
                    }
                    if (!reported) {
                        LOGGER.warn(
                                "Run-once work '{}' waits for the cluster, for at most {}: {}",
                                id,
                                PropertyText.of(patience),
                                failure.getMessage());
                    }
                    reported = true;
                    Thread.sleep(Attempts.RETRY_PAUSE.toMillis());
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw unavailable(id, "its thread was interrupted", interrupted);
        }
    }

    /** Waits until either id is completed. It reads their records, because a takeover does nothing while the context starts. */
    private void awaitSkipped(String id, String skipped, Duration wait) throws InterruptedException {
        long start = System.nanoTime();
        String reason =
                "it follows " + IdLogger.quoted(skipped) + ", which this thread has skipped and which is not completed";
        for (boolean reported = false; !isCompleted(id) && !isCompleted(skipped); reported = true) {
            if (wait.compareTo(Duration.ofNanos(System.nanoTime() - start)) <= 0) {
                throw new LockTakenException(lockKey(skipped), reason);
            }
            if (!reported) {
                LOGGER.info("Waiting for run-once work '{}': {}", id, reason);
            }
            Thread.sleep(Attempts.RETRY_PAUSE.toMillis());
        }
    }

    private boolean isCompleted(String id) {
        RunOnceRecord record = records.find(id);
        return record != null && record.isCompleted();
    }

    private @Nullable Attempt beginWithin(String id, Duration wait) throws InterruptedException {
        try {
            return attempts.begin(id, Duration.ZERO);
        } catch (LockTakenException taken) {
            if (wait.isNegative() || wait.isZero()) {
                throw taken;
            }
            LOGGER.info("Waiting for run-once work '{}': {}", id, taken.getMessage());
            return attempts.begin(id, wait);
        }
    }

    private static LockException unavailable(String id, String reason, @Nullable Throwable cause) {
        return new LockException(
                LockException.Reason.UNAVAILABLE,
                "Run-once work " + IdLogger.quoted(id) + " did not run: " + reason,
                cause);
    }

    /** Returns false if the id is deferred already. */
    private boolean defer(String id, Work<?> work, List<WaitingThreads.Waiter> earlier) {
        return takeovers.start(id, waiter -> {
            records.setPending(id, true);
            try {
                if (awaitEarlier(id, earlier) && takeOver(id, work, waiter)) {
                    waiter.succeed();
                }
            } catch (InterruptedException stopped) {
                LOGGER.info("This node no longer waits for run-once work '{}'", id);
            } finally {
                records.setPending(id, false);
            }
        });
    }

    private boolean awaitEarlier(String id, List<WaitingThreads.Waiter> earlier) throws InterruptedException {
        for (WaitingThreads.Waiter other : earlier) {
            if (!other.awaitSuccess()) {
                LOGGER.warn(
                        "Run-once work '{}' does not run on this node, because it follows '{}', which is not completed",
                        id,
                        other.name());
                return false;
            }
        }
        return true;
    }

    /** Makes one attempt at most, so that work which always fails does not circle among the nodes. Returns false if it fails. */
    private boolean takeOver(String id, Work<?> work, WaitingThreads.Waiter waiter) throws InterruptedException {
        Attempt attempt;
        try {
            attempt = awaitTurn(id, waiter);
        } catch (RuntimeException failure) {
            LOGGER.error("Run-once work '{}' cannot begin in the background", id, failure);
            return false;
        }
        if (attempt == null) {
            return true;
        }
        // In this order, a closing context either sees the work or prevents it.
        if (!waiter.beginWork() || context.isClosed()) {
            attempts.abandon(attempt);
            return false;
        }
        try {
            attempts.run(attempt, work);
            return true;
        } catch (Throwable failure) {
            LOGGER.error("Run-once work '{}' has failed in the background. This node does not repeat it", id, failure);
            return false;
        }
    }

    /** Returns null if the id is completed. */
    private @Nullable Attempt awaitTurn(String id, WaitingThreads.Waiter waiter) throws InterruptedException {
        while (!context.isClosed()) {
            try {
                // The work may need any bean, and a starting context must not be asked for one by a second thread.
                if (context.isRunning()) {
                    return attempts.begin(id, BACKGROUND_WAIT);
                }
            } catch (RuntimeException failure) {
                if (!(failure instanceof LockTakenException) && !Attempts.isUnavailable(failure)) {
                    throw failure;
                }
            }
            waiter.pause(Attempts.RETRY_PAUSE);
        }
        throw new InterruptedException();
    }

    /** Not a {@code SmartLifecycle}, which Spring would create in every application. */
    @Override
    public void start() {
        // Takeovers begin by themselves once the context is running.
    }

    @Override
    public boolean isRunning() {
        return !takeovers.working().isEmpty();
    }

    /** Lets takeovers end while their beans still work. Otherwise they could fail halfway, or return without an effect. */
    @Override
    public void stop() {
        long deadline = System.nanoTime() + shutdownWait.toNanos();
        try {
            for (WaitingThreads.Waiter takeover : takeovers.working()) {
                LOGGER.info("Waiting for run-once work '{}' before the application stops", takeover.name());
                if (!takeover.awaitEnd(deadline)) {
                    LOGGER.warn(
                            "The application stops although run-once work '{}' is still running. Raise"
                                    + " spring.lifecycle.timeout-per-shutdown-phase to wait longer",
                            takeover.name());
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** Ends the waits of skipped calls, as between two tests. */
    public void dropDeferred() {
        takeovers.stopAll();
    }

    @Override
    public void close() {
        takeovers.close();
        confirmations.close();
        attempts.close();
    }
}
