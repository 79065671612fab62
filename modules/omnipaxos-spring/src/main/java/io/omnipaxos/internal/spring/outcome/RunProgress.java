package io.omnipaxos.internal.spring.outcome;

import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.StopListener;
import io.omnipaxos.internal.spring.outcome.RunFacts.Ending;
import io.omnipaxos.internal.spring.outcome.RunFacts.Stop;
import io.omnipaxos.internal.spring.outcome.RunFacts.Transactions;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Collects the facts of one call of a run. Each attempt replaces those of the previous one, except for a stop. Thread-safe. */
public final class RunProgress implements StopListener {

    /** Describes a rollback without an exception. */
    public static final String ROLLED_BACK = "Its transaction did not commit";

    private final List<AdmittedWork> admissions;

    private RunFacts facts = RunFacts.NONE;
    private @Nullable Throwable failure;
    private boolean isWorking;
    private boolean wasCutShort;

    /**
     * The application's method.
     *
     * @param <E> what it throws
     */
    @FunctionalInterface
    public interface Body<E extends Throwable> {
        @Nullable
        Object call() throws E;
    }

    /** @param context has the admissions whose end interrupts the call */
    public RunProgress(WorkContext context) {
        this.admissions = context.values(AdmittedWork.class);
    }

    /** Notes a refusal in the runs of the calling thread. The application may catch the exception, which is returned. */
    public static <E extends Throwable> E refuse(E refusal) {
        WorkContext.current().values(RunProgress.class).forEach(run -> run.cutShort(Transactions.REFUSED, refusal));
        return refusal;
    }

    /** Binds this to the calling thread's work and so also to its tasks, beside any run that surrounds it. */
    public Admission.Scope bind() {
        return new WorkContext.Key<RunProgress>().bind(this);
    }

    /** Makes an attempt. No advice may lie between this and the method. */
    public <E extends Throwable> @Nullable Object enter(Body<E> method) throws E {
        synchronized (this) {
            facts = RunFacts.NONE.and(facts.stop());
            failure = null;
            isWorking = true;
        }
        Object result;
        try {
            result = method.call();
        } catch (Throwable thrown) {
            leave(thrown);
            throw thrown;
        }
        leave(failureOf(result));
        return result;
    }

    private static @Nullable Throwable failureOf(@Nullable Object result) {
        return result instanceof CompletableFuture<?> future && future.isCompletedExceptionally()
                ? future.<@Nullable Throwable>handle((value, thrown) -> thrown).join()
                : null;
    }

    private synchronized void leave(@Nullable Throwable thrown) {
        facts = facts.and(thrown == null ? Ending.RETURNED : Ending.THREW);
        if (thrown != null) {
            failure = thrown;
        }
        if (thrown instanceof InterruptedException || Thread.currentThread().isInterrupted()) {
            facts = facts.and(Stop.INTERRUPTED);
        }
    }

    /** A method that polls its leadership, or whose nested call is skipped or rejected, returns normally with its work incomplete. */
    @Override
    public synchronized void toldToStop() {
        if (isWorking) {
            facts = facts.and(Stop.INTERRUPTED);
        }
    }

    /** The work has ended, including that of a publisher or future which the method has returned. */
    public synchronized void workEnded() {
        isWorking = false;
    }

    /** The method's own transaction did not commit. */
    public synchronized void rolledBack() {
        facts = facts.and(Transactions.ROLLED_BACK);
    }

    /** See {@link Transactions#DISRUPTED}. */
    public void disrupted(@Nullable Throwable cause) {
        cutShort(Transactions.DISRUPTED, cause);
    }

    private synchronized void cutShort(Transactions how, @Nullable Throwable cause) {
        facts = facts.and(how);
        wasCutShort = true;
        if (failure == null) {
            failure = cause;
        }
    }

    /**
     * Returns the facts that decide whether the method's own transaction commits. They leave out a disrupted inner transaction: if the
     * method has handled that, a rollback would only lose more work.
     */
    public synchronized RunFacts factsOfOwnTransaction() {
        RunFacts all = facts();
        return all.transactions() == Transactions.DISRUPTED ? withIntactTransactions(all) : all;
    }

    /** The method's own transaction has committed as complete, so a rerun would do nothing. */
    public synchronized void committed() {
        facts = withIntactTransactions(facts);
        failure = null;
    }

    private static RunFacts withIntactTransactions(RunFacts facts) {
        return new RunFacts(facts.ending(), facts.stop(), Transactions.INTACT);
    }

    public synchronized RunFacts facts() {
        return wasInterruptedByLeadership() ? facts.and(Stop.INTERRUPTED) : facts;
    }

    public boolean wasInterruptedByLeadership() {
        return admissions.stream().anyMatch(AdmittedWork::wasThreadInterrupted);
    }

    /** Returns why the latest attempt is incomplete, even if the application has caught the exception. */
    public synchronized @Nullable Throwable failure() {
        return failure;
    }

    /** Whether any attempt was refused or disrupted. */
    public synchronized boolean wasCutShort() {
        return wasCutShort;
    }
}
