package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.jdbc.ConnectionHooks;
import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.jdbc.fencing.protocol.Disruptions;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceProtocol;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.protocol.RowAddresses;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.jdbc.fencing.protocol.StaleGrantException;
import io.omnipaxos.internal.jdbc.fencing.protocol.StoredTimes;
import io.omnipaxos.internal.jdbc.fencing.protocol.TicketFence;
import io.omnipaxos.internal.jdbc.fencing.transaction.CommitGuard.Phase;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase.Fence;
import io.omnipaxos.internal.node.tickets.HeldTicket;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.lock.FencedLock;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** One physical transaction and the grants that it verifies before its commit. Confined to the transaction's thread. */
public final class FencedTransaction implements Grant.Transaction {

    private static final String CHANGED_SCHEMA =
            "the transaction used another database or schema than was selected when it began."
                    + " Select the tenant before the transaction, or qualify omnipaxos.fencing.table-name with a schema";

    private final ManagerListener manager;
    private final TransactionExecution execution;
    private final List<Fence> fences = new ArrayList<>();
    /** The grants that no row can verify. Their lease is checked before the commit instead. */
    private final List<Grant> leases = new ArrayList<>();

    private final BoundConnection bound;
    private final TransactionAbort session;
    private final CommitGuard guard;

    private @Nullable OwnTransaction own;
    private RowAddresses addresses = RowAddresses.NONE;

    private @Nullable RuntimeException reasonForRollback;

    private boolean hasBegun;

    /** Why the table cannot be used. The transaction may still read, so a {@link StatementObserver} refuses its first write. */
    private @Nullable RuntimeException unusableTable;

    /** The grant whose method this transaction surrounds, once the method has returned its result. */
    private @Nullable Grant returned;

    /** The ticket that the commit deletes. */
    private @Nullable HeldTicket freed;

    /** Set for good after the verification or before a rollback. The resources cannot show this, as they stay bound for callbacks. */
    private volatile boolean isEnding;

    FencedTransaction(ManagerListener manager, TransactionExecution execution) {
        this.manager = manager;
        this.execution = execution;
        this.bound = new BoundConnection(manager);
        this.session = new TransactionAbort(manager, execution, bound, fences);
        this.guard = new CommitGuard(bound, session, () -> !fences.isEmpty());
    }

    @SuppressWarnings("ReferenceEquality")
    boolean is(TransactionExecution other) {
        return execution == other;
    }

    boolean isCompleted() {
        return execution.isCompleted();
    }

