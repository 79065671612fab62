package io.omnipaxos.node;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.LeaseClock;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a node runs on: clocks and threads. All time and all concurrency of a node come from here, so that a simulation
 * can run the same node in virtual time.
 */
public interface Host extends LeaseClock {

    /** This machine, with a monotonic clock that counts from this call. */
    static Host machine() {
        return new Machine();
    }

    /** Both clocks, read now. Any thread. */
    @Override
    ClockReading now();

    /** The monotonic clock alone: each command asks for it several times. */
    @Override
    default long nanos() {
        return now().nanos();
    }

    /**
     * One thread, which does one thing after another. The node shuts it down at its end.
     *
     * @param name of the thread
     */
    ScheduledExecutorService thread(String name);

    /**
     * Threads for tasks that may block: as many as there are tasks at once, within a bound that holds up none for ever. To
     * hand over a task never fails. The node shuts them down at its end; a task that comes afterwards is run all the same.
     *
     * @param name of the threads
     */
    ExecutorService threads(String name);

    /**
     * Sets the handler for a {@link VirtualMachineError} that ends a {@link #thread} or escapes one of its tasks. Does nothing
     * unless overridden.
     *
     * @param handler called on the affected thread, and again if it runs out of memory itself
     */
    default void onFatalError(Consumer<Throwable> handler) {}

    /**
     * Whether what a process does for the first time is slow here, so that a node does it once before it matters. It is not
     * unless overridden.
     */
    default boolean startsCold() {
        return false;
    }

    /**
     * Told of each lease in the moment in which it begins to answer for the node, before anything that rests on it is
     * sent. On the loop's thread; must return at once. Does nothing unless overridden.
     *
     * @param lease null if there is none
     */
    @Override
    default void published(@Nullable Lease lease) {}
}
