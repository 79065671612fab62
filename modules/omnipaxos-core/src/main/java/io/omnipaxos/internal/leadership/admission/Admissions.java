package io.omnipaxos.internal.leadership.admission;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.StopListener;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.internal.leadership.work.WorkUnits;
import io.omnipaxos.internal.support.concurrent.Interrupter;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Admits leader-only work while the lease holds, and knows what is running. The check and the count are ordered so that
 * work is either seen by the drain or refused: it is counted first and checked afterwards.
 *
 * <p>Each instance has its own key in the {@link WorkContext}, so a thread can work for several leaderships at once.
 *
 * <p>Running work may call other leader-only work during a drain, and the drain then waits for both.
 */
public final class Admissions {

    private static final Duration LONG_WORK = Duration.ofSeconds(1);

    private final LeaseClock clock;
    private final Supplier<NotLeaderException> refusal;
    private final WorkOwner owner;
    private final Set<Running> running = ConcurrentHashMap.newKeySet();
    private final WorkContext.Key<AdmittedWork> key;

    private volatile @Nullable Lease lease;
    private volatile boolean closed;
    private volatile Ballot endingBallot = Ballot.NONE;
    private final Queue<Drain> drains = new ConcurrentLinkedQueue<>();

    public Admissions(LeaseClock clock, Supplier<NotLeaderException> refusal) {
        this(clock, refusal, WorkOwner.NONE);
    }

    public Admissions(LeaseClock clock, Supplier<NotLeaderException> refusal, WorkOwner owner) {
        this.clock = clock;
        this.refusal = refusal;
        this.owner = owner;
        this.key = owner.workKey();
    }

    /** Returns the work that has been admitted and has not ended. */
    public Stream<? extends AdmittedWork> running() {
        return running.stream();
    }

    private @Nullable Running bound() {
        return (Running) key.get();
    }

    /** Returns whether no work is running, not counting abandoned or continuous work. */
    public boolean isIdle() {
        return running.stream().noneMatch(Running::isAwaited);
    }

    /** Returns whether no work is running or being admitted. */
    public boolean isEmpty() {
        return running.isEmpty();
    }

    /** The exception for work that a node refuses because it does not lead. */
    public static NotLeaderException refusal(long pid, @Nullable Leader known) {
        String who = known == null ? "no leader is known" : "node " + known.pid() + " leads";
        return new NotLeaderException("node " + pid + " does not lead now; " + who, known);
    }

    /** Sets the lease that all further checks use, or null if this node has none. */
    public void publish(@Nullable Lease published) {
        lease = published;
        clock.published(published);
    }

    /** Stops admitting work under this ballot. */
    public void stopFor(Ballot ballot) {
        endingBallot = ballot;
    }

    /** Stops admitting work permanently. */
    public void close() {
        closed = true;
    }

    /** The lease under which work would be admitted now, or null. */
    public @Nullable Lease usableLease() {
        Lease present = lease;
        boolean usable =
                present != null && !closed && !present.ballot().equals(endingBallot) && present.holdsAt(clock.now());
        return usable ? present : null;
    }

    /** Returns the lease unless it has expired, even if no work is admitted. */
    public @Nullable Lease heldLease() {
        Lease present = lease;
        return present != null && present.holdsAt(clock.now()) ? present : null;
    }

    /** The calling thread is told that this leadership does not lead. If it works for it, it will usually return early. */
    public void noteDenial() {
        if (bound() != null) {
            WorkContext.current().values(StopListener.class).forEach(StopListener::toldToStop);
        }
    }

    public Admission admit() {
        Running work = new Running();
        running.add(work);
        Lease usable = usableLease();
        Lease present = usable == null ? leaseOfSurroundingWork() : usable;
        if (present == null) {
            work.close();
            noteDenial();
            throw refusal.get();
        }
        if (isRunningWorkBefore(present)) {
            work.close();
            noteDenial();
            throw new NotLeaderException("the work belongs to an earlier leadership", null);
        }
        Running surrounding = bound();
        if (surrounding != null && surrounding.fencingToken == present.fencingToken()) {
            Running outermost = surrounding.outermost;
            work.outermost = outermost == null ? surrounding : outermost;
        }
        work.admittedNanos = clock.nanos();
        work.fencingToken = present.fencingToken();
        work.ballot = present.ballot();
        if (work.hasMissedInterrupt()) {
            work.cancelled.complete(null);
        }
        // A drain of another ballot may have waited for this work while its ballot was unknown.
        completeDrained();
        return work;
    }

