package io.omnipaxos.replica;

import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.effect.EffectsBuilder;

/**
 * Maintains the stored largest grant, for which a restarted node waits before it promises another ballot.
 *
 * <p>Invariant: {@code now + stored >= the end of every grant}, including the grants of earlier processes.
 */
final class RestartWait {

    private final EffectsBuilder effects;
    private final long configuredNanos;
    private final long extendedNanos;
    private long storedNanos;
    private long allEndAtNanos;
    private long latestNanos;
    private long latestEndsAtNanos;

    /**
     * @param configuredNanos this node's own lease duration, the best guess for the next grant while there is none
     * @param extendedNanos this node's longest extended lease, or 0
     */
    RestartWait(EffectsBuilder effects, long configuredNanos, long extendedNanos, long storedNanos, long nowNanos) {
        this.effects = effects;
        this.configuredNanos = configuredNanos;
        this.extendedNanos = extendedNanos;
        this.storedNanos = storedNanos;
        this.allEndAtNanos = nowNanos + storedNanos;
        this.latestEndsAtNanos = nowNanos;
    }

    long nanos() {
        return storedNanos;
    }

    /** Records a grant, and raises the stored value in the same step if necessary. */
    void granted(long nanos, long nowNanos) {
        latestNanos = nanos;
        latestEndsAtNanos = nowNanos + nanos;
        allEndAtNanos = Math.max(allEndAtNanos, latestEndsAtNanos);
        if (nanos > storedNanos) {
            // One write covers all extended leases.
            store(nanos > configuredNanos ? Math.max(nanos, extendedNanos) : nanos);
        }
    }

    /**
     * Lowers the stored value to the lease duration in use, once that covers what remains of all longer grants. It stays at the
     * extended lease, because a node responds to no heartbeat during this write, and each long run would cause two.
     */
    void settle(long nowNanos) {
        long inUse = Math.max(extendedNanos, nowNanos < latestEndsAtNanos ? latestNanos : configuredNanos);
        if (inUse < storedNanos && allEndAtNanos - nowNanos <= inUse) {
            store(inUse);
        }
    }

    private void store(long nanos) {
        storedNanos = nanos;
        effects.persist(WriteBatch.largestGrant(nanos));
    }
}
