package io.omnipaxos.internal.coordination.session;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.node.apply.Session;
import org.jspecify.annotations.Nullable;

/** One session of this process, from its first confirmed renewal. A lease that has run out begins again with the next confirmation. Once the session has ended here, it is never used again. */
public final class SessionLease {

    public final Session session;
    public final Attachment attachment;

    private volatile @Nullable Lease lease;

    SessionLease(Session session, Attachment attachment, Lease first) {
        this.session = session;
        this.attachment = attachment;
        this.lease = first;
    }

    public long id() {
        return session.id();
    }

    /** Returns the lease if it holds at this instant. Thread-safe. */
    public @Nullable Lease held() {
        Lease current = lease;
        return current != null && current.holdsAt(attachment.host.now()) ? current : null;
    }

    /** Returns whether the lease holds, and the log has not found commits missing since the last tick. */
    public boolean mayBeGranted() {
        return held() != null && !attachment.log.isLost(session);
    }

    /** Returns the latest lease, even if it has run out, or null once the session has ended. */
    public @Nullable Lease latest() {
        return lease;
    }

    /** Thread-safe. */
    public boolean hasEnded() {
        return lease == null;
    }

    /** Returns false if the renewal is not newer, or has already run out itself. */
    boolean extend(Lease renewed) {
        Lease current = lease;
        if (current == null
                || renewed.sentAt().nanos() <= current.sentAt().nanos()
                || !renewed.holdsAt(attachment.host.now())) {
            return false;
        }
        lease = renewed;
        return true;
    }

    void end() {
        lease = null;
    }
}
