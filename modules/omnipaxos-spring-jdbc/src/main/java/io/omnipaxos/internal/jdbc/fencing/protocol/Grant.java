package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.StopListener;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.call.Suspensions;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.internal.support.concurrent.Heritable;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.LockLostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The leadership or lock of one fenced call. It travels in the {@link WorkContext}. Thread-safe. */
public final class Grant implements Heritable {

    /** All transactions lock their rows in this order. */
    public static final Comparator<Grant> ORDER = Comparator.comparing(grant -> grant.resource.id());

    /** Static, because contexts can share a data source. */
    private static volatile boolean mayBeBound;

    public final FencingSettings settings;
    public final Resource resource;
    public final long token;
    public final @Nullable JobRun run;

    /** See {@link FencingSettings.Mode#STRICT}. */
    public final boolean isStrict;

    /** The databases in which the row was raised. */
    public final Set<Database> databases = ConcurrentHashMap.newKeySet();

    /** The databases, or behind a router their targets, that were read outside a transaction. */
    public final Set<Object> readers = ConcurrentHashMap.newKeySet();

    /** The transactions that were running before the call. They can outlast it. */
    public final Set<Transaction> joined = ConcurrentHashMap.newKeySet();

    /** Whether the job's method is running. Transactions that begin meanwhile are not its own. */
    public final AtomicBoolean isInMethod = new AtomicBoolean();

    /** The marks that were on their row while the grant was held. */
    public final Set<FenceRows.Mark> marks = ConcurrentHashMap.newKeySet();

    /** Whether nothing needs the lock once the transaction around its method has ended. */
    public volatile BooleanSupplier endsWithTransaction = () -> false;

    /** Whether a successor repeats this work and needs the rows that it has locked, as with a run or a leader task. */
    public volatile boolean blocksSuccessor;

    /** Whether the former holder of the resource may have left such work in an open transaction. */
    public volatile boolean endsFormerTransactions;

    private final Supplier<LeaseState> lease;

    /** The state of the leadership or lock itself, which a run can outlast. */
    private final Supplier<LeaseState> ofHolder;

    private final Thread caller = Thread.currentThread();

    /** The grant that ends with the call: this one, or for the row of a job that of its leadership. */
    private Grant ofCall = this;

    private volatile boolean endedAsHolder;
    private volatile boolean wasRefused;
    private volatile boolean released;
    private volatile boolean freeing;
    private volatile boolean endedBeforeRelease;

    /** A database that has rows of a grant. */
    public interface Database {

        DataSource dataSource();

        /** Deletes the row of a released lock. A failure leaves it to the sweep. */
        void delete(Grant grant);

        /** Deletes the rows of resources, except those that a current holder has written. Returns false if that should be repeated. */
        boolean deleteEnded(FencingSettings settings, List<Resource> resources);
    }

    /** A transaction that a grant has joined. Any thread may ask. */
    public interface Transaction {

        /** Whether it has been verified, or is being rolled back. */
        boolean isEnding();

        /** Whether the commit has yet to verify its rows in a database. */
        boolean isPendingIn(Database database);
    }

    /** The grant of the thread that has started a virtual one. */
    public record OfCreator(Grant grant) implements Heritable {

        @Override
        public @Nullable Heritable forVirtualThread() {
            return grant.forVirtualThread();
        }
    }

    public Grant(
            FencingSettings settings,
            Resource resource,
            long token,
            Supplier<LeaseState> lease,
            @Nullable JobRun run,
            boolean isStrict) {
        expect();
        this.isStrict = isStrict;
        this.settings = settings;
        this.resource = resource;
        this.token = token;
        // The successor waits for a recorded run, so only a row that the successor has raised refuses it.
        this.lease = run != null && resource.kind() != Resource.Kind.LOCK && !isStrict && run.isRecorded()
                ? () -> run.isStopped() || run.progress().wasInterruptedByLeadership() ? lease.get() : LeaseState.HELD
                : lease;
        this.ofHolder = run != null && outlastsLeadership(run, isStrict) ? this.lease : lease;
        this.run = run;
        this.blocksSuccessor = run != null;
        this.endsFormerTransactions = run != null;
    }

