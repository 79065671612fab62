package io.omnipaxos.internal.token;

import java.time.Duration;
import java.util.Collection;

/** A leadership that observes the work of its admissions. Thread-safe. */
public interface WorkMonitor extends TokenRenewal {

    /** Called once, with a live view of the running work. */
    void monitor(Collection<? extends AdmittedWork> running);

    /** Called on the thread of work that {@linkplain AdmittedWork#needsExtendedLease needs an extended lease} from this moment. */
    void extendLease();

    /** Returns how long a handover waits for work. Unlike {@link #drainTimeout}, that is longer during a shutdown. */
    Duration handoverTimeout();

    /** Returns whether a job must not start a run now, because a handover waits for a moment without its runs. */
    boolean holdsBack(Object job);

    /** Returns the progress of the callbacks. Those of an election are due from the moment at which its token admits work. */
    CallbackProgress callbackProgress(long token);
}