    /**
     * Returns the lease of the calling thread's work, or null. Running work may admit nested work during a drain. The monitor excludes a
     * drain's scan, which could otherwise miss both the nested work that begins and the outer work that then ends.
     */
    private synchronized @Nullable Lease leaseOfSurroundingWork() {
        Running surrounding = bound();
        Lease held = heldLease();
        boolean isPart = surrounding != null
                && !surrounding.over
                && held != null
                && held.fencingToken() == surrounding.fencingToken;
        return isPart ? held : null;
    }

    /** What the calling thread has read under an earlier token must not be written under this one. */
    private boolean isRunningWorkBefore(Lease present) {
        Running surrounding = bound();
        return surrounding != null && !surrounding.isClosedHere() && surrounding.fencingToken != present.fencingToken();
    }

    /** The token of the work that the calling thread is running. */
    public long boundToken() {
        return findBoundToken().orElseThrow(this::noToken);
    }

    private NotLeaderException noToken() {
        NotLeaderException notLeader = refusal.get();
        if (heldLease() == null) {
            return notLeader;
        }
        String cause = bound() == null
                ? "is not running leader-only work. Call it from a leader-only method, or pass the token to this thread with"
                        + " WorkContext.current().wrap(task)"
                : "has bound an admission that is closed";
        return new NotLeaderException(
                "no fencing token: this node holds the lease, but thread '"
                        + Thread.currentThread().getName() + "' " + cause,
                notLeader.leader().orElse(null));
    }

    /** As {@link #boundToken}, but empty outside leader-only work and after its admission has ended. */
    public OptionalLong findBoundToken() {
        Running work = bound();
        return work == null || work.isClosedHere() ? OptionalLong.empty() : OptionalLong.of(work.fencingToken);
    }

    /** The token of the work that the calling thread is running, 0 if it runs none. */
    public long boundTokenOrNone() {
        Running work = bound();
        if (work != null && work.isClosedHere()) {
            throw noToken();
        }
        return work == null ? 0 : work.fencingToken;
    }

    /** Completes once no work of this ballot or an earlier one is running. Admission under those ballots must have stopped. */
    public CompletableFuture<Void> drained(Ballot last) {
        return drained(Ballot.NONE, last);
    }

    /** As {@link #drained(Ballot)}, but ignores the work of leaderships before the first. */
    public CompletableFuture<Void> drained(Ballot first, Ballot last) {
        Drain drain = new Drain(first, last, new CompletableFuture<>());
        drains.add(drain);
        completeDrained();
        return drain.done();
    }

    /**
     * Interrupts the work of this ballot and of earlier ones, and returns its descriptions. Work that has neither a thread nor a cancellation
     * is interrupted when a thread binds it, unless its lease has resumed by then.
     */
    public List<String> interruptRunning(Ballot last) {
        List<Running> late = running.stream().filter(work -> work.isOf(last)).toList();
        // First, so that work which fails because of the interrupt already knows that it was cancelled.
        cancelRunning(last);
        Set<Interrupter> interrupters = new HashSet<>();
        List<String> names = late.stream()
                .flatMap(work -> work.markInterrupted(last, interrupters).stream())
                .toList();
        // Again, for work whose admission has completed between its cancellation and its mark.
        cancelRunning(last);
        Interrupter.interruptAll(interrupters);
        return names;
    }

    /** Runs the {@linkplain Admission#onInterrupt cancellations} of this leadership's work and of earlier work. */
    public void cancelRunning(Ballot last) {
        for (Running work : running) {
            // Work without a ballot may still be admitted under a later one.
            if (!work.ballot.isNone() && work.isOf(last)) {
                work.cancelled.complete(null);
            }
        }
    }

    /** Closes the admissions of the work that is bound to certain threads. */
    public void closeWorkOn(Predicate<@Nullable Thread> threads) {
        running.stream().filter(work -> threads.test(work.thread())).forEach(Running::close);
    }

