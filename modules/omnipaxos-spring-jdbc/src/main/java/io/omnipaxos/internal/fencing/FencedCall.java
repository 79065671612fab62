package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.concurrent.Confinement;
import io.omnipaxos.internal.fencing.AutoCommitWrites.Finding;
import io.omnipaxos.internal.guard.Continuation;
import io.omnipaxos.internal.guard.FencedMethod;
import io.omnipaxos.internal.guard.JobRun;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Array;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A call that has brought a grant into the {@link WorkContext}, until its work ends. */
final class FencedCall {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private final FencedMethod method;
    private final Grant grant;
    private final Thread thread = Thread.currentThread();

    /** This call and the nested ones with the same lock, which can outlast it. */
    private final AtomicInteger running = new AtomicInteger(1);

    private volatile @Nullable FencedDatabase timesDatabase;

    private FencedCall(FencedMethod method, Grant grant) {
        this.method = method;
        this.grant = grant;
    }

    FencedMethod method() {
        return method;
    }

    @SuppressWarnings("try")
    static @Nullable Object proceed(Continuation invocation, FencedMethod method, Grant grant) throws Throwable {
        for (FencedCall outer : WorkContext.current().values(FencedCall.class)) {
            // The tasks of this call would not inherit a confined grant.
            if (!outer.grant.isSameAs(grant) || Confinement.isConfined(outer)) {
                continue;
            }
            // The grant of a leadership does not end with its call.
            if (grant.resource.kind() != Resource.Kind.LOCK) {
                return invocation.proceed();
            }
            if (outer.running.getAndUpdate(count -> count > 0 ? count + 1 : 0) > 0) {
                return outer.run(invocation);
            }
        }
        FencedCall call = new FencedCall(method, grant);
        // New keys, so that nested calls and merged contexts keep all their grants. A key never changes its leadership,
        // so
        // it needs no row for its job.
        try (Admission.Scope ofGrant = new WorkContext.Key<Grant>().bind(grant);
                Admission.Scope ofJob = method.keyedJob() == null ? grant.bindJob() : () -> {};
                Admission.Scope ofCall = new WorkContext.Key<FencedCall>().bind(call)) {
            return call.run(invocation);
        }
    }

    private @Nullable Object run(Continuation invocation) throws Throwable {
        Object result;
        try {
            result = invocation.proceed();
        } catch (Throwable failure) {
            if (grant.run != null && Disruptions.isLockTimeout(failure)) {
                grant.run.progress().disrupted(failure);
            }
            end(false);
            throw failure;
        }
        if (result instanceof CompletionStage<?> stage) {
            stage.whenComplete((value, failure) -> end(failure == null));
        } else {
            end(true);
        }
        return result;
    }

    /** Here the method's own transaction has begun, and one that the method suspends is out of the way. */
    static @Nullable Object proceedToMethod(Continuation invocation, FencedMethod method, TransactionManagers managers)
            throws Throwable {
        List<FencedTransaction> current = ManagerListener.open().stream()
                .filter(FencedTransaction::isCurrent)
                .toList();
        FencedTransaction finished = finishedTransaction(method, !current.isEmpty(), managers);
        if (finished != null && managers.beginsWritingTransaction(method)) {
            throw new IllegalTransactionStateException("The fenced method " + method
                    + " was called after the commit or rollback of a transaction, as from a @TransactionalEventListener, and"
                    + " would write in that finished transaction. Give it @Transactional(propagation = REQUIRES_NEW)");
        }
        if (finished != null && method.isExplicit()) {
            return finished.proceedOutside(() -> proceedToMethod(invocation, method, managers));
        }
        for (Grant grant : Grant.current()) {
            current.forEach(transaction -> transaction.join(grant, method.toString()));
            if (current.isEmpty() && method.isExplicit()) {
                managers.raiseAhead(method, grant);
            }
        }
        if (ManagerListener.open().isEmpty() && TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalTransactionStateException(
                    "The fenced method " + method
                            + " was called in a transaction whose manager is not a bean, so it cannot be fenced. Declare the manager as a bean");
        }
        for (FencedCall call : WorkContext.current().values(FencedCall.class)) {
            JobRun run = call.grant.run;
            if (run != null && call.method.equals(method) && call.grant.isInMethod.compareAndSet(false, true)) {
                try {
                    return call.proceedInRun(invocation, run, current, managers);
                } finally {
                    call.grant.isInMethod.set(false);
                }
            }
        }
        return invocation.proceed();
    }

