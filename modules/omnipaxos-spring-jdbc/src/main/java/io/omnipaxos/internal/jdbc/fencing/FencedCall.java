package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.fencing.protocol.Disruptions;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedTransaction;
import io.omnipaxos.internal.jdbc.fencing.transaction.ManagerListener;
import io.omnipaxos.internal.jdbc.fencing.transaction.OwnTransaction;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.internal.spring.transaction.PersistenceContexts;
import io.omnipaxos.internal.support.concurrent.Confinement;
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
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A call that has brought a grant into the {@link WorkContext}, until its work ends. */
final class FencedCall {

    private static final Logger LOGGER = LoggerFactory.getLogger(FencedCall.class);

    private final FencedMethod method;
    private final Grant grant;
    private final Thread thread = Thread.currentThread();

    /** The call with the same grant within which this one is stricter, or null. */
    private final @Nullable FencedCall enclosing;

    /** This call and the nested ones with the same grant, which can outlast it. */
    private final AtomicInteger running = new AtomicInteger(1);

    private volatile @Nullable FencedDatabase timesDatabase;

    private FencedCall(FencedMethod method, Grant grant, @Nullable FencedCall enclosing) {
        this.method = method;
        this.grant = grant;
        this.enclosing = enclosing;
    }

    /** Returns the method if it is fenced strictly, and otherwise null. */
    @Nullable
    FencedMethod strictMethod() {
        return grant.isStrict ? method : null;
    }

    static @Nullable Object proceed(Continuation invocation, FencedMethod method, Grant grant) throws Throwable {
        for (FencedCall outer : WorkContext.current().values(FencedCall.class)) {
            // The tasks of this call would not inherit a confined grant.
            if (!outer.grant.isSameAs(grant) || Confinement.isConfined(outer)) {
                continue;
            }
            // The strict grant of a leadership does not end with its call.
            if (grant.resource.kind() != Resource.Kind.LOCK && outer.grant.isStrict) {
                return invocation.proceed();
            }
            if (outer.running.getAndUpdate(count -> count > 0 ? count + 1 : 0) > 0) {
                boolean isStricter = grant.isStrict && !outer.grant.isStrict;
                return outer.run(
                        isStricter ? () -> new FencedCall(method, grant, outer).start(invocation) : invocation);
            }
        }
        return new FencedCall(method, grant, null).start(invocation);
    }

    private @Nullable Object start(Continuation invocation) throws Throwable {
        // New keys, so that nested calls and merged contexts keep all their grants. A key of a job never changes its
        // leadership, so it needs no row for its job.
        try (Admission.Scope _ = new WorkContext.Key<Grant>().bind(grant);
                Admission.Scope _ = method.keyedJob() == null ? grant.bindJob() : () -> {};
                Admission.Scope _ = new WorkContext.Key<FencedCall>().bind(this)) {
            return run(invocation);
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
        List<FencedTransaction> current = ManagerListener.current();
        for (Grant grant : Grant.current()) {
            join(grant, current, method.toString());
            // An entity manager may already have its connection, whose reads no hook sees.
            if (current.isEmpty()
                    && (method.isExplicit()
                            || !PersistenceContexts.withEntities().isEmpty())) {
                managers.raiseAhead(method, grant);
            }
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

    /** Adds a grant to the transactions that were running before its work. */
    static void join(Grant grant, List<FencedTransaction> current, String work) {
        current.forEach(transaction -> transaction.join(grant, work));
        if (ManagerListener.open().isEmpty() && TransactionSynchronizationManager.isActualTransactionActive()) {
            if (grant.isStrict) {
                throw new IllegalTransactionStateException(
                        "The fenced method " + work
                                + " was called in a transaction whose manager is not a bean, so it cannot be fenced. Declare the manager as a bean");
            }
            CurrentTransaction.beforeCommit(grant::requireLease);
        }
    }

    /** Called directly within the transaction of a guarded method, when that method has returned. */
    static void returned(FencedMethod method, @Nullable Object result) {
        List<FencedTransaction> open = ManagerListener.open();
        for (FencedCall call : WorkContext.current().values(FencedCall.class)) {
            if (open.size() == 1 && call.method.equals(method) && call.thread == Thread.currentThread()) {
                open.getFirst()
                        .methodReturned(
                                call.running.get() == 1 && !(result instanceof CompletionStage) ? call.grant : null);
            }
        }
    }

    /** As {@link #proceed}, outside any finished transaction whose callbacks make this call, so that the method begins its own. */
    static @Nullable Object proceedAfresh(
            Continuation invocation, FencedMethod method, Grant grant, TransactionManagers managers) throws Throwable {
        for (FencedTransaction other : ManagerListener.open()) {
            if (other.isFinishedButJoinable()
                    && (ManagerListener.current().isEmpty() || other.database() == managers.usableDatabaseOf(method))) {
                return other.proceedOutside(() -> proceedAfresh(invocation, method, grant, managers));
            }
        }
        return proceed(invocation, method, grant);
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
        if (grant.isStrict
                && run.isRecorded()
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
        grant.callEnded();
        if (enclosing != null) {
            enclosing.grant.databases.addAll(grant.databases);
            enclosing.grant.joined.addAll(grant.joined);
        } else if (grant.resource.kind() == Resource.Kind.LOCK) {
            deleteRows(grant);
        }

        FencedDatabase database = timesDatabase;
        if (database != null && grant.run != null && (grant.run.isRecorded() || !succeeded)) {
            database.deleteOldTimes(grant, grant.run);
        }
    }

    /** Deletes the rows of a lock whose call has ended. A transaction that outlasts the call deletes its row with its commit. */
    static void deleteRows(Grant grant) {
        for (Grant.Database database : grant.databases) {
            if (!ManagerListener.isNeeded(grant, database)) {
                database.delete(grant);
            }
        }
    }
}
