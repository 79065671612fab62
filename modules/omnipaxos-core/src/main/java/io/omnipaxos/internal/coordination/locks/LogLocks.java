package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.node.runtime.LockDatabase;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionTable;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Grants locks with commands in the log: in embedded mode, and in database mode until the cluster uses tickets. */
public final class LogLocks implements LockProtocol {

    final GrantPolling polling;

    private final Locks locks;
    private boolean sweeping;

    LogLocks(Locks locks) {
        this.locks = locks;
        this.polling = new GrantPolling(locks::table);
    }

    @Override
    public boolean prepare(SessionLease session) {
        return true;
    }

    @Override
    public LockClaim newClaim(SessionLease session, LockTable.Request request, String key) {
        return new LogClaim(locks, this, session, request, key);
    }

    /** Acts on a change in the table. A lock that was granted to a request without a caller is released. */
    public void changed(String key, LockTable.Request request) {
        polling.changed(key);
        locks.limit.warnIfFarExceeded(locks.table());
        SessionLease session = locks.session();
        if (session == null) {
            return;
        }
        LockDatabase database = session.attachment.log.database();
        if (database != null) {
            database.noteToken(locks.table().highestToken());
        }
        LockClaim claim = locks.claim(request);
        if (claim != null) {
            claim.reconcile();
        } else if (session.id() == request.session() && locks.table().token(key, request) != 0) {
            locks.add(newClaim(session, request, key)).abandon();
        }
    }

    void attached() {
        sweeping = false;
    }

    @Override
    public void tick(Attachment attachment) {

        long now = attachment.wallMillis();
        if (!sweeping && locks.session() != null && locks.table().needsSweep(now)) {
            sweeping = true;
            attachment.append(new SessionCommand.Sweep(now), _ -> sweeping = false);
        }
    }

    @Override
    public CompletableFuture<@Nullable LockEntry> find(String key) {
        return CompletableFuture.<@Nullable LockEntry>completedFuture(
                locks.table().find(key));
    }

    @Override
    public CompletableFuture<Boolean> revoke(Attachment attachment, LockEntry lock) {
        return attachment
                .append(new SessionCommand.RevokeLock(
                        lock.key(), lock.token(), lock.keepUntilMillis(), attachment.wallMillis()))
                .thenApply(committed -> SessionTable.wasRevoked(committed.result()));
    }

    @Override
    public CompletableFuture<LongPredicate> heldTokens() {
        // Once tickets are in use, the log grants no more locks.
        long highest = locks.table().ticketTokens().epoch() < 0 ? locks.table().highestToken() : Long.MAX_VALUE;
        long[] held = locks.table().heldTokens().sorted().toArray();
        return locks.earlierHolders()
                .exist()
                .thenApply(exist -> token -> exist || token > highest || Arrays.binarySearch(held, token) >= 0);
    }

    @Override
    public List<LockEntry> page(String prefix, String after, int size) {
        synchronized (locks.monitor) {
            return locks.table().page(prefix, after, size);
        }
    }

    @Override
    public int size() {
        synchronized (locks.monitor) {
            return locks.table().size();
        }
    }

    @Override
    public boolean isOrphaned(String key) {
        synchronized (locks.monitor) {
            return locks.table().findOrphan(key) != null;
        }
    }
}
