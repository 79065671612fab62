package io.omnipaxos.simulation;

import io.omnipaxos.message.Envelope;
import java.time.Duration;

/** Sees the messages of a simulation at the moment in which they leave. Times are true time from the beginning. */
public interface Spectator {

    /** A message, or a copy of it, is under way and arrives at this time, unless the link is cut or the receiver ends. */
    void carried(Envelope envelope, Duration arrival);

    /** A message does not leave, gets lost on its way, or has nobody to arrive at. */
    void lost(Envelope envelope);
}
