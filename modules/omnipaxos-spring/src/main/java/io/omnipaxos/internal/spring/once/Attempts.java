package io.omnipaxos.internal.spring.once;

import io.omnipaxos.internal.coordination.grant.GrantedLock;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.state.MapLimitException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of an attempt: take the lock, record the start, run the work, record the outcome, and release the lock. Records are written
 * without the tokens of the caller, whose leadership may end meanwhile. Thread-safe.
 */
@SuppressWarnings("try")
final class Attempts implements AutoCloseable {

    static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    private static final IdLogger LOGGER = new IdLogger(RunOnceRunner.class);

    /** An application may have an id for each tenant. */
    private static final int MAX_REPORTED_SKIPS = 100;

    private final RunOnceRecords records;
    private final Supplier<FencedLocks> locks;
    private final WaitingThreads recording = new WaitingThreads();

    /** The attempts whose work is running, or whose caller's transaction has yet to complete. */
    private final Map<String, Attempt> running = new ConcurrentHashMap<>();

    private final Set<String> reportedSkips = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    Attempts(RunOnceRecords records, Supplier<FencedLocks> locks) {
        this.records = records;
        this.locks = locks;
    }

    /** Whether a failure is that of the cluster, and may pass. */
    static boolean isUnavailable(RuntimeException failure) {
        return failure instanceof AppendException
                || (failure instanceof LockException lock && lock.reason() == LockException.Reason.UNAVAILABLE);
    }

    /**
     * Begins an attempt, for which {@link #run} or {@link #abandon} must follow.
     *
     * @return null if the id is completed, or if the calling thread would wait for itself
     * @throws LockTakenException if another attempt is still running after the wait
     */
    @Nullable
    Attempt begin(String id, Duration wait) throws InterruptedException {
        try (Admission.Scope _ = WorkContext.empty().bind()) {
            Attempt own = running.get(id);
            if (own != null && own.isOfCurrentThread()) {
                return null;
            }
            if (records.isCompleted(id)) {
                reportSkip(id);
                return null;
            }
            String key = RunOnceRunner.lockKey(id);
            FencedLock lock = locks.get().tryLock(key, wait).orElse(null);
            if (lock != null) {
                return start(id, lock);
            }
            RunOnceRecord other = records.find(id);
            if (other != null && other.isCompleted()) {
                reportSkip(id);
                return null;
            }
            throw new LockTakenException(
                    key,
                    other == null || other.state() != RunOnceRecord.State.RUNNING
                            ? "another caller has its lock"
                            : "node " + NodeDirectory.label(other.pid(), other.host()) + " began it at "
                                    + other.startedAt());
        }
    }

    private @Nullable Attempt start(String id, FencedLock lock) {
        RunOnceRecord started = null;
        try (Admission.Scope _ = GrantedLock.bindTokenOf(lock)) {
            started = records.start(id, lock.fencingToken());
        } finally {
            if (started == null) {
                lock.close();
            }
        }
        if (started == null) {
            reportSkip(id);
            return null;
        }
        return new Attempt(started, lock);
    }

    private void reportSkip(String id) {
        if (reportedSkips.size() < MAX_REPORTED_SKIPS && reportedSkips.add(id)) {
            LOGGER.info("Skipped run-once work '{}': it is already completed", id);
        }
    }

    <E extends Throwable> void run(Attempt attempt, RunOnceRunner.Work<E> work) throws E {
        LOGGER.info("Starting run-once work '{}'", attempt.id());
        running.put(attempt.id(), attempt);
        try (Admission.Scope _ = GrantedLock.bindTokenOf(attempt.lock());
                Admission.Scope _ = attempt.progress().bind()) {
            work.run(attempt);
        } catch (Throwable failure) {
            end(attempt, Attempt.describe(failure));
            throw failure;
        }
        attempt.failSilentRollback();
        boolean deferred = CurrentTransaction.afterCompletion(committed -> {
            if (!committed) {
                attempt.progress().rolledBack();
            }
            end(attempt, attempt.failure());
        });
        if (!deferred) {
            end(attempt, attempt.failure());
        }
    }

    void abandon(Attempt attempt) {
        end(attempt, "Its node began to shut down");
    }

    private void end(Attempt attempt, @Nullable String failure) {
        running.remove(attempt.id(), attempt);
        RunOnceRecord ended = attempt.ended(failure);
        if (failure != null) {
            LOGGER.warn("Run-once work '{}' has failed, and its next call runs it again: {}", ended.id(), failure);
        } else if (attempt.lock().leaseState() == LeaseState.ENDED) {
            LOGGER.warn("Run-once work '{}' lost its lock before it ended, so another node may run it too", ended.id());
        }
        boolean interrupted = Thread.interrupted();
        boolean release = true;
        try {
            record(ended);
        } catch (RuntimeException unrecorded) {
            release = failure != null || !recordLater(attempt, ended, unrecorded);
        } finally {
            if (release) {
                attempt.lock().close();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void record(RunOnceRecord ended) {
        try (Admission.Scope _ = WorkContext.empty().bind()) {
            records.end(ended);
        }
        if (ended.isCompleted()) {
            LOGGER.info("Completed run-once work '{}'", ended.id());
        }
    }

    /** Keeps the lock meanwhile. Failing the caller would only make it repeat work that has succeeded. */
    private boolean recordLater(Attempt attempt, RunOnceRecord ended, RuntimeException cause) {
        LOGGER.warn(
                "Run-once work '{}' has succeeded, but is not recorded yet, and runs again if that remains so: {}",
                ended.id(),
                cause.getMessage());
        return mayPass(cause)
                && recording.start(ended.token() + " " + ended.id(), waiter -> {
                    try (FencedLock lock = attempt.lock()) {
                        // The node outlives this bean, and waits for the lock before it stops.
                        do {
                            waiter.pause(RETRY_PAUSE);
                        } while (!tryRecord(ended) && (!closed || lock.leaseState() != LeaseState.ENDED));
                    } catch (RuntimeException failure) {
                        LOGGER.warn("Run-once work '{}' cannot be recorded: {}", ended.id(), failure.toString());
                    }
                });
    }

    private boolean tryRecord(RunOnceRecord ended) {
        try {
            record(ended);
            return true;
        } catch (RuntimeException failure) {
            if (!mayPass(failure)) {
                throw failure;
            }
            return false;
        }
    }

    /** The application's own maps can take the room that a record needs. */
    private static boolean mayPass(RuntimeException failure) {
        return isUnavailable(failure)
                || (failure instanceof MapLimitException full && full.limit() == MapLimitException.Limit.MAP_SIZE);
    }

    @Override
    public void close() {
        closed = true;
    }
}
