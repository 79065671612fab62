package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;

/**
 * A leadership as the library itself uses it. Thread-safe.
 *
 * <p>The checks of {@link Leadership} have side effects, because an application ends its work on a negative result: they extend the lease
 * for the calling work, record that work as interrupted, and repeat the callbacks after a brief lapse of the lease. Timers, meters and
 * supervisors check again by themselves, so the checks of this view have no side effects.
 */
public interface LeadershipView {

    /** Returns the view of a leadership. It does not bypass a decorator, a proxy or a spy of the application. */
    static LeadershipView of(Leadership leadership) {
        if (leadership instanceof ForwardingLeadership forwarding) {
            return ForwardingLeadership.viewOf(forwarding);
        }
        return leadership instanceof LeadershipView own && !Proxy.isProxyClass(leadership.getClass())
                ? own
                : new LeadershipAdapter(leadership);
    }

    /** As {@link Leadership#isLeader}. */
    boolean admitsWork();

    /** Returns whether work would be admitted with the given token. */
    default boolean admitsWork(long token) {
        return admitsWork() && leaseState(token) == LeaseState.HELD;
    }

    /** Returns whether this node holds the lease but admits no more work, as in a handover. */
    default boolean isDraining() {
        return leaseRemaining().isPresent() && !admitsWork();
    }

    /** As {@link Leadership#admit}. A refusal still marks the calling work as interrupted, because a part of that work does not run. */
    Admission admitWork();

    Optional<Duration> leaseRemaining();

    LeaseState leaseState(long token);
}
