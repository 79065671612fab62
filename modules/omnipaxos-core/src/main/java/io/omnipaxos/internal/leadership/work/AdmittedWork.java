package io.omnipaxos.internal.leadership.work;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An admission as the library knows it. Thread-safe. */
public interface AdmittedWork extends Admission {

    /** The age from which a run of a job with frequent or short runs counts as long. */
    Duration SHORT_RUN = Duration.ofMillis(200);

    /**
     * Returns the work behind an admission, or null if it comes from a leadership that the application has implemented itself.
     *
     * @param admission must not be bound to any thread
     */
    static @Nullable AdmittedWork of(Admission admission) {
        if (admission instanceof AdmittedWork own) {
            return own;
        }
        // A decorator of the application reveals the work only by binding it.
        try (Admission.Scope _ = WorkContext.empty().bind();
                Admission.Scope _ = admission.bind()) {
            return WorkContext.current().values(AdmittedWork.class).stream()
                    .findAny()
                    .orElse(null);
        }
    }

    /** Declares that the calling thread's work, if it has any, would fail or be repeated if its token ended. */
    static void currentDependsOnToken() {
        WorkContext context = WorkContext.current();
        if (!context.isEmpty()) {
            context.values(AdmittedWork.class).forEach(AdmittedWork::dependOnToken);
        }
    }

    /** See {@link #currentDependsOnToken}. Applies to the outermost work. */
    void dependOnToken();

    boolean dependsOnToken();

    /** Sets the age from which this work counts as long. Defaults to one second. */
    void setLongAfter(Duration age);

    /**
     * Excludes a period from the age of this work, unless it was already long before that period. Only the longest period is excluded,
     * so that work still ages while every write is slow.
     */
    void excludeFromAge(long fromNanos, long toNanos);

    /** Returns whether this work has the token, depends on it, and is long. */
    boolean needsExtendedLease(long token, long nowNanos);

    /** Returns the time since its admission. */
    long ageNanos(long nowNanos);

    /** Declares that this work is a run of a job, which asks {@link WorkOwner#holdsBack} before each run. */
    void setJob(Object job);

    /** Returns the job of the outermost work, or null if that is not a run. */
    @Nullable
    Object job();

    /** Returns whether this work is running and ends by itself: it is neither abandoned nor continuous. */
    boolean isAwaited();

    WorkOwner owner();

    /** Makes {@link #bind} open one further scope. Called at most once, before the admission is handed out. */
    void alsoBind(Supplier<Scope> binding);

    /** Sets the executor of the {@linkplain #onInterrupt cancellations}. Called before the admission is handed out. */
    void cancelOn(Executor executor);

    /** Declares that this work ends only when a handover begins, so that it does not keep the leadership from being idle. */
    void markContinuous();

    /** Sets whether continuous work is in a unit that counts as long. Must not block. */
    void setInLongUnit(BooleanSupplier inLongUnit);

    /** Sets whether this work waits for the elected callbacks, and has not begun. No drain waits for it meanwhile. */
    void setWaiting(boolean waiting);

    /** Keeps all handovers from waiting for the work that this work has admitted in turn. That work keeps its token. */
    void abandonNestedWork();

    /** Returns whether the end of its leadership has interrupted a thread of this work, or of work that it has admitted in turn. */
    boolean wasThreadInterrupted();

    /** Returns whether a handover of this work's leadership would have no work to wait for. */
    boolean isLeadershipIdle();
}
