package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedTransaction;
import io.omnipaxos.internal.jdbc.fencing.transaction.ManagerListener;
import io.omnipaxos.internal.jdbc.fencing.transaction.TenantSelection;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.StartupFault;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/** Fences the handler of a keyed job as the guard and {@code @Transactional} do for a method. Needs Spring JDBC. Thread-safe. */
final class FencedHandler implements HandlerFencing {

    private final String job;
    private final FencedMethod method;
    private final FencingSettings settings;
    private final TransactionManagers managers;

    /** Those in which this node has raised a row of the job. */
    private final Set<Grant.Database> databases = ConcurrentHashMap.newKeySet();

    private volatile @Nullable PlatformTransactionManager manager;

    FencedHandler(String job, FencedMethod method, FencingSettings settings, TransactionManagers managers) {
        this.job = job;
        this.method = method;
        this.settings = settings;
        this.managers = managers;
    }

    @Override
    public List<StartupFault> check() {
        List<StartupFault> faults = managers.check(method, false, settings.isStrict(method));
        if (!faults.isEmpty() || !(settings.isStrict(method) || managers.usesDatabase(method)) || !managers.canRun()) {
            return faults;
        }
        if (method.isTransactionalHandler() && managers.managerOf(method) == null) {
            return List.of(
                    new StartupFault(
                            "The keyed job " + job + " is transactional, but there is no single transaction manager",
                            "Mark one transaction manager as @Primary, or use fenced() with a @Transactional method that names its manager."));
        }
        FencedDatabase database = managers.usableDatabaseOf(method);
        if (database != null) {
            databases.add(database);
        }
        return List.of();
    }

    @Override
    public List<StartupFault> checkWithoutWrapper() {
        FencedDatabase database = method.isTransactionalHandler() ? managers.usableDatabaseOf(method) : null;
        return database == null ? List.of() : TenantSelection.check(job, manager(), database.dataSource());
    }

    @Override
    public OptionalInt poolSize() {
        FencedDatabase database = method.isTransactionalHandler() ? managers.usableDatabaseOf(method) : null;
        return database == null ? OptionalInt.empty() : Pools.size(database.dataSource());
    }

    @Override
    public @Nullable Object proceed(
            String key, Leadership leadership, long token, @Nullable JobRun run, Continuation handler)
            throws Throwable {
        Grant grant = new Grant(
                settings, fence(key), token, () -> leadership.leaseState(token), run, settings.isStrict(method));
        Continuation own = () -> FencedCall.proceedToMethod(handler, method, managers);
        try {
            return FencedCall.proceed(method.isTransactionalHandler() ? () -> inTransaction(own) : own, method, grant);
        } finally {
            databases.addAll(grant.databases);
        }
    }

    /** A checked exception also rolls back, because it fails the run. */
    private @Nullable Object inTransaction(Continuation work) throws Throwable {
        PlatformTransactionManager transactions = manager();
        DefaultTransactionDefinition definition = new DefaultTransactionDefinition();
        definition.setName(job);
        TransactionStatus status = transactions.getTransaction(definition);
        Object result;
        try {
            result = work.proceed();
        } catch (Throwable failure) {
            try {
                transactions.rollback(status);
            } catch (RuntimeException notRolledBack) {
                failure.addSuppressed(notRolledBack);
            }
            throw failure;
        }
        ManagerListener.open().forEach(FencedTransaction::rollBackIfIncomplete);
        transactions.commit(status);
        return result;
    }

    private PlatformTransactionManager manager() {
        PlatformTransactionManager known = manager;
        if (known == null) {
            if (!(managers.managerOf(method) instanceof PlatformTransactionManager found)) {
                throw new IllegalStateException("The keyed job " + job + " has no transaction manager");
            }
            known = found;
            manager = found;
        }
        return known;
    }

    @Override
    public boolean forget(String key) {
        Resource times = Resource.of(settings.timesId(), Resource.Kind.JOB, KeyNames.jobName(job, key));
        return databases.stream().allMatch(database -> database.deleteEnded(settings, List.of(times, fence(key))));
    }

    private Resource fence(String key) {
        return Resource.of(settings.clusterId(), Resource.Kind.NAME, KeyNames.leadership(job, key));
    }
}
