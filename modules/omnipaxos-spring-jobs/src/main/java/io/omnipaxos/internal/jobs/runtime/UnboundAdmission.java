package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.leadership.Admission;
import org.jspecify.annotations.Nullable;

/**
 * Admits work that does not depend on the leadership. That work has no token, and is never interrupted.
 *
 * @param admission makes a handover wait for the work, unless it is null
 */
record UnboundAdmission(@Nullable Admission admission) implements Admission {

    @Override
    public long fencingToken() {
        return admission == null ? 0 : admission.fencingToken();
    }

    @Override
    public Scope bind() {
        return () -> {};
    }

    @Override
    public void close() {
        if (admission != null) {
            admission.close();
        }
    }
}
