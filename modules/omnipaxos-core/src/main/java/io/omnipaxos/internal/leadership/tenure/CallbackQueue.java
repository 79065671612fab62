package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.leadership.tenure.CallbackStep.Kind;
import io.omnipaxos.internal.leadership.work.CallbackProgress;
import io.omnipaxos.internal.leadership.work.StoppableCall;
import io.omnipaxos.internal.support.concurrent.Daemons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the callbacks of one leadership one at a time and in order, and bounds how long one of them can delay a revocation.
 *
 * <p>A callback is overdue when it has run for the limit. If a revoked callback waits behind it, it is interrupted, unless it is a
 * revoked callback itself. One second later it is abandoned: the queue continues on another thread, and holds back only the calls
 * of the same receiver. That receiver is revoked immediately, which may be what ends its loop, and once more when its elected
 * callback has returned, because that may have started more work.
 *
 * <p>The revocation of a suspended tenure has none of these effects if the tenure resumes within three seconds. It then waits for its
 * turn, unless the tenure ends or is suspended for longer meanwhile.
 *
 * <p>Thread-safe.
 */
public final class CallbackQueue {

    /** The time from the interrupt of a callback until it is abandoned, and the lowest limit for any callback. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** Independent of the election timeout: a tenure resumes with the first renewal after a pause. */
    private static final int RESUMPTION_TICKS = 3 * StoppableCall.TICKS_PER_SECOND;

    private static final ThreadLocal<@Nullable Call> CURRENT = new ThreadLocal<>();

    private final Executor executor;
    private final Executor nextTick;
    private final Duration limit;
    private final LeadershipLog log;
    private final @Nullable TermEnds ends;

    // guarded by this
    private final List<Call> waiting = new ArrayList<>();
    private final List<Call> abandoned = new ArrayList<>();
    private Term term;
    private long lastSequence;
    private long begunSequence;
    private Term begunTerm;
    private @Nullable Call running;
    private @Nullable String lastInterrupted;
    private boolean ticking;
    private boolean resumed;
    private long ticksSinceTerm;

    /** The work that the queue has last waited for. The wait continues unless this is complete. */
    private volatile CompletableFuture<?> awaitedWork = CompletableFuture.completedFuture(null);

    /** The revocations up to this sequence number do not wait for an overdue callback. */
    private long enforcedSequence;

    /** A callback that is still running, or that has returned after an interrupt and has not been called successfully since. */
    public record Overdue(String description, boolean returned) {}

    /** A step in the queue. The steps of one notification have the same sequence number. */
    private final class Call {

        private final CallbackStep step;
        private final long sequence;
        private final Term term;
        private final List<CallbackStep> followers = new ArrayList<>();
        private boolean postponed;
        private @Nullable StoppableCall execution;

        Call(CallbackStep step, long sequence, Term term) {
            this.step = step;
            this.sequence = sequence;
            this.term = term;
        }

        /** Only once it has begun. */
        StoppableCall execution() {
            return Objects.requireNonNull(execution);
        }

        CallbackQueue queue() {
            return CallbackQueue.this;
        }

        boolean is(Kind kind) {
            return step.kind() == kind;
        }
    }

    CallbackQueue(Executor executor, Executor nextTick, Duration limit, LeadershipLog log, @Nullable TermEnds ends) {
        this.ends = ends;
        this.term = new Term(0, ends);
        this.begunTerm = term;
        this.executor = executor;
        this.nextTick = nextTick;
        this.limit = limit.compareTo(GRACE) < 0 ? GRACE : limit;
        this.log = log;
    }

    /** Returns the queue whose step the calling thread is running, or null. */
    public static @Nullable CallbackQueue current() {
        Call call = CURRENT.get();
        return call == null ? null : call.queue();
    }

    /** Returns the term of the calling thread's step. Outside a queue, that term never ends. */
    public static Term currentTerm() {
        Call call = CURRENT.get();
        return call == null ? new Term(0, null) : call.term;
    }

