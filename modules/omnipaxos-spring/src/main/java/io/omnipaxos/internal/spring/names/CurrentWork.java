package io.omnipaxos.internal.spring.names;

import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;

/** The work of the calling thread, which may run under the cluster's leadership, names and locks. */
public record CurrentWork(Leadership unnamed, Leaderships named) {

    /**
     * Returns the token of the innermost leadership or lock.
     *
     * @throws io.omnipaxos.leadership.NotLeaderException if there is none
     */
    public long fencingToken() {
        return named.currentFence().map(Fence::token).orElseGet(unnamed::fencingToken);
    }

    /** Returns whether writes of the calling thread carry a token. */
    public boolean hasToken() {
        return named.currentFence().isPresent() || unnamed.findFencingToken().isPresent();
    }
}