    /** Describes the running work, for messages and the endpoint. */
    public List<String> runningWork() {
        long now = clock.nanos();
        return running.stream()
                .filter(work -> !work.ballot.isNone())
                .map(work -> work.name() + ", token " + work.fencingToken + ", for "
                        + Duration.ofNanos(now - work.admittedNanos).toMillis() + " ms")
                .toList();
    }

    private void completeDrained() {
        if (drains.isEmpty()) {
            return;
        }
        List<Drain> over = drainsWithoutWork();
        drains.removeAll(over);
        over.forEach(drain -> drain.done().complete(null));
    }

    private synchronized List<Drain> drainsWithoutWork() {
        return drains.stream()
                .filter(drain -> drain.done().isDone() || running.stream().noneMatch(drain::waitsFor))
                .toList();
    }

    /** A wait for the end of all work that was admitted under a range of ballots. */
    private record Drain(Ballot first, Ballot last, CompletableFuture<Void> done) {

        boolean waitsFor(Running work) {
            Ballot ballot = work.ballot;
            return !work.isAbandoned()
                    && !work.waiting
                    && (ballot.isNone() || !(ballot.isAbove(last) || first.isAbove(ballot)));
        }
    }

    private final class Running implements AdmittedWork {

        private final CompletableFuture<@Nullable Void> cancelled = new CompletableFuture<>();
        private volatile boolean over;
        private volatile long fencingToken;

        /** None until the lease has been checked, during which every drain waits for this work. Written after the token. */
        private volatile Ballot ballot = Ballot.NONE;

        private volatile long admittedNanos;

        /** The top-level work within which this work was admitted with the same token, or null if this work is top-level. */
        private volatile @Nullable Running outermost;

        private volatile @Nullable Object job;
        private volatile boolean abandonsNested;
        private volatile boolean continuous;
        private volatile BooleanSupplier inLongUnit = () -> false;
        private volatile boolean waiting;
        private volatile boolean dependsOnToken;
        private volatile long longAfterNanos = LONG_WORK.toNanos();
        private volatile long excludedNanos;
        private volatile boolean threadInterrupted;
        private volatile boolean hasCancellation;

        /** The last ballot of an interrupt that found this work without a thread. */
        private volatile Ballot missedInterrupt = Ballot.NONE;

        private volatile Supplier<Scope> furtherBinding = () -> () -> {};
        private volatile Executor cancellations = Runnable::run;

        // guarded by this
        private @Nullable Thread thread;
        private @Nullable Interrupter interrupter;

        boolean isAbandoned() {
            Running outer = outermost;
            return outer != null && outer.abandonsNested;
        }

        boolean isContinuous() {
            Running outer = outermost;
            return outer == null ? continuous : outer.continuous;
        }

        @Override
        public boolean isAwaited() {
            return !over && !isAbandoned() && !isContinuous();
        }

        @Override
        public long ageNanos(long nowNanos) {
            return fencingToken == 0 ? 0 : nowNanos - admittedNanos;
        }

        @Override
        public void setJob(Object ofRun) {
            job = ofRun;
        }

        @Override
        public @Nullable Object job() {
            Running outer = outermost;
            return outer == null ? job : outer.job;
        }

        @Override
        public void dependOnToken() {
            if (dependsOnToken) {
                return;
            }
            dependsOnToken = true;
            Running outer = outermost;
            if (outer != null) {
                outer.dependOnToken();
            } else if (needsExtendedLease(fencingToken, clock.nanos())) {
                owner.extendLease();
            }
        }

        @Override
        public boolean dependsOnToken() {
            return dependsOnToken;
        }

        @Override
        public void setLongAfter(Duration age) {
            longAfterNanos = age.toNanos();
        }

        @Override
        public void excludeFromAge(long fromNanos, long toNanos) {
            long before = Math.max(0, fromNanos - admittedNanos);
            long excluded = excludedNanos;
            if (Math.max(0, before - excluded) < longAfterNanos) {
                excludedNanos = Math.max(excluded, toNanos - admittedNanos - before);
            }
        }

        @Override
        public boolean needsExtendedLease(long token, long nowNanos) {
            return dependsOnToken
                    && fencingToken == token
                    && (inLongUnit.getAsBoolean()
                            || (nowNanos - admittedNanos - excludedNanos >= longAfterNanos && isAwaited()));
        }

