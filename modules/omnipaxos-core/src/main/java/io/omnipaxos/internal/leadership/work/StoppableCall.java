package io.omnipaxos.internal.leadership.work;

import io.omnipaxos.internal.support.concurrent.Interrupter;
import io.omnipaxos.internal.support.concurrent.ShutdownThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A call of application code that may outlast its leadership: a callback, a leader task, or the start of a lifecycle bean. All are
 * stopped in the same steps: wait until the call is overdue, interrupt it, and give it up after a grace period.
 *
 * <p>Time is counted in ticks, so a pause of the process does not count. Neither does the time in which the call waits for the shutdown
 * that it has started itself. Thread-safe.
 */
public final class StoppableCall {

    public static final Duration TICK = Duration.ofMillis(100);
    public static final int TICKS_PER_SECOND = 10;

    /** Not a thread of the node, because the calls of a node that has failed need the same bound. */
    public static final Executor NEXT_TICK =
            CompletableFuture.delayedExecutor(TICK.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

    private final Thread thread;
    private final Interrupter interrupter;
    private final long patienceTicks;
    private final long graceTicks;

    // Written by the ticking thread.
    private volatile long ticks;
    private volatile long ticksInTheWay;

    /**
     * @param patience the time after which the call is overdue
     * @param grace the time from its interrupt until it is given up
     */
    public StoppableCall(Thread thread, Duration patience, Duration grace) {
        this.thread = thread;
        this.interrupter = new Interrupter(thread);
        this.patienceTicks = patience.dividedBy(TICK);
        this.graceTicks = grace.dividedBy(TICK);
    }

    public Thread thread() {
        return thread;
    }

    /** Returns whether the call waits for a shutdown, which therefore must not wait for it. */
    public boolean waitsForShutdown() {
        return ShutdownThreads.waitsForShutdown(thread);
    }

    /** Counts a tick, and returns whether the call has just become overdue. */
    public boolean tick() {
        long before = ticks;
        ticks = waitsForShutdown() ? before : before + 1;
        return ticks == patienceTicks && before < patienceTicks;
    }

    public boolean isOverdue() {
        return ticks >= patienceTicks;
    }

    /**
     * Takes the next step if the call is overdue. Called with each tick in which the call is in the way. Does not block.
     *
     * @param beforeInterrupt called once; returns false to give the call up without an interrupt
     * @param giveUp called once, when the grace period has ended
     */
    public void stop(BooleanSupplier beforeInterrupt, Runnable giveUp) {
        if (!isOverdue() || waitsForShutdown()) {
            return;
        }
        long before = ticksInTheWay;
        ticksInTheWay = before + 1;
        if (before == 0 && beforeInterrupt.getAsBoolean()) {
            interrupt();
        } else if (before == graceTicks) {
            giveUp.run();
        }
    }

    /** Restarts the time until the call is overdue, because it is wanted again. Called instead of {@link #tick}. */
    public void reprieve() {
        ticks = 0;
    }

    /** Does not block, and has no effect after {@link #end}. */
    public void interrupt() {
        interrupter.interruptInBackground();
    }

    /**
     * Called by its thread when the call has returned, without any lock that a tick needs. Clears the interrupt, if there was one.
     *
     * @return whether the call was interrupted
     */
    public boolean end() {
        return interrupter.endAndClear();
    }
}
