package io.omnipaxos.internal.token;

import io.omnipaxos.leadership.WorkContext;

/**
 * A leadership that drops its admissions while it has no work. Closed admissions and inherited contexts outlive that, so they refer
 * to the owner. Thread-safe.
 */
public interface WorkOwner extends TokenRenewal {

    /** Returns the key under which threads bind the work of this leadership. */
    WorkContext.Key<AdmittedWork> key();

    /** Returns what {@link AdmittedWork#isLeadershipIdle} reports. */
    boolean isIdle();
}
