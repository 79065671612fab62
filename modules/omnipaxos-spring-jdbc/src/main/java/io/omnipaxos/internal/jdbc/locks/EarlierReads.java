package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import io.omnipaxos.internal.spring.once.RunOnceRunner;
import io.omnipaxos.internal.spring.transaction.PersistenceContexts;
import io.omnipaxos.internal.spring.transaction.ReadChecks;
import java.util.ArrayList;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What a thread has read before it requests a lock, and would read again without the previous holder's changes. Confined to that thread. */
final class EarlierReads {

    static final String LOCK_FIRST = "Load the entities under the lock: set spring.jpa.open-in-view=false, and acquire"
            + " the lock before the transaction reads";

    private static final String RUN_ONCE = RunOnceRunner.lockKey("");

    private final String key;
    private final List<Object> staleContexts = new ArrayList<>();
    private final List<Object> staleConnections = new ArrayList<>();

    EarlierReads(String key) {
        this.key = key;
        // Run-once work does not continue the work of a previous holder, and its record is in the log.
        if (!key.startsWith(RUN_ONCE)) {
            staleContexts.addAll(PersistenceContexts.withEntities());
            staleConnections.addAll(SpringJdbc.IS_PRESENT ? Snapshots.ofThread() : List.of());
        }
    }

    /** Returns whether the caller of the request runs the checks itself. */
    boolean deferChecks() {
        return ReadChecks.offer(this::updateEntities, this::refuseSnapshots);
    }

    /** A transaction that has been suspended since the request does no harm. */
    void refuseSnapshots() {
        if (staleConnections.stream().anyMatch(TransactionSynchronizationManager.getResourceMap()::containsValue)) {
            throw Snapshots.refusal(key);
        }
    }

    void refuseEntities() {
        PersistenceContexts.clearCachedResults();
        if (!staleContexts.isEmpty()) {
            throw refusal("acquire cannot read them again", "Use tryLock");
        }
    }

    void updateEntities() {
        PersistenceContexts.clearCachedResults();
        for (Object context : List.copyOf(staleContexts)) {
            if (!PersistenceContexts.isHibernate(context)) {
                throw refusal("only Hibernate can read them again", LOCK_FIRST);
            }
            try {
                LoadedEntities.update(context, key);
            } catch (LinkageError otherVersion) {
                throw refusal("this version of Hibernate cannot read them again (" + otherVersion + ")", LOCK_FIRST);
            }
            staleContexts.remove(context);
        }
    }

    private IllegalStateException refusal(String reason, String action) {
        return new IllegalStateException("Lock '" + key + "' is refused: the persistence context holds entities that"
                + " may lack the changes of the previous holder, and " + reason + ". " + action);
    }
}
