package io.omnipaxos.internal.coordination.session;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The session of this process.
 *
 * @param session the id of this process's session, or 0 if it has none
 * @param leaseRemaining how long the session lasts without a renewal, or zero
 * @param sessionsLost how many sessions of this process have ended unplanned
 * @param openSessions the sessions of all processes
 * @param namesHeld the names that this process holds
 * @param locksHeld the locks that this process holds
 * @param locksWaiting the unfinished lock requests of this process
 *
 * @param problem why this process needs a session and has none, or why it refuses all locks; otherwise null
 */
public record SessionStatus(
        long session,
        Duration leaseRemaining,
        long sessionsLost,
        int openSessions,
        int namesHeld,
        int locksHeld,
        int locksWaiting,

        @Nullable String problem) {}
