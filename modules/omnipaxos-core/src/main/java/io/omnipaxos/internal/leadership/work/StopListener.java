package io.omnipaxos.internal.leadership.work;

import io.omnipaxos.leadership.WorkContext;

/** Learns that the work in whose {@link WorkContext} it is bound has been told that its own leadership is ending or has ended. */
public interface StopListener {

    /** Called on the thread that was told. Must not block. */
    void toldToStop();
}
