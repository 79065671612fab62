package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.work.StopListener;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of one listener container as leader-only work. A message counts as delivered only if the lease is held
 * at the end of the delivery, and the listener was not refused for lack of it; any other message is returned to the broker.
 *
 * <p>A message is returned only after its container has stopped fetching. Otherwise the broker would redeliver it to this node
 * at once, and soon reach its delivery limit.
 */
final class MessageGate {

    static final String RETURNED = "This node no longer leads; the message is left for the next leader";

    private static final Logger LOGGER = LoggerFactory.getLogger(MessageGate.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LifecycleGroup group;
    private final BooleanSupplier fetching;
    private final Supplier<RuntimeException> returned;

    /** The call of a listener, including its retries and error handlers. */
    interface Delivery<E extends Throwable> {

        @Nullable
        Object run() throws E;
    }

    /**
     * Creates the gate of a container.
     *
     * @param fetching whether the container is running; must become false before a stop waits for the listener
     * @param returned creates the exception that makes the container return the message
     */
    MessageGate(LifecycleGroup group, BooleanSupplier fetching, Supplier<RuntimeException> returned) {
        this.group = group;
        this.fetching = fetching;
        this.returned = returned;
    }

    <E extends Throwable> @Nullable Object deliver(Delivery<E> delivery) throws E {
        LeadershipView leadership = LeadershipView.of(group.leadership());
        Admission admission = admit(leadership);
        long token = admission.fencingToken();
        // The lease can resume after a call of the listener was refused.
        AtomicBoolean wasRefused = new AtomicBoolean();
        StopListener refusals = () -> wasRefused.compareAndSet(false, leadership.leaseState(token) != LeaseState.HELD);
        try (admission;
                Admission.Scope _ = admission.bind();
                Admission.Scope _ = new WorkContext.Key<StopListener>().bind(refusals)) {
            try {
                Object result = delivery.run();
                // An error handler may have swallowed the rejection of the call or of a fenced write.
                if (leadership.leaseState(token) == LeaseState.HELD && !wasRefused.get()) {
                    return result;
                }
            } catch (Throwable failure) {
                if (leadership.leaseState(token) == LeaseState.HELD && !wasRefused.get()) {
                    throw failure;
                }
                LOGGER.debug("A listener failed after the lease was lost", failure);
            }
        }
        LOGGER.warn("The lease was lost while a listener was running. Its message will be delivered again");
        boolean _ = awaitLeadership(leadership);
        throw returned.get();
    }

    private Admission admit(LeadershipView leadership) {
        while (true) {
            try {
                return leadership.admitWork();
            } catch (NotLeaderException refused) {
                if (!awaitLeadership(leadership)) {
                    throw returned.get();
                }
            }
        }
    }

    /** Returns true once this node leads again, or false once the container stops. */
    private boolean awaitLeadership(LeadershipView leadership) {
        group.stopIfFollower();
        while (fetching.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
            if (leadership.admitsWork()) {
                return true;
            }
        }
        return false;
    }
}