    /** Declares that this process may bind a grant. Until then, the proxies of its data sources change nothing. */
    public static void expect() {
        mayBeBound = true;
    }

    public static boolean mayBeBound() {
        return mayBeBound;
    }

    /**
     * Whether a run holds its job until it is stopped or interrupted, even if its leadership ends. The successor waits for such a run, so a refusal
     * would only lose its work, and let the next run repeat its calls to other systems.
     */
    public static boolean outlastsLeadership(JobRun run, boolean isStrict) {
        return !isStrict && run.isAwaited();
    }

    /** Returns the grants of the calling thread's work. A task's own acquisition of a lock replaces one that it has inherited. */
    public static List<Grant> current() {
        WorkContext context = WorkContext.current();
        if (context.isEmpty()) {
            return List.of();
        }
        List<Grant> all = new ArrayList<>(context.values(Grant.class));
        for (OfCreator inherited : context.values(OfCreator.class)) {
            if (!inherited.grant().ofCall.endedAsHolder) {
                all.add(inherited.grant());
            }
        }
        return all.stream()
                .filter(grant -> !grant.isOutlived() && all.stream().noneMatch(other -> other.replaces(grant)))
                .toList();
    }

    @Override
    public @Nullable Heritable forVirtualThread() {
        return ofCall.endedAsHolder ? null : new OfCreator(this);
    }

    private boolean replaces(Grant earlier) {
        if (!resource.equals(earlier.resource)) {
            return false;
        }
        return token == earlier.token
                ? !released && (earlier.released || (isStrict && !earlier.isStrict))
                : token > earlier.token && resource.kind() == Resource.Kind.LOCK;
    }

    public boolean isSameAs(Grant other) {
        return token == other.token && resource.equals(other.resource);
    }

    /** Returns the resource under which the times of a job are stored. */
    public Resource job(JobRun ofJob) {
        return Resource.of(settings.timesId(), Resource.Kind.JOB, ofJob.jobName());
    }

    /**
     * Adds the job's own row to the calling thread's work, if this grant belongs to a run. Each leadership has its own row, so only
     * this one fences a run after the job has moved to another leadership. Work under a lock never moves.
     */
    public Admission.Scope bindJob() {
        if (run == null || resource.kind() == Resource.Kind.LOCK || resource.kind() == Resource.Kind.JOB) {
            return () -> {};
        }
        Grant job = new Grant(
                settings,
                Resource.of(settings.clusterId(), Resource.Kind.JOB, run.jobName()),
                token,
                ofHolder,
                run,
                isStrict);
        job.ofCall = this;
        return new WorkContext.Key<Grant>().bind(job);
    }

    /** Whether this grant comes from {@link #bindJob}. */
    public boolean accompaniesLeadership() {
        return ofCall != this;
    }

    /** Whether the calling thread may continue after the call, and would then run unfenced. */
    public boolean mayBeOutlived() {
        return !isStrict && caller != Thread.currentThread();
    }

    /**
     * Whether the calling thread continues after a call that has ended as the holder. No successor repeats such work, so refusing it
     * would only lose its writes.
     */
    public boolean isOutlived() {
        return !isStrict && (ofCall.endedAsHolder || (freeing && !wasRefused && mayBeOutlived()));
    }

    /** Checks the lease instead of a row, directly before a commit. The lock's own check covers a transaction that outlasts its call. */
    public void requireLease() {
        if ((!awaitResumption() || Suspensions.await(ofHolder) != LeaseState.HELD) && !released) {
            throw refuse(reasonForAbort());
        }
    }

    /** As {@link #requireLease}, for a thread that must not wait. */
    public void requireLeaseNow() {
        if (!released && (isStopped() || !isHolder())) {
            throw refuse(reasonForAbort());
        }
    }

