package io.omnipaxos.internal.token;

import java.util.Collection;

/** A leadership that observes the work of its admissions. Thread-safe. */
public interface WorkMonitor extends TokenRenewal {

    /** Called once, with a live view of the running work. */
    void monitor(Collection<? extends AdmittedWork> running);

    /** Called on the thread of work that {@linkplain AdmittedWork#needsExtendedLease needs an extended lease} from this moment. */
    void extendLease();
}
