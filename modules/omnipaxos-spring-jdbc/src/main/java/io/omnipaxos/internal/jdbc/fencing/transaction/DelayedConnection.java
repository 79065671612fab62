package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.internal.spring.transaction.PersistenceContexts;
import java.sql.Connection;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;

/** The connection that a Hibernate session takes only for its first statement. No hook sees {@code Session.doWork}. */
record DelayedConnection(Object session) {

    /** Returns null if there is no session, or if it has its connection. */
    static @Nullable DelayedConnection of(@Nullable Object session) {
        return session == null || PersistenceContexts.isConnected(session) ? null : new DelayedConnection(session);
    }

    /** Runs an action once, when Hibernate or JDBC code has taken the connection for a statement. */
    void afterConnect(ConnectionHolder holder, Runnable action) {
        ConnectionHandle handle = holder.getConnectionHandle();
        if (handle == null) {
            return;
        }
        AtomicBoolean isPending = new AtomicBoolean(true);
        // Hibernate's handle releases nothing.
        ConnectionHandle hook = () -> {
            Connection connection = handle.getConnection();
            if (isPending.getAndSet(false)) {
                action.run();
            }
            return connection;
        };
        PersistenceContexts.beforeEachStatement(session, hook::getConnection);
        if (NonPublicMember.CONNECTION_HANDLE.isIn(holder)) {
            NonPublicMember.CONNECTION_HANDLE.write(holder, hook);
        }
    }

    /** Runs an action if a router selects another pool at Hibernate's first statement than it does now, and again for as long as it throws. */
    void onChangedRoute(DataSource router, Runnable action) {
        DataSource selected = Pools.find(router);
        AtomicBoolean isPending = new AtomicBoolean(true);
        PersistenceContexts.beforeEachStatement(session, () -> {
            if (isPending.get() && !selected.equals(Pools.find(router))) {
                action.run();
            }
            isPending.set(false);
        });
    }
}