    @Override
    public boolean isEnding() {
        return isEnding;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean isPendingIn(Grant.Database database) {
        FencedDatabase own = manager.database();
        return !isEnding && own != null && own.dataSource() == database.dataSource();
    }

    /** Whether statements on the manager's data source would run in this transaction, which is not so while it is suspended. */
    boolean isCurrent() {
        return !isEnding && !guard.hasCompleted() && bound.isBound();
    }

    /** Whether the thread is in a callback after the commit or rollback, where other transactions would join this finished one. */
    public boolean isFinishedButJoinable() {
        return (isEnding || guard.hasCompleted()) && manager.database() != null && bound.isBound();
    }

    /** Continues outside this transaction, which stays suspended meanwhile. */
    public @Nullable Object proceedOutside(Continuation work) throws Throwable {
        // The inner transaction would inherit these settings.
        boolean isLendable = !execution.isReadOnly()
                && TransactionSynchronizationManager.getCurrentTransactionIsolationLevel() == null;
        return manager.proceedWithoutTransaction(
                isLendable ? FinishedResources.lendTo(work, manager, bound, guard.outcome()) : work);
    }

    boolean willVerify(Grant grant, Grant.Database database) {
        return isPendingIn(database) && verifies(grant);
    }

    /** Whether the commit verifies this lock. A read-only transaction does not count, because it can skip the verification. */
    public boolean verifiesAtCommit(FencedLock lock) {
        return !execution.isReadOnly()
                && fences.stream()
                        .map(Fence::grant)
                        .anyMatch(grant -> grant.token == lock.fencingToken()
                                && grant.resource.equals(
                                        Resource.of(grant.settings.clusterId(), Resource.Kind.LOCK, lock.key())));
    }

    private boolean verifies(Grant grant) {
        return fences.stream().anyMatch(fence -> fence.grant().isSameAs(grant));
    }

    /** Runs before the transaction takes its connection, so that a thread never needs two. */
    void beforeBegin(List<Grant> grants) {
        grants.forEach(grant -> add(grant, null));
        grants.forEach(this::lookUpTime);
    }

    /** Never throws, because Spring would leave the transaction bound to the thread, and all later ones would join it. */
    void afterBegin() {
        hasBegun = true;
        BestEffort.run("find the connection of a transaction", () -> {
            if (bound.find()) {
                // Also without a grant, because only the guard sees the end of a failed commit before the callbacks do.
                if (TransactionSynchronizationManager.isSynchronizationActive()) {
                    TransactionSynchronizationManager.registerSynchronization(guard);
                }
                if (!fences.isEmpty()) {
                    refuseLateTenant();
                    session.watchFenced(fences.stream().map(Fence::grant).toList(), false, own != null);
                } else if (Thread.currentThread().isVirtual()
                        && !WorkContext.current().isEmpty()
                        && !database().isLazy()) {
                    session.watchUnfenced();
                }
            }
        });
    }

    /** Fencing makes Hibernate connect at once, because it would otherwise miss a rollback or a paused holder in {@code doWork}. */
    private void refuseLateTenant() {
        BestEffort.run("watch the route of a transaction", () -> {
            DataSource source = database().dataSource();
            DelayedConnection delayed = !database().isLazy() && TenantSelection.isRouting(source)
                    ? DelayedConnection.of(manager.session())
                    : null;
            if (delayed != null) {
                delayed.onChangedRoute(source, () -> {
                    if (!isEnding) {
                        throw manager.lateTenant();
                    }
                });
            }
        });
    }

    boolean isUnconnected(Object holder) {
        return bound.isUnconnected(holder);
    }

    /** Adds a grant to a transaction that was running before the grant's method was called. */
    public void join(Grant grant, String method) {
        if (verifies(grant) || leases.contains(grant)) {
            return;
        }
        // A lock that is held for long can be bound in any number of transactions.
        grant.joined.removeIf(Grant.Transaction::isEnding);
        if (!grant.isStrict && !manager.hasRowFor(grant)) {
            add(grant, null);
            grant.joined.add(this);
            return;
        }
        if (manager.database() != null) {
            refuseLateTenant();
        }
        // A transaction without a connection has no snapshot yet.
        Connection connection = manager.database() == null || bound.routesLate() ? null : bound.connection();
        if (connection == null || !mayHaveOlderSnapshot(connection, grant)) {
            add(grant, connection);
        } else if (grant.isStrict) {
            throw new IllegalTransactionStateException("The fenced method " + method
                    + " was called in a running transaction whose snapshot may be older than the token of '"
                    + grant.resource
                    + "'. Call it outside the transaction, give it @Transactional(propagation = REQUIRES_NEW),"
                    + " or begin the transaction with isolation = READ_COMMITTED");
        } else {
            leases.add(grant);
        }
        grant.joined.add(this);
        if (verifies(grant)) {
            session.watchFenced(List.of(grant), true, own != null);
        }
    }

    private boolean mayHaveOlderSnapshot(Connection connection, Grant grant) {
        try {
            SqlDialect dialect = SqlDialect.of(connection);
            // MariaDB and MySQL have no snapshot here, or the request of the lock would have been refused.
            boolean hasNone = dialect == SqlDialect.MYSQL
                    && !grant.isStrict
                    && grant.run == null
                    && grant.resource.kind() == Resource.Kind.LOCK;
            return dialect != null && !hasNone && bound.rows(grant).isolation() > Connection.TRANSACTION_READ_COMMITTED;
        } catch (SQLException failure) {
            throw translate(failure);
        }
    }

    /** Takes over the grants of a {@link StatementObserver}, and what it has raised for them. */
    public void adopt(List<Grant> grants, List<Fence> raised) {
        fences.addAll(raised);
        grants.stream().filter(grant -> !verifies(grant)).forEach(leases::add);
        if (!fences.isEmpty()) {
            session.watchFenced(fences.stream().map(Fence::grant).toList(), false, false);
        }
    }

    /** Whether the next connection of a data source is for this transaction, which fences it itself. Any may be enlisted in JTA. */
    public boolean takesConnectionOf(Predicate<DataSource> sharesPool) {
        if (manager.isGlobal()) {
            return TransactionSynchronizationManager.isActualTransactionActive();
        }
        return unusableTable == null
                && (!hasBegun
                        || (bound.exists()
                                && bound.isBound()
                                && bound.isUnconnected(bound.holder())
                                && sharesPool.test(database().dataSource())));
    }

    /** Whether this transaction uses a connection, as that of an entity manager which had read before. */
    @SuppressWarnings("ReferenceEquality")
    public boolean runsOn(StatementObserver connection) {
        return !hasBegun || bound.observer() == connection;
    }

    /** Precedes a write that a {@link StatementObserver} sees. */
    public void requireTable() {
        if (unusableTable != null) {
            throw unusableTable;
        }
    }

    private void add(Grant grant, @Nullable Connection busy) {
        grant.noteUse();
        if (!manager.hasRowFor(grant)) {
            checkLeaseInstead(grant, "it has no DataSource");
            return;
        }
        try {
            if (!verifies(grant)) {
                fences.add(database().raise(grant, busy));
            }
        } catch (SQLException failure) {
            if (!database().worksWithoutRow(grant, failure, execution.isReadOnly())) {
                if (hasBegun || grant.isStrict || !database().worksWithoutRow(grant, failure, true)) {
                    throw translate(failure);
                }
                unusableTable = translate(failure);
            }
            checkLeaseInstead(grant, String.valueOf(failure.getMessage()));
        } catch (StaleGrantException stale) {
            if (!grant.isOutlived()) {
                throw stale;
            }
        }
    }

    private void checkLeaseInstead(Grant grant, String reason) {
        leases.add(grant);
        if (grant.isStrict) {
            manager.warnUnfenced(reason);
        }
    }

    /** A caller's transaction contains the writes of the call, so it stays fenced after that. */
    private boolean hasOutlived(Grant grant) {
        return grant.isOutlived() && !grant.joined.contains(this);
    }

    /**
     * Looks up whether the run's scheduled time is already stored. The fence has been raised, so no former holder can still store it. This
     * precedes the transaction, in which a query would take the snapshot, and possibly a gap lock, before the job's first statement.
     */
    private void lookUpTime(Grant grant) {
        JobRun run = grant.run;
        if (run == null
                || grant.accompaniesLeadership()
                || grant.isInMethod.get()
                || execution.isReadOnly()
                || !verifies(grant)) {
            return;
        }
        try {
            var resources = fences.stream().map(fence -> fence.grant().resource).toList();
            FencedDatabase.Statements<StoredTimes.Lookup> lookUp = rows -> {
                addresses = RowAddresses.of(rows, resources, grant.job(run), run.scheduledAt());
                return StoredTimes.lookUp(rows, grant, run, addresses);
            };
            var found = run.isRecorded() ? database().execute(grant.settings, null, lookUp) : StoredTimes.Lookup.NEW;
            own = new OwnTransaction(grant, run, found);
        } catch (SQLException failure) {
            throw translate(failure);
        }
    }

    /** Returns this transaction's part in a run, if it is a writing transaction that began around the method of the grant's run. */
    public @Nullable OwnTransaction ownOf(Grant grant) {
        return own != null && own.grant == grant ? own : null;
    }

    /** Makes this the transaction that stores the run's time, and returns whether the method is called. */
    public boolean claimTime() {
        OwnTransaction part = Objects.requireNonNull(own);
        boolean enters = part.claimTime();
        try {
            ConnectionHooks.Action watch = () -> part.watchForRollback(bound.rows(part.grant), bound.hooks());
            if (database().routesLate()) {
                bound.hooks().beforeNextStatement(watch);
            } else {
                watch.run();
            }
        } catch (SQLException failure) {
            throw translate(failure);
        }
        return enters;
    }

    /** Returns the database, which exists if this transaction verifies a grant. */
    public FencedDatabase database() {
        return bound.database();
    }

    /** Rolls an incomplete run back, so that the caller gets the method's own exception or result instead of a failure of the commit. */
    public void rollBackIfIncomplete() {
        if (own != null && own.isIncomplete()) {
            execution.setRollbackOnly();
        }
    }

    public void methodReturned(@Nullable Grant grant) {
        returned = grant;
    }

    void throwAfterRollback(RuntimeException reason) {
        reasonForRollback = reason;
    }

    void commitAnnounced() {
        guard.enter(Phase.COMMIT_ANNOUNCED);
    }

    void beforeRollback() {
        guard.enter(Phase.ENDING);
        session.forbidAbort();
        bound.removeHooks();
        isEnding = true;
    }

    void beforeCommit() {
        guard.enter(Phase.ENDING);
        session.forbidAbort();
        bound.removeHooks();
        fences.removeIf(fence -> hasOutlived(fence.grant()));
        if ((fences.isEmpty() && leases.isEmpty()) || manager.rollsBackInsteadOfCommit(execution)) {
            isEnding = true;
            return;
        }
        try {
            if (!execution.isReadOnly()
                    && manager.database() != null
                    && manager.defersWrites()
                    && execution instanceof TransactionStatus status) {
                // Flushes first, so that no application code or lock wait lies between verification and commit.
                flush(status);
            }
            if (unusableTable != null && !bound.isUnconnected(bound.holder()) && bound.observer() == null) {
                throw unusableTable;
            }
            RuntimeException refusal = session.refusal();
            if (refusal != null) {
                throw fences.isEmpty() ? refusal : fences.getFirst().grant().refuse(refusal);
            }
            for (Grant grant : leases) {
                if (!execution.isReadOnly() && !hasOutlived(grant)) {
                    grant.requireLease();
                }
            }
            fences.sort(Comparator.comparing(Fence::grant, Grant.ORDER));
            session.tag();
            for (Fence fence : fences) {
                if (!verify(fence)) {
                    return;
                }
            }
            fences.forEach(fence -> fence.grant().requireNotStopped());
        } finally {
            isEnding = true;
        }
        try {
            if (!execution.isReadOnly()) {
                write();
            }
        } catch (SQLException failure) {
            throw translate(failure);
        }
        guard.enter(Phase.VERIFIED);
    }

    /** Flushes the application's deferred writes. They may wait for locks, so the transaction can be aborted meanwhile. */
    private void flush(TransactionStatus status) {
        session.allowAbortAgain();
        try {
            ThreadTransactions.rollBackOnFailure(status::flush);
        } finally {
            session.forbidAbort();
        }
    }

    /** Returns false if the transaction runs on a standby, where it has nothing to commit. */
    private boolean verify(Fence fence) {
        Grant grant = fence.grant();
        try {
            JdbcRows rows = bound.rows(grant).despiteSession();
            if (fence.ticket() != null) {
                verifyTicket(rows, grant, fence.ticket());
                return true;
            }
            Boolean hasCommitted = (rows.dialect() == SqlDialect.POSTGRESQL && endsWithVerification(grant))
                    ? rows.commitIfMarked(grant.resource, fence.mark())
                    : null;
            if (hasCommitted != null) {
                if (!hasCommitted) {
                    throw StaleGrantException.ended(grant.resource, grant.token);
                }
                return true;
            }
            addresses = addresses.neededBy(rows);
            if (addresses.verify(rows, grant.resource, fence.mark())) {
                return true;
            }
            // PostgreSQL refuses locks in a read-only transaction, and also writes. The others may allow both.
            if (!execution.isReadOnly() || rows.dialect() != SqlDialect.POSTGRESQL) {
                FenceProtocol.verify(rows, grant.resource, fence.mark());
            }
        } catch (JdbcRows.CommitFailedException failed) {
            throw manager.commitFailed(failed.failure);
        } catch (StaleGrantException stale) {
            database().forgetMark(grant);
            if (hasOutlived(grant)) {
                return true;
            }
            if (!grant.isHeld() || stale.newestToken() > grant.token || fence.ticket() != null) {
                throw grant.refuse(stale);
            }
            // A read-only transaction may run on a replica that lags.
            if (!execution.isReadOnly()) {
                throw grant.refuse(stale.withAdvice("This node is still the holder, so the row in "
                        + grant.settings.table() + " was deleted, or " + CHANGED_SCHEMA));
            }
        } catch (SQLException failure) {
            database().forgetMark(grant);
            // Above READ COMMITTED, a row that has changed since the snapshot is reported as a serialization failure.
            if (grant.hasEndedOtherwise()) {
                StaleGrantException stale = StaleGrantException.ended(grant.resource, grant.token);
                stale.initCause(failure);
                throw grant.refuse(stale);
            }
            if (execution.isReadOnly()) {
                return true;
            }
            if (!grant.isStrict && SqlErrors.isReadOnly(failure) && bound.rollBackOnStandby(grant)) {
                return false;
            }
            if (SqlErrors.isMissingTable(failure)) {
                throw new IllegalStateException(
                        "A transaction was rolled back, because it cannot find " + grant.settings.table() + ": "
                                + CHANGED_SCHEMA,
                        failure);
            }
            throw translate(failure);
        }
        return true;
    }

    /** Also deletes the ticket if this is the lock's last use. Skips read-only transactions. */
    private void verifyTicket(JdbcRows rows, Grant grant, TicketFence fence) throws SQLException {
        if (execution.isReadOnly()) {
            return;
        }
        boolean commits = endsWithVerification(grant);
        if (isLastUse(grant) && fence.ticket().beginFreeing()) {
            grant.beginFreeing();
            freed = fence.ticket();
        }
        if (!fence.verify(rows, fence.ticket().equals(freed), commits)) {
            freed = null;
            throw StaleGrantException.ended(grant.resource, grant.token);
        }
    }

    /** Whether nothing follows this verification before the commit, and a failure of it always fails the transaction. */
    private boolean endsWithVerification(Grant grant) {
        return fences.size() == 1
                && grant.run == null
                && !grant.isReleased()
                && !grant.mayBeOutlived()
                && !execution.isReadOnly()
                && manager.hasOnlyOwnCallbacks();
    }

    /** Whether none of the application's code can run between this commit and the release of a lock. */
    private boolean isLastUse(Grant grant) {
        return returned == grant
                && ManagerListener.open().size() == 1
                && manager.hasOnlyOwnCallbacks()
                && grant.endsWithTransaction.getAsBoolean();
    }

    private void write() throws SQLException {
        if (own != null) {
            own.beforeCommit(bound.rows(own.grant).despiteSession());
        }
        for (Fence fence : fences) {
            Grant grant = fence.grant();
            if (fence.ticket() == null && grant.isReleased() && !ManagerListener.isNeeded(grant, database())) {
                bound.rows(grant).despiteSession().delete(grant.resource.id(), grant.token);
            }
        }
    }

    /** Tells the run what became of this transaction, because the application may catch the exception. */
    void ended(boolean committed, @Nullable Throwable failure, boolean isOfRollback) {
        session.forbidAbort();
        // Spring does not announce the rollback after a synchronization has failed the commit.
        bound.removeHooks();
        if (isOfRollback && !isEnding && !fences.isEmpty() && failure != null) {
            guard.rollBack();
        }

        boolean isCommitting = guard.isVerified();
        if (committed && freed != null) {
            freed.freed();
        }
        if (own != null) {
            own.ended(committed, isCommitting);
        }
        // A rollback fails only if the connection is lost.
        if (failure != null && (isOfRollback || Disruptions.isConnectionFailure(failure))) {
            disrupt(failure);
        } else if (!committed && isCommitting && bound.isClosed()) {
            // JPA reports a failed commit as a rollback.
            disrupt(null);
        }
        if (!committed) {
            session.cancelAbandonedStatement(isOfRollback && failure != null);
        }
        if (failure != null && isOfRollback && !isCommitting) {
            explainAbort(failure);
        }
        if (reasonForRollback != null && failure == null && isOfRollback) {
            throw reasonForRollback;
        }
    }

    /** Throws the reason for an abort. Otherwise the caller would see only that the rollback of the closed connection failed. */
    private void explainAbort(Throwable failure) {
        for (Fence fence : fences) {
            if (fence.grant().stateOfTransaction(true) == LeaseState.ENDED) {
                RuntimeException reason = fence.grant().reasonForAbort();
                reason.initCause(failure);
                throw RunProgress.refuse(reason);
            }
        }
        // The grant may be suspended, or have resumed since the abort.
        RuntimeException refusal = session.refusal();
        if (refusal != null) {
            throw RunProgress.refuse(refusal);
        }
    }

    /** A statement of fencing that times out or loses its connection is no failure of the job. */
    private RuntimeException translate(SQLException failure) {
        if (SqlErrors.isTimeout(failure) || Disruptions.isConnectionFailure(failure)) {
            disrupt(failure);
        }
        return FencedDatabase.translate(failure);
    }

    private void disrupt(@Nullable Throwable failure) {
        fences.stream()
                .map(fence -> fence.grant().run)
                .filter(Objects::nonNull)
                .forEach(run -> run.progress().disrupted(failure));
    }
}