    /**
     * Runs a step directly after the calling thread's step, or immediately outside a queue. A listener that calls application code in
     * this way holds no lock meanwhile, and each of its calls has its own limit.
     */
    public static void continueWith(CallbackStep step) {
        Call call = CURRENT.get();
        if (call == null) {
            step.action().run();
        } else {
            call.followers.add(step);
        }
    }

    /**
     * Runs a step of the calling thread's term after those of all listeners for the current notification, once a wait for leader-only
     * work has ended. Later notifications can overtake it. A handover waits for it, and the wait counts toward no callback's limit.
     */
    public static void continueAfter(CompletableFuture<?> work, CallbackStep step) {
        Call call = CURRENT.get();
        if (call == null) {
            var _ = work.thenRun(step.action());
        } else if (work.isDone()) {
            call.queue().insertBefore(call.sequence + 1, List.of(step), call);
        } else {
            call.queue().defer(work, step, call.term);
        }
    }

    private void defer(CompletableFuture<?> work, CallbackStep step, Term of) {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        synchronized (this) {
            awaitedWork = work;
            of.deferredSteps = CompletableFuture.allOf(of.deferredSteps, finished);
        }
        var _ = work.thenRun(() -> {
            add(List.of(step), of);
            add(List.of(CallbackStep.internal(() -> finished.complete(null))), of);
        });
    }

    /** Returns the steps that were deferred within a term. */
    synchronized CompletableFuture<?> deferredSteps(Term of) {
        return of.deferredSteps;
    }

    private synchronized void insertBefore(long sequence, List<CallbackStep> steps, Call cause) {
        int position = (int) waiting.stream()
                .takeWhile(earlier -> earlier.sequence < sequence)
                .count();
        waiting.addAll(position, calls(steps, cause.sequence, cause.term));
    }

    CompletableFuture<?> awaitedWork() {
        return awaitedWork;
    }

    /** Sets how the callbacks wait for work once the current term has ended. */
    synchronized void drainWith(Supplier<CompletableFuture<?>> work) {
        term.drainWith(work);
    }

    /** Wraps the actions that the calling thread's step has passed to {@link #continueWith}. */
    public static void decorateContinuations(UnaryOperator<Runnable> decorator) {
        Call call = CURRENT.get();
        if (call != null) {
            call.followers.replaceAll(step ->
                    new CallbackStep(step.kind(), step.receiver(), step.description(), decorator.apply(step.action())));
        }
    }

    /** Adds the steps of one notification. */
    void add(List<CallbackStep> steps) {
        add(steps, null);
    }

    /** @param of null for the current term */
    private void add(List<CallbackStep> steps, @Nullable Term of) {
        if (steps.isEmpty()) {
            return;
        }
        long sequence;
        synchronized (this) {
            sequence = ++lastSequence;
            waiting.addAll(calls(steps, sequence, of == null ? term : of));
            if (!abandoned.isEmpty()) {
                continueOnSpareThread();
            }
        }
        executor.execute(() -> runUpTo(sequence, null));
    }

    /** Stops waiting for the tenure of the earlier terms to resume. */
    synchronized void endTenure() {
        enforcedSequence = lastSequence;
    }

    /** Records that the current term continues the tenure of the previous one. */
    synchronized void resumeTenure() {
        resumed = true;
    }

    /** Ends the current term, and then adds its revoked steps. In this order, {@link Term#begin} skips a late elected step and its revoked step together. */
    Term endTerm(List<CallbackStep> revocation) {
        Term ending;
        synchronized (this) {
            ending = term;
            resumed = false;
            ticksSinceTerm = 0;
        }
        ending.end();
        add(revocation);
        synchronized (this) {
            term = new Term(ending.number + 1, ends);
        }
        return ending;
    }

    /** Runs library code and its further steps on the calling thread, between two notifications. */
    public void runBetween(Runnable action) {
        runUpTo(0, CallbackStep.internal(action));
    }

