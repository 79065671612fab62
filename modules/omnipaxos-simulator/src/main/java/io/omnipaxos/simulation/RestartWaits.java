package io.omnipaxos.simulation;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Checks that the stored restart wait falls after longer grants have expired. {@link Grants} checks that it does not fall
 * too early.
 */
final class RestartWaits {

    /** Consecutive grants of one process to one ballot, and the time that they cover. */
    private record Streak(Ballot ballot, long boot, long lastNanos, long coveredNanos) {}

    private final Invariants invariants;
    private final Map<Ballot, Long> leases = new HashMap<>();
    private final Map<Long, Streak> streaks = new HashMap<>();

    RestartWaits(Invariants invariants) {
        this.invariants = invariants;
    }

    /** Observes a message, with the durable state of its sender, the wait that the sender may keep, and the true time. */
    void sent(Envelope envelope, DurableState stored, LongSupplier keptNanos, long nanos) {
        if (envelope.message() instanceof LeaderHeartbeat heartbeat) {
            Long former = leases.put(heartbeat.ballot(), heartbeat.leaseNanos());
            if (former != null && former != heartbeat.leaseNanos()) {
                streaks.clear();
            }
        } else if (envelope.message() instanceof HeartbeatAnswer answer
                && answer.granted()
                && answer.ballot().equals(stored.promise())
                && stored.largestGrantNanos() > keptNanos.getAsLong()) {
            granted(envelope.from(), stored, nanos);
        }
    }

    private void granted(long pid, DurableState stored, long nanos) {
        Long lease = leases.get(stored.promise());
        if (lease == null || stored.largestGrantNanos() <= lease) {
            return;
        }
        Streak before = streaks.get(pid);
        long covered =
                before != null && before.ballot().equals(stored.promise()) && before.boot() == stored.bootCounter()
                        ? before.coveredNanos() + Math.min(lease, nanos - before.lastNanos())
                        : 0;
        streaks.put(pid, new Streak(stored.promise(), stored.bootCounter(), nanos, covered));
        // The factor leaves room for clock drift and slow disks.
        if (covered > 2 * stored.largestGrantNanos()) {
            invariants.broken("node " + pid + " would wait " + stored.largestGrantNanos() / 1_000_000
                    + " ms after a restart, though it has granted only " + lease / 1_000_000 + " ms for "
                    + covered / 1_000_000 + " ms");
        }
    }
}
