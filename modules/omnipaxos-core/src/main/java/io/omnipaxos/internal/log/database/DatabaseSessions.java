package io.omnipaxos.internal.log.database;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.runtime.LockDatabase;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.NodeSessions;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Sessions in database mode. A session belongs to the row that its replica renews anyway, and shares that row's lease. Any
 * replica closes it once the row is gone. Thread-safe.
 */
final class DatabaseSessions extends NodeSessions {

    private final Duration duration;
    private final Supplier<ClusterView> cluster;
    private final LongConsumer poll;
    private final LockDatabase database;

    DatabaseSessions(NodeRuntime runtime, Supplier<ClusterView> cluster, LongConsumer poll, LockDatabase database) {
        super(runtime);
        this.database = database;
        this.poll = poll;
        this.duration = runtime.node().settings().leaseDuration();
        this.cluster = cluster;
    }

    @Override
    public long owner() {
        ClusterView.Own own = cluster.get().own();
        return own == null || !own.usable() ? 0 : own.session();
    }

    @Override
    public Duration duration(Duration configured) {
        return duration;
    }

    @Override
    public boolean isPolled() {
        return true;
    }

    @Override
    public void poll(long maxAgeNanos) {
        poll.accept(maxAgeNanos);
    }

    @Override
    public LockDatabase database() {
        return database;
    }

    boolean isOpen(long session) {
        return expiry.openSessions().containsKey(session);
    }

    @Override
    public void renew(Session session, Consumer<Lease> confirmed) {
        ClusterView view = cluster.get();
        ClusterView.Own own = view.own();
        if (own != null && !isLost(session, view)) {
            confirmed.accept(own.lease());
        }
    }

    @Override
    public boolean isLost(Session session) {
        return isLost(session, cluster.get());
    }

    private static boolean isLost(Session session, ClusterView view) {
        ClusterView.Own own = view.own();
        return own == null || own.session() != session.owner() || session.id() < view.recoveredAt();
    }

    /** Closes the sessions whose rows are gone. */
    void expire() {
        ClusterView view = cluster.get();
        for (Session session : expiry.openSessions().values()) {
            // A view from before the session was opened may not know its row yet.
            if (view.complete() && session.id() <= view.index() && !view.hasRow(session.owner())) {
                expiry.close(session, 0);
            }
        }
    }
}