    /** Returns once every step has run, is abandoned, or waits for an abandoned one. The calling thread may run some of them. */
    public void drain() {
        runUpTo(Long.MAX_VALUE, null);
    }

    private List<Call> calls(List<CallbackStep> steps, long sequence, Term of) {
        return steps.stream().map(step -> new Call(step, sequence, of)).toList();
    }

    private void continueOnSpareThread() {
        Thread spare = Daemons.thread("omnipaxos-spare-callbacks", this::drain);
        spare.setContextClassLoader(abandoned.getFirst().execution().thread().getContextClassLoader());
        spare.start();
    }

    private void runUpTo(long sequence, @Nullable CallbackStep first) {
        Call enclosing = CURRENT.get();
        Call call = begin(sequence, first);
        try {
            while (call != null) {
                try {
                    CURRENT.set(call);
                    call.step.action().run();
                } catch (Throwable failure) {
                    log.listenerFailed(call.step.kind().name(), failure);
                }
                boolean interrupted = call.execution().end();
                call = finishAndBegin(call, interrupted, sequence);
            }
        } finally {
            release(call);
            CURRENT.set(enclosing);
        }
    }

    /** Waits for the calling thread's turn, and returns its next call, if there is one. */
    private synchronized @Nullable Call begin(long sequence, @Nullable CallbackStep first) {
        boolean interrupted = false;
        while (running != null) {
            try {
                wait();
            } catch (InterruptedException closing) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        Call call = first != null ? new Call(first, begunSequence, begunTerm) : take(Math.max(sequence, begunSequence));
        if (call != null) {
            if (call.sequence > begunSequence) {
                begunSequence = call.sequence;
                begunTerm = call.term.number > begunTerm.number ? call.term : begunTerm;
            }
            if (!ticking && call.step.description() != null) {
                nextTick.execute(this::tick);
                ticking = true;
            }
            call.execution = new StoppableCall(Thread.currentThread(), limit, GRACE);

            running = call;
        }
        return call;
    }

    private @Nullable Call take(long sequence) {
        for (Iterator<Call> calls = waiting.iterator(); calls.hasNext(); ) {
            Call call = calls.next();
            if (call.sequence > sequence) {
                break;
            }
            if (mustWait(call)) {
                call.postponed = true;
                if (call.is(Kind.ELECTED) && call.term.hasEnded()) {
                    // Records the skip before the revoked step of this receiver is considered.
                    boolean _ = call.term.begin(call.step, true);
                }
            } else if (abandonedOf(call).stream().anyMatch(busy -> busy.is(Kind.ELECTED))) {
                // It stays in the queue for the second revocation.
                call.postponed = true;
                return new Call(call.step, call.sequence, call.term);
            } else {
                calls.remove();
                if (call.term.begin(call.step, call.postponed)) {
                    return call;
                }
            }
        }
        return null;
    }

    private boolean mustWait(Call call) {
        if (call.is(Kind.CLEANUP) && abandoned.stream().anyMatch(busy -> busy.is(Kind.REVOKED))) {
            return true;
        }
        return abandonedOf(call).stream()
                .anyMatch(busy -> !call.is(Kind.REVOKED)
                        || call.postponed
                        || busy.is(Kind.REVOKED)
                        || !busy.term.equals(call.term));
    }

    @SuppressWarnings("ReferenceEquality")
    private List<Call> abandonedOf(Call call) {
        return abandoned.stream()
                .filter(busy -> busy.step.receiver() == call.step.receiver())
                .toList();
    }

    /** In one step, so that no other thread takes its turn in the middle of a notification. */
    private synchronized @Nullable Call finishAndBegin(Call call, boolean interrupted, long sequence) {
        release(call);
        if (interrupted) {
            lastInterrupted = call.step.description();
        } else if (Objects.equals(lastInterrupted, call.step.description())) {
            lastInterrupted = null;
        }
        insertBefore(call.sequence, call.followers, call);

        return begin(sequence, null);
    }

    private synchronized void release(@Nullable Call call) {
        if (call != null && !abandoned.remove(call) && call.equals(running)) {
            running = null;
            notifyAll();
        }
    }

    private synchronized void tick() {
        Call call = running;
        ticking = false;
        if (call != null) {
            nextTick.execute(this::tick);
            ticking = true;
            if (!resumed && ++ticksSinceTerm >= RESUMPTION_TICKS) {
                endTenure();
            }
            String description = call.step.description();
            if (description != null && !call.execution().waitsForShutdown()) {
                watch(call, description);
            } else if (description != null && call.is(Kind.REVOKED)) {
                // It has begun a shutdown, which waits for the handover, and so for the remaining revoked callbacks.
                abandon(call);
            }
        }
    }

    private void watch(Call call, String description) {
        StoppableCall execution = call.execution();
        if (execution.tick() && !call.is(Kind.REVOKED)) {
            log.callbackIsOverdue(description, limit, execution.thread());
        }
        Call revocation = firstWaiting(Kind.REVOKED);
        Call election = firstWaiting(Kind.ELECTED);
        if (revocation != null && !call.is(Kind.REVOKED)) {
            boolean enforced = revocation.sequence <= enforcedSequence;
            if (enforced || !resumed) {
                endedTerms().forEach(Term::revocationIsDelayed);
            }
            if (!enforced) {
                if (resumed && execution.isOverdue()) {
                    waiting.stream()
                            .filter(next -> next.sequence > enforcedSequence && next.term.hasEnded())
                            .forEach(next -> next.term.resumeAs(term));
                }
                // An election behind the postponed revocation can wait too: its receivers still act as leaders.
                election = election != null && election.sequence < revocation.sequence ? election : null;
                revocation = null;
            }
        }
        // Elected callbacks keep their order while the leadership lasts, because they may depend on each other.
        if (revocation != null || (!call.is(Kind.ELECTED) && election != null)) {
            boolean interrupts = revocation != null && !call.is(Kind.REVOKED);
            execution.stop(() -> interrupts && cancelEndedTerms(description), () -> {
                log.callbackIsAbandoned(description, execution.thread());
                abandon(call);
            });
        }
    }

    private boolean cancelEndedTerms(String interrupted) {
        endedTerms().forEach(Term::cancel);
        log.callbackIsInterrupted(interrupted);
        return true;
    }

    private void abandon(Call call) {
        release(call);
        abandoned.add(call);
        continueOnSpareThread();
    }

    private List<Term> endedTerms() {
        return waiting.stream().map(next -> next.term).filter(Term::hasEnded).toList();
    }

    private @Nullable Call firstWaiting(Kind kind) {
        return waiting.stream()
                .filter(next -> next.is(kind) && !mustWait(next))
                .findFirst()
                .orElse(null);
    }

    synchronized CallbackProgress progress() {

        Call call = running;
        if (call == null) {
            return waiting.stream().allMatch(this::mustWait) ? CallbackProgress.IDLE : CallbackProgress.RUNNING;
        }
        StoppableCall execution = call.execution();
        return execution.isOverdue() || execution.waitsForShutdown()
                ? CallbackProgress.OVERDUE
                : CallbackProgress.RUNNING;
    }

    /** Returns the threads that are running a callback. */
    synchronized List<Thread> threads() {
        return unfinished().stream().map(call -> call.execution().thread()).toList();
    }

    /** Returns the callbacks that have exceeded the limit. */
    public synchronized List<Overdue> overdue() {
        List<Overdue> overdue = unfinished().stream()
                .filter(call -> call.execution().isOverdue())
                .map(call -> new Overdue(Objects.requireNonNull(call.step.description()), false))
                .toList();
        return overdue.isEmpty() && lastInterrupted != null ? List.of(new Overdue(lastInterrupted, true)) : overdue;
    }

    private List<Call> unfinished() {
        List<Call> calls = new ArrayList<>(abandoned);
        if (running != null) {
            calls.add(running);
        }
        return calls;
    }
}