    /** As {@link #isHeld}, but false for a run that has outlasted its leadership. */
    public boolean isHolder() {
        return isHeld() && ofHolder.get() == LeaseState.HELD;
    }

    public boolean isHeld() {
        return state() == LeaseState.HELD;
    }

    public boolean hasEnded() {
        return state() == LeaseState.ENDED;
    }

    private LeaseState state() {
        return released || freeing ? LeaseState.ENDED : lease.get();
    }

    /** A commit is about to free the lock. A successor can act before this process learns of it, so no transaction may begin. */
    public void beginFreeing() {
        freeing = true;
    }

    /** As {@link #hasEnded}, for the transaction that frees the lock too. */
    public boolean hasEndedOtherwise() {
        return released || lease.get() == LeaseState.ENDED;
    }

    /** Waits while the grant is suspended, and returns whether it is held. */
    public boolean awaitResumption() {
        LeaseState state = Suspensions.await(() -> isStopped() ? LeaseState.ENDED : state());
        if (state == LeaseState.SUSPENDED) {
            WorkContext.current().values(StopListener.class).forEach(StopListener::toldToStop);
        }
        return state == LeaseState.HELD;
    }

    /** Notes the end of the call. The tasks that have inherited the strict grant of a lock can begin no more transactions. */
    public void callEnded() {
        LeaseState state = ofHolder.get();
        if (resource.kind() == Resource.Kind.LOCK) {
            // A fenced commit frees the lock, and does not wait for a suspended one.
            endedAsHolder = !wasRefused && (freeing || state != LeaseState.ENDED);
            endedBeforeRelease = state == LeaseState.ENDED;
            released = true;
        } else {
            endedAsHolder = !wasRefused && state == LeaseState.HELD;
        }
    }

    /**
     * Returns the state that decides whether an open transaction is aborted. A stop of the run ends the grant, but the end of a lock's
     * call does not. A caller's transaction keeps the lock after that, which only the log shows.
     */
    public LeaseState stateOfTransaction(boolean isJoined) {
        if (isStopped()) {
            return LeaseState.ENDED;
        }
        if (!isJoined && isOutlived()) {
            return LeaseState.HELD;
        }
        LeaseState state = lease.get();
        if (!released) {
            return state;
        }
        return endedBeforeRelease || (isJoined && settings.locks().hasEnded(resource.name(), token))
                ? LeaseState.ENDED
                : LeaseState.HELD;
    }

    public boolean isStopped() {
        return isStrict && run != null && run.isStopped();
    }

    public boolean isReleased() {
        return released;
    }

    /** Precedes the use of a database, after which the work depends on its token. */
    public void noteUse() {
        if (resource.kind() == Resource.Kind.LEADER) {
            AdmittedWork.currentDependsOnToken();
        }
    }

    /**
     * Refuses the work of a run after its timeout or cancellation, with strict fencing.
     *
     * @throws StaleGrantException if the grant belongs to a run that was stopped
     */
    public void requireNotStopped() {
        if (run != null && isStopped()) {
            throw StaleGrantException.stopped(job(run), token);
        }
    }

    /** Returns the exception for a transaction of this grant that was aborted. */
    public RuntimeException reasonForAbort() {
        if (run != null && isStopped()) {
            return StaleGrantException.stopped(job(run), token);
        }
        return resource.kind() == Resource.Kind.LOCK
                ? new LockLostException(
                        resource.name(), "Lock '" + resource.name() + "' was lost, so its transaction was rolled back")
                : StaleGrantException.ended(resource, token);
    }

    /**
     * Tells the run that a transaction was refused, and returns the exception to throw. A task that merely outlives its call
     * does not cost the run its other work.
     */
    public RuntimeException refuse(RuntimeException stale) {
        if ((released || isOutlived()) && joined.isEmpty()) {
            return stale;
        }
        ofCall.wasRefused = true;
        return RunProgress.refuse(stale);
    }
}
