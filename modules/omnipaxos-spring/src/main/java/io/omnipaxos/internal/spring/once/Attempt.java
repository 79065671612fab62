package io.omnipaxos.internal.spring.once;

import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.call.Suspensions;
import io.omnipaxos.internal.spring.outcome.RunFacts;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LockLostException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/** One attempt of an id, which holds its lock. To fencing it is the run of a job whose time is the generation of the id. */
public final class Attempt implements JobRun {

    private final RunOnceRecord started;
    private final FencedLock lock;
    private final Thread thread = Thread.currentThread();
    private final long startNanos = System.nanoTime();

    private final RunProgress progress = new RunProgress(WorkContext.current());

    Attempt(RunOnceRecord started, FencedLock lock) {
        this.started = started;
        this.lock = lock;
    }

    public FencedLock lock() {
        return lock;
    }

    /** Call this directly before the work. Its transaction then commits only under the lock, and a silent rollback is a failure. */
    public void joinTransaction() {
        CurrentTransaction.beforeCommit(this::verifyHeld);
        failSilentRollback();
        CurrentTransaction.afterCompletion(committed -> {
            if (!committed) {
                progress.rolledBack();
            }
        });
    }

    void failSilentRollback() {
        CurrentTransaction.failSilentRollback("Run-once work " + IdLogger.quoted(id()));
    }

    private void verifyHeld() {
        if (!Suspensions.confirm(lock)) {
            throw RunProgress.refuse(new LockLostException(
                    lock.key(),
                    "Run-once work " + IdLogger.quoted(id())
                            + " has lost its lock, so its transaction is rolled back"));
        }
    }

    boolean isOfCurrentThread() {
        return thread.equals(Thread.currentThread());
    }

    /** Returns why the id is not completed after its work has returned, or null if it is. */
    @Nullable
    String failure() {
        RunFacts facts = progress.facts();
        Throwable caught = progress.failure();
        return switch (facts.outcome()) {
            case SUCCEEDED -> null;
            case SKIPPED -> "Other advice did not call its method";
            default -> {
                if (caught != null) {
                    yield describe(caught);
                }
                yield facts.stop() == RunFacts.Stop.INTERRUPTED
                        ? "Its thread was interrupted, or its leadership has ended"
                        : RunProgress.ROLLED_BACK;
            }
        };
    }

    static String describe(Throwable failure) {
        try {
            return NestedExceptionUtils.getMostSpecificCause(failure).toString();
        } catch (RuntimeException broken) {
            return failure.getClass().getName();
        }
    }

    String id() {
        return started.id();
    }

    RunOnceRecord ended(@Nullable String failure) {
        return started.ended(Duration.ofNanos(System.nanoTime() - startNanos), failure);
    }

    @Override
    public String jobName() {
        return lock.key();
    }

    @Override
    public long scheduledAt() {
        return started.generation();
    }

    @Override
    public boolean isRecorded() {
        return true;
    }

    @Override
    public boolean isRepeatedAfter(Outcome outcome) {
        return outcome == Outcome.INTERRUPTED;
    }

    @Override
    public boolean isOnRecord(long time) {
        return time == started.generation();
    }

    @Override
    public RunProgress progress() {
        return progress;
    }
}
