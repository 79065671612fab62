package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.outcome.RunProgress;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.LockLostException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The leadership or lock of one fenced call. It travels in the {@link WorkContext}. Thread-safe. */
final class Grant {

    /** All transactions lock their rows in this order. */
    static final Comparator<Grant> ORDER = Comparator.comparing(grant -> grant.resource.id());

    final FencingSettings settings;
    final Resource resource;
    final long token;
    final @Nullable JobRun run;

    /** The databases in which the row was raised. */
    final Set<FencedDatabase> databases = ConcurrentHashMap.newKeySet();

    /** The transactions that were running before the call. They can outlast it. */
    final Set<FencedTransaction> joined = ConcurrentHashMap.newKeySet();

    /** Whether the job's method is running. Transactions that begin meanwhile are not its own. */
    final AtomicBoolean isInMethod = new AtomicBoolean();

    private final BooleanSupplier held;
    private volatile boolean released;
    private volatile boolean wasLost;
    private volatile boolean hasTransactions;

    Grant(FencingSettings settings, Resource resource, long token, BooleanSupplier held, @Nullable JobRun run) {
        this.settings = settings;
        this.resource = resource;
        this.token = token;
        this.held = held;
        this.run = run;
    }

    /** Returns the grants of the calling thread's work. A task's own acquisition of a lock replaces one that it has inherited. */
    static List<Grant> current() {
        WorkContext context = WorkContext.current();
        if (context.isEmpty()) {
            return List.of();
        }
        List<Grant> all = context.values(Grant.class);
        return all.stream()
                .filter(grant -> all.stream().noneMatch(other -> other.replaces(grant)))
                .toList();
    }

    private boolean replaces(Grant earlier) {
        return resource.kind() == Resource.Kind.LOCK
                && resource.equals(earlier.resource)
                && (token > earlier.token || (token == earlier.token && earlier.released && !released));
    }

    boolean isSameAs(Grant other) {
        return token == other.token && resource.equals(other.resource);
    }

    /** Returns the resource under which the times of a job are stored. */
    Resource job(JobRun ofJob) {
        return Resource.of(settings.timesId(), Resource.Kind.JOB, ofJob.jobName());
    }

    /**
     * Adds the job's own row to the calling thread's work, if this grant belongs to a run. Each leadership has its own row, so only
     * this one fences a run after the job has moved to another leadership. Work under a lock never moves.
     */
    Admission.Scope bindJob() {
        return run == null || resource.kind() == Resource.Kind.LOCK
                ? () -> {}
                : new WorkContext.Key<Grant>()
                        .bind(new Grant(
                                settings,
                                Resource.of(settings.clusterId(), Resource.Kind.JOB, run.jobName()),
                                token,
                                held,
                                run));
    }

    boolean isHeld() {
        return !released && held.getAsBoolean();
    }

    /** The call of a lock has ended, so tasks that inherited the grant can begin no more transactions. */
    void release() {
        wasLost = !held.getAsBoolean();
        released = true;
    }

    /** The end of a lock's call is no loss. A caller's transaction keeps the lock after that, which only the log shows. */
    boolean isLost(boolean isJoined) {
        return !isHeld()
                && (!released || wasLost || (isJoined && settings.hasEnded().test(token)));
    }

    boolean isReleased() {
        return released;
    }

    void noteTransaction() {
        hasTransactions = true;
    }

    boolean hasTransactions() {
        return hasTransactions;
    }

    /** @throws StaleGrantException if the grant belongs to a run that was stopped */
    void requireNotStopped() {
        if (run != null && run.isStopped()) {
            throw StaleGrantException.stopped(job(run), token);
        }
    }

    /** Returns why the transactions of this grant are aborted, or null if they are not. */
    @Nullable
    RuntimeException reasonForAbort() {
        if (run != null && run.isStopped()) {
            return StaleGrantException.stopped(job(run), token);
        }
        if (!isLost(true)) {
            return null;
        }
        return resource.kind() == Resource.Kind.LOCK
                ? new LockLostException(
                        resource.name(), "Lock '" + resource.name() + "' was lost, so its transaction was rolled back")
                : StaleGrantException.ended(resource, token);
    }

    /**
     * Tells the run that a transaction was refused, and returns the exception to throw. A task that merely outlives the call of its lock
     * does not cost the run its other work.
     */
    StaleGrantException refuse(StaleGrantException stale) {
        return released && joined.isEmpty() ? stale : RunProgress.refuse(stale);
    }
}