        @Override
        public void setInLongUnit(BooleanSupplier isInOne) {
            inLongUnit = isInOne;
        }

        @Override
        public void markContinuous() {
            continuous = true;
        }

        @Override
        public WorkOwner owner() {
            return owner;
        }

        @Override
        public void alsoBind(Supplier<Scope> binding) {
            furtherBinding = binding;
        }

        @Override
        public void cancelOn(Executor executor) {
            cancellations = executor;
        }

        @Override
        public void setWaiting(boolean waits) {
            waiting = waits;
            completeDrained();
        }

        @Override
        public void abandonNestedWork() {
            abandonsNested = true;
            completeDrained();
        }

        @Override
        public boolean wasThreadInterrupted() {
            return threadInterrupted;
        }

        @Override
        public boolean isLeadershipIdle() {
            return isIdle() && !owner.hasLaterWork();
        }

        /** Returns whether this work was admitted under the given ballot or an earlier one, or is still being admitted. */
        boolean isOf(Ballot last) {
            return !ballot.isAbove(last);
        }

        boolean hasMissedInterrupt() {
            return !missedInterrupt.isNone() && isOf(missedInterrupt);
        }

        /** A thread that has only inherited the admission keeps its token after the close. */
        boolean isClosedHere() {
            return over && isBoundHere();
        }

        private synchronized boolean isBoundHere() {
            return Thread.currentThread().equals(thread);
        }

        @Override
        public void onInterrupt(Runnable cancellation) {
            hasCancellation = true;
            var _ = cancelled.thenRunAsync(cancellation, cancellations);
        }

        @Override
        public long fencingToken() {
            return fencingToken;
        }

        @Override
        public Scope bind() {
            Running before = bound();
            // Nested work shares one interrupt, which lasts until the outermost scope closes.
            Interrupter enclosing = before == null ? null : before.interrupterOfNested(fencingToken);
            Interrupter used = enclosing == null ? new Interrupter(Thread.currentThread()) : enclosing;
            // Only nested work needs to record its order among the bindings of the thread.
            boolean nested = !WorkContext.current().isEmpty();
            Scope scope = nested ? Nesting.enter(this, key.bind(this)) : key.bind(this);
            if (nested) {
                WorkUnits.begin(scope, WorkUnits.Kind.CALL, () -> false);
            }
            occupy(Thread.currentThread(), used);
            Scope further = furtherBinding.get();
            if (hasMissedInterrupt() && !hasCancellation && !hasResumed()) {
                markThreadInterrupted();
                used.interrupt();
            }
            return () -> {
                further.close();
                occupy(null, null);
                scope.close();
                if (enclosing == null) {
                    // An interrupt that the work has ignored must not reach the thread's next task.
                    used.endAndClear();
                }
                if (nested) {
                    WorkUnits.end(scope);
                }
            };
        }

        @Override
        public void close() {
            over = true;
            running.remove(this);
            completeDrained();
        }

        private synchronized @Nullable Thread thread() {
            return thread;
        }

        private synchronized void occupy(@Nullable Thread occupant, @Nullable Interrupter ofOccupant) {
            thread = occupant;
            interrupter = ofOccupant;
        }

        private synchronized @Nullable Interrupter interrupterOfNested(long token) {
            return isBoundHere() && !over && token == fencingToken ? interrupter : null;
        }

        private boolean hasResumed() {
            Lease usable = usableLease();
            return usable != null && usable.fencingToken() == fencingToken;
        }

        /** Adds the interrupter of its thread and describes the work, unless it is still being admitted or belongs to a later ballot. */
        private synchronized Optional<String> markInterrupted(Ballot last, Set<Interrupter> interrupters) {
            if (interrupter == null && last.isAbove(missedInterrupt)) {
                missedInterrupt = last;
            }
            if (ballot.isNone() || !isOf(last)) {
                return Optional.empty();
            }
            if (interrupter != null) {
                interrupters.add(interrupter);
                markThreadInterrupted();
            }
            return Optional.of(name() + ", admitted with token " + fencingToken);
        }

        private void markThreadInterrupted() {
            threadInterrupted = true;
            Running outer = outermost;
            if (outer != null) {
                outer.threadInterrupted = true;
            }
        }

        private synchronized String name() {
            return thread == null ? "work without a thread" : "thread " + thread.getName();
        }
    }
}
