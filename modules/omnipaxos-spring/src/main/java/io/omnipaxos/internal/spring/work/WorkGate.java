package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.tenure.Term;
import io.omnipaxos.internal.leadership.work.CallbackProgress;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the work of one leadership back until all its elected callbacks have returned. Work is admitted before it checks the gate, and a
 * term ends before its drain begins, so work either finds the gate closed, or is waited for. Thread-safe.
 */
public final class WorkGate {

    /** As long as calls wait for a slow callback by default. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

    private final AtomicInteger lateBeans = new AtomicInteger();

    /** Whether callbacks are due that have not reached the leadership's queue. Null while there are no elected callbacks. */
    private volatile @Nullable BooleanSupplier callbacksAreDue;

    private volatile @Nullable Opening opening;
    private volatile @Nullable Failure failure;
    private volatile @Nullable Delay delay;

    private record Opening(long token, Term term) {}

    private record Failure(String callback, Term term, int count, long atNanos) {}

    private record Delay(String callbacks, long overdueNanos) {}

    WorkGate() {}

    /** Declares that the leadership has elected callbacks. */
    public void require(BooleanSupplier areDue) {
        callbacksAreDue = areDue;
    }

    /** Closes the gate for a bean that is created during a term, until the returned action is run. */
    public Runnable closeForLateBean() {
        lateBeans.incrementAndGet();
        return lateBeans::decrementAndGet;
    }

    /** Called when all elected callbacks of a term have returned. */
    public void open(long token, Term term) {
        opening = new Opening(token, term);
        failure = null;
    }

    /** Called before a callback closes or reloads what work uses. */
    public void close() {
        opening = null;
    }

    /** Declares that the elected callbacks wait for earlier work, or with null that they no longer do. */
    public void setDelayed(@Nullable String callbacks) {
        delay = callbacks == null ? null : new Delay(callbacks, System.nanoTime() + PATIENCE_NANOS);
    }

    /** Closes the gate, and gives the term up after a delay that grows with each failure in a row. */
    public synchronized void fail(String callback, Term term) {
        Failure last = failure;
        if (!hasFailed(term)) {
            int count = last == null ? 1 : last.count() + 1;
            failure = new Failure(callback, term, count, System.nanoTime());
            close();
            term.giveUp(RestartDelays.OF_TASKS.after(count));
        }
    }

    public boolean hasFailed(Term term) {
        Failure last = failure;
        return last != null && last.term().equals(term);
    }

    /**
     * Returns whether work of this token is held back.
     *
     * @param running whether the work began earlier, and so continues after a suspension and during a drain
     */
    public boolean isClosed(long token, boolean running) {
        Opening last = opening;
        return callbacksAreDue != null
                && (lateBeans.get() > 0
                        || last == null
                        || last.token() != token
                        || (!running && last.term().hasEnded()));
    }

    /** Returns an object that changes with each opening. */
    @Nullable
    Object opening() {
        return opening;
    }

    boolean isDelayed() {
        return delay != null;
    }

    /** Returns whether a closed gate is expected to open, because no callback has failed or is overdue. */
    boolean willOpen(WorkOwner leadership, long token) {
        Failure last = failure;
        BooleanSupplier areDue = callbacksAreDue;
        // First, because callbacks leave these states by entering the queue.
        boolean onTheirWay = delay != null || (areDue != null && areDue.getAsBoolean());
        CallbackProgress queued = leadership.callbackProgress(token);
        return (last == null || last.term().hasEnded())
                && overdueDelay() == null
                && (queued == CallbackProgress.RUNNING || (queued == CallbackProgress.IDLE && onTheirWay));
    }

    /** Returns the last failure, until a term has begun without one, or it is a minute old. */
    @Nullable
    ComponentProblem recentFailure() {
        Failure last = failure;
        return last == null || System.nanoTime() - last.atNanos() > RestartDelays.STABLE.toNanos()
                ? null
                : new ComponentProblem(last.callback(), last.count());
    }

    @Nullable
    ComponentProblem overdueDelay() {
        Delay current = delay;
        return current == null || System.nanoTime() - current.overdueNanos() < 0
                ? null
                : new ComponentProblem(
                        ComponentProblem.Kind.BLOCKING_CALLBACK,
                        current.callbacks(),
                        0,
                        "No work starts, because " + current.callbacks()
                                + " must wait for the work that was running when"
                                + " the lease was lost. Give long work its own name");
    }
}
