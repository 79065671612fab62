package io.omnipaxos.internal.coordination.session;

import io.omnipaxos.internal.service.session.SessionTable;
import org.jspecify.annotations.Nullable;

/** The session that the names and locks of a process share. Called under their monitor. */
public interface SessionSource {

    SessionTable table();

    @Nullable
    SessionLease session();

    /** Returns why the process has no usable session, or null. */
    @Nullable
    String problem();

    void openSession();

    /** Starts the ticks, on first use. */
    void activate();
}
