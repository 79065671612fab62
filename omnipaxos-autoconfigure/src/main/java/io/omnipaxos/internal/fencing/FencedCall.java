package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.concurrent.Confinement;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Array;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** A call that has brought a grant into the {@link WorkContext}, until its work ends. */
final class FencedCall {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private static final List<Class<?>> JDBC_TYPES =
            List.of(DataSource.class, JdbcOperations.class, NamedParameterJdbcOperations.class, JdbcClient.class);

    /** If only the property for all methods fences a class, such a field is the one sign that it may write in auto-commit mode. */
    private static final ClassValue<Boolean> USES_JDBC = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            List<Class<?>> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(type, field -> fields.add(field.getType()));
            return fields.stream()
                    .anyMatch(field -> JDBC_TYPES.stream().anyMatch(jdbc -> jdbc.isAssignableFrom(field)));
        }
    };

    private final FencedMethod method;
    private final Grant grant;

    /** This call and the nested ones with the same lock, which can outlast it. */
    private final AtomicInteger running = new AtomicInteger(1);

    private volatile @Nullable FencedDatabase timesDatabase;

    private FencedCall(FencedMethod method, Grant grant) {
        this.method = method;
        this.grant = grant;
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
            if (run != null
                    && run.isRecorded()
                    && call.method.equals(method)
                    && call.grant.isInMethod.compareAndSet(false, true)) {
                boolean succeeded = false;
                try {
                    Object result = call.claimTime(run, current, managers) ? invocation.proceed() : emptyResult(method);
                    succeeded = !Thread.currentThread().isInterrupted();
                    return result;
                } finally {
                    call.grant.isInMethod.set(false);
                    if (!succeeded && run.commitsOnlySuccess()) {
                        current.stream()
                                .filter(own -> own.canStoreTimeOf(call.grant))
                                .forEach(FencedTransaction::setRollbackOnly);
                    }
                }
            }
        }
        return invocation.proceed();
    }

    /** Returns false if the job's own transaction has already committed for this time. */
    private boolean claimTime(JobRun run, List<FencedTransaction> current, TransactionManagers managers) {
        // Of chained transactions, the first commits last.
        for (FencedTransaction own : current) {
            if (own.canStoreTimeOf(grant)) {
                timesDatabase = own.database();
                boolean isNew = run.entersMethod(!own.claimTime());
                if (!isNew) {
                    LOGGER.info(
                            "The job {} does nothing, because its transaction for {} has already committed",
                            run.jobName(),
                            Instant.ofEpochMilli(run.scheduledAt()));
                }
                return isNew;
            }
        }
        if (managers.beginsWritingTransaction(method) && method.hasWarned().compareAndSet(false, true)) {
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
        if (database != null && grant.run != null) {
            database.deleteOldTimes(grant, grant.run);
        }
        if (succeeded
                && !grant.hasTransactions()
                && (method.isExplicit() || USES_JDBC.get(method.type()))
                && method.hasWarned().compareAndSet(false, true)) {
            LOGGER.warn(
                    "The fenced method {} has run without a transaction. Statements outside a transaction are not fenced:"
                            + " if it writes to a database, add @Transactional, or use a TransactionTemplate whose manager is a bean",
                    method);
        }
    }
}