    /** Called directly within the transaction of a guarded method, when that method has returned. */
    static void returned(FencedMethod method, @Nullable Object result) {
        List<FencedTransaction> open = ManagerListener.open();
        for (FencedCall call : WorkContext.current().values(FencedCall.class)) {
            if (open.size() == 1 && call.method.equals(method) && call.thread == Thread.currentThread()) {
                open.get(0)
                        .methodReturned(
                                call.running.get() == 1 && !(result instanceof CompletionStage) ? call.grant : null);
            }
        }
    }

    /** Returns the finished transaction that a fenced method would join, or null. */
    private static @Nullable FencedTransaction finishedTransaction(
            FencedMethod method, boolean hasOthers, TransactionManagers managers) {
        return ManagerListener.open().stream()
                .filter(FencedTransaction::isFinishedButJoinable)
                .filter(finished -> !hasOthers || finished.database() == managers.usableDatabaseOf(method))
                .filter(unused ->
                        method.isExplicit() || Grant.current().stream().anyMatch(grant -> grant.settings.allMethods()))
                .findFirst()
                .orElse(null);
    }

    private @Nullable Object proceedInRun(
            Continuation invocation, JobRun run, List<FencedTransaction> current, TransactionManagers managers)
            throws Throwable {
        if (!claimTime(run, current, managers)) {
            return run.progress().enter(() -> emptyResult(method));
        }
        List<OwnTransaction> own = current.stream()
                .map(transaction -> transaction.ownOf(grant))
                .filter(Objects::nonNull)
                .toList();
        own.forEach(OwnTransaction::methodEntered);
        try {
            return invocation.proceed();
        } finally {
            Throwable failure = run.progress().failure();
            own.forEach(part -> part.methodEnded(failure != null && managers.commitsDespite(method, failure)));
        }
    }

    /** Returns false if the job's own transaction has already committed for this time, or may have. */
    private boolean claimTime(JobRun run, List<FencedTransaction> current, TransactionManagers managers) {
        // Of chained transactions, the first commits last.
        for (FencedTransaction transaction : current) {
            if (transaction.ownOf(grant) != null) {
                timesDatabase = transaction.database();
                return transaction.claimTime();
            }
        }
        if (run.isRecorded()
                && managers.beginsWritingTransaction(method)
                && method.hasWarned().compareAndSet(false, true)) {
            LOGGER.warn(
                    "The job {} is @Transactional, but has no fenced transaction around its method, so a rerun repeats its writes."
                            + " {}",
                    run.jobName(),
                    current.stream().anyMatch(grant.joined::contains)
                            ? "It has joined the transaction of its caller. In a @Transactional test, use propagation = NOT_SUPPORTED"
                            : "Enable transaction management with proxies, on a JDBC or JPA transaction manager");
        }
        return true;
    }

    private static @Nullable Object emptyResult(FencedMethod method) {
        Class<?> type = method.method().getReturnType();
        return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
    }

    private void end(boolean succeeded) {
        if (running.decrementAndGet() > 0) {
            return;
        }
        if (grant.resource.kind() == Resource.Kind.LOCK) {
            grant.release();
            // A transaction that outlasts the call deletes the row with its commit.
            grant.databases.stream()
                    .filter(database -> !ManagerListener.isNeeded(grant, database))
                    .forEach(database -> database.delete(grant));
        }
        FencedDatabase database = timesDatabase;
        if (database != null && grant.run != null && (grant.run.isRecorded() || !succeeded)) {
            database.deleteOldTimes(grant, grant.run);
        }
        if (succeeded && !grant.hasTransactions()) {
            warnOfAutoCommit(method, grant.beans, "has run without a transaction, and its code writes outside one");
        }
    }

    /** Reads the code of a method once. */
    static void warnOfAutoCommit(FencedMethod method, @Nullable ConfigurableListableBeanFactory beans, String finding) {
        if (method.hasWarned().compareAndSet(false, true) && AutoCommitWrites.search(method, beans) == Finding.WRITES) {
            warnUnfenced(method, finding);
        }
    }

    static void warnUnfenced(FencedMethod method, String finding) {
        LOGGER.warn(
                "The fenced method {} {}. Such statements are not"
                        + " fenced: give each unit of work a transaction, with @Transactional or a TransactionTemplate",
                method,
                finding);
    }
}
