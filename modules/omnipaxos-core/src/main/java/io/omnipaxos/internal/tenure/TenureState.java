package io.omnipaxos.internal.tenure;

import io.omnipaxos.leadership.Tenure;
import org.jspecify.annotations.Nullable;

/**
 * The last tenure that the listeners were told of, and its phase. A {@link Handover} can be in progress during a suspension, so it
 * has its own state.
 *
 * @param tenure null before the first election
 */
record TenureState(Phase phase, @Nullable Tenure tenure) {

    static final TenureState NONE = new TenureState(Phase.ENDED, null);

    enum Phase {
        WORKING,
        /** The listeners were told that the lease has run out. The tenure may resume with the same token. */
        SUSPENDED,
        ENDED
    }

    TenureState in(Phase next) {
        return new TenureState(next, tenure);
    }

    /** Returns whether the tenure with this token has begun and not ended, whether or not its lease holds. */
    boolean retains(long token) {
        return phase != Phase.ENDED && tenure != null && tenure.fencingToken() == token;
    }
}
