package io.omnipaxos.internal.node.apply;

import io.omnipaxos.statemachine.StateMachine;
import java.util.SortedMap;

/** The state machine that holds the sessions and their assignments, as the log needs it. */
public interface SessionState extends StateMachine {

    /** Returns the open sessions by id, as an immutable map. Thread-safe; takes no lock. */
    SortedMap<Long, Session> sessions();

    /** Returns whether a name or lock is assigned under this token. Called on the applying thread. */
    boolean isAssigned(long token);

    /** Returns the command that closes a session and ends its assignments. Thread-safe. */
    byte[] closeCommand(long session, long wallMillis);
}
