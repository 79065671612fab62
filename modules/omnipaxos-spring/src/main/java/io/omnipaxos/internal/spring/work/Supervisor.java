package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.tenure.Term;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether continuous work should run, and under which token: a leader task, or the lifecycle beans of a leadership.
 *
 * <p>The elected callback assigns a term, and the revoked callback withdraws it. An earlier callback can block both, so the supervisor also
 * follows the {@link Term} itself: it suspends the work when the term ends, and starts it again if the same token resumes.
 *
 * <p>Thread-safe. The abstract methods are called under this object's monitor, and must not block.
 */
public abstract class Supervisor {

    /** The term that the work follows. Null once it is withdrawn, so that a resumption starts nothing. */
    private volatile @Nullable Term term;

    /** True only while there is a term and the work is not suspended. */
    private volatile boolean active;

    private volatile long token;
    private volatile boolean resumedEarly;

    /** Runs the action at the moment at which the end of a term stops this kind of work. */
    protected abstract void onSuspension(Term ending, Runnable action);

    protected abstract void stopWork();

    /** Starts the work if it is active and not running. */
    protected abstract void startWork();

    /** Declares that the work should run. The caller starts it. */
    protected final synchronized void assign(Term assigned, long fencingToken) {
        token = fencingToken;
        resumedEarly = false;
        follow(assigned);
    }

    private void follow(Term assigned) {
        term = assigned;
        active = true;
        onSuspension(assigned, () -> suspend(assigned));
        assigned.onDelayedResumption(next -> resume(assigned, next));
    }

    /** Stops the work until the next assignment. Does not block. */
    public final synchronized void stop() {
        term = null;
        active = false;
        stopWork();
    }

    private synchronized void suspend(Term ended) {
        if (active && ended.equals(term)) {
            active = false;
            stopWork();
        }
    }

    private synchronized void resume(Term ended, Term next) {
        if (ended.equals(term)) {
            resumedEarly = true;
            follow(next);
            startWork();
        }
    }

    protected final boolean isActive() {
        return active;
    }

    /** Returns whether the work is active, or is suspended and would start again if its token resumed. */
    protected final boolean isAssigned() {
        return term != null;
    }

    /** Returns whether the token has resumed while its elected callback is still waiting. */
    protected final boolean hasResumedEarly() {
        return resumedEarly;
    }

    /** Returns the token of the latest assignment. */
    protected final long token() {
        return token;
    }
}
