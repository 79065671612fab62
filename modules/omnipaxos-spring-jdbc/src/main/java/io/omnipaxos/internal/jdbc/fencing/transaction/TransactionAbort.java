package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.jdbc.ConnectionHooks;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.eviction.OpenTransactions;
import io.omnipaxos.internal.jdbc.fencing.eviction.SessionTags;
import io.omnipaxos.internal.jdbc.fencing.eviction.StatementCancellation;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase.Fence;
import java.sql.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Lets the end of a grant, a successor or an interrupt end one transaction on the server. Safety does not depend on it. Confined to the
 * transaction's thread.
 */
final class TransactionAbort {

    private final ManagerListener manager;
    private final TransactionExecution execution;
    private final BoundConnection bound;

    /** The transaction's list, which grows when a fenced method joins it. */
    private final List<Fence> fences;

    private @Nullable SessionTags tags;
    private OpenTransactions.@Nullable Entry abortable;

    /** Cancels the running statement. It is set only on a virtual thread, and is also read by a thread that aborts the transaction. */
    private volatile @Nullable StatementCancellation cancellation;

    TransactionAbort(
            ManagerListener manager, TransactionExecution execution, BoundConnection bound, List<Fence> fences) {
        this.manager = manager;
        this.execution = execution;
        this.bound = bound;
        this.fences = fences;
    }

    /**
     * Watches the session for grants that have just been added to the transaction.
     *
     * @param isAroundRun whether the transaction began around the method of a job's run
     */
    void watchFenced(List<Grant> grants, boolean isJoined, boolean isAroundRun) {
        BestEffort.run("watch the session of a transaction", () -> {
            allowAbort(grants, isJoined);
            // A successor ends an identified session, even if its task has outlived the call by then.
            if (Thread.currentThread().isVirtual() || !grants.stream().allMatch(Grant::mayBeOutlived)) {
                identifySessionInTime(isJoined && !bound.routesLate(), isAroundRun);
            }
        });
    }

    /** Timeouts and handovers also interrupt work that is not fenced. Its connection is used only once the application has taken it. */
    void watchUnfenced() {
        Runnable prepare = () -> BestEffort.run("watch the session of a transaction", () -> {
            if (!bound.isLazy()) {
                prepareCancellation(null);
            }
        });
        Object session = manager.session();
        DelayedConnection delayed = DelayedConnection.of(session);
        if (delayed != null) {
            delayed.afterConnect(bound.holder(), prepare);
        } else if (session != null || !manager.defersWrites()) {
            // Another JPA provider does not reveal whether it has its connection.
            prepare.run();
        }
    }

    /** Lets the end of a grant abort this transaction until its completion begins. Spring skips the listeners if a callback fails the commit. */
    private void allowAbort(List<Grant> grants, boolean isJoined) {
        if (grants.isEmpty() || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        if (abortable == null) {
            if (!ManagerListener.isInnermost(execution)) {
                return;
            }
            Connection connection = bound.connection();
            SessionTags ofSession = tags();
            abortable = bound.database().abortable(connection, () -> {
                StatementCancellation prepared = cancellation;
                return prepared != null
                        ? prepared.request()
                        : bound.database().cancelRequest(connection, ofSession, grants.getFirst().settings);
            });
        }
        for (Grant grant : grants) {
            abortable.watch(grant, isJoined);
        }
    }

    void forbidAbort() {
        if (abortable != null) {
            abortable.release();
        }
    }

    void allowAbortAgain() {
        if (abortable != null) {
            abortable.resume();
        }
    }

    /** Returns why the transaction was aborted, or null if it was not. */
    @Nullable
    RuntimeException refusal() {
        return abortable == null ? null : abortable.refusal();
    }

    /**
     * Identifies the database session, so that its statements can be ended from outside. With a lazy proxy this is put off where possible,
     * because it would take a connection from the pool before the application needs one.
     */
    private void identifySessionInTime(boolean isConnected, boolean isAroundRun) {
        boolean isLazy = bound.isLazy();
        if (isLazy
                && !isAroundRun
                && !bound.database().needsTags()
                && !Thread.currentThread().isVirtual()) {
            return;
        }
        // A job's run under JPA might never be identified later, because the provider's statements can bypass the hook.
        boolean isRun = fences.stream().anyMatch(fence -> fence.grant().run != null);
        boolean canWait = isLazy && !isAroundRun && !(isRun && manager.defersWrites());
        if (!isConnected && (bound.database().routesLate() || canWait)) {
            bound.hooks().beforeNextStatement(() -> {
                // Connects first, so that an exhausted pool causes one timeout, and not one per fencing statement.
                bound.connection().getMetaData();
                identifySession(null);
            });
        } else {
            identifySession(isConnected || manager.defersWrites() ? null : bound.hooks());
        }
    }

    private void identifySession(@Nullable ConnectionHooks ofFirstStatement) {
        if (!ManagerListener.isInnermost(execution)) {
            return;
        }
        tag();
        if (Thread.currentThread().isVirtual()) {
            prepareCancellation(fences.getFirst().grant().settings);
        }
        if (!execution.isReadOnly()
                && fences.stream()
                        .map(Fence::grant)
                        .anyMatch(grant -> grant.blocksSuccessor && !grant.mayBeOutlived())) {
            BestEffort.run(
                    "name a session",
                    () -> bound.database()
                            .sessionNames
                            .add(bound.rows(fences.getFirst().grant()), marks(), ofFirstStatement));
        }
    }

    private void prepareCancellation(@Nullable FencingSettings settings) {
        BestEffort.run("prepare the cancellation of a statement", () -> {
            Runnable request = bound.database().cancelRequest(bound.connection(), tags(), settings);
            if (request != null) {
                cancellation = new StatementCancellation(Pools.physical(bound.connection()), request);
            }
        });
    }

    /** Ends a statement that may still run on the server, because its connection is lost. */
    void cancelAbandonedStatement(boolean hasRollbackFailed) {
        StatementCancellation prepared = cancellation;
        if (prepared != null && (!ConnectionHooks.isOpen(prepared.physical()) || hasRollbackFailed)) {
            prepared.send();
        }
    }

    void tag() {
        if (!fences.isEmpty()) {
            BestEffort.run(
                    "tag a session",
                    () -> tags().add(bound.rows(fences.getFirst().grant()), marks()));
        }
    }

    private SessionTags tags() {
        if (tags == null) {
            tags = bound.database().newTags();
        }
        return tags;
    }

    private List<Mark> marks() {
        return fences.stream().map(Fence::mark).toList();
    }
}
