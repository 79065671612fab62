package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.outcome.RunFacts;
import io.omnipaxos.internal.outcome.RunFacts.Stop;
import io.omnipaxos.internal.outcome.RunProgress;
import io.omnipaxos.internal.token.AdmittedWork;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.guard.CallObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The execution of a job for one time. It usually consists of one {@link RunCall}, but a scheduler that wraps its tasks can make any
 * number of calls, for example one for each tenant. Thread-safe.
 */
final class Run {

    static final WorkContext.Key<ScheduledRun> CURRENT = new WorkContext.Key<>();

    /** Each constant names the states that can follow it. */
    enum State {
        /** Waits for the log or for a scheduler thread. Next: RUNNING, RETURNED, or ENDED if it is stopped. */
        CLAIMED,
        /** A call is at work, or the scheduler may make another one. Next: any state below. */
        RUNNING,
        /** What remains waits for the executor of {@code @Async}, which may have discarded it. Next: RUNNING, ENDED, RETURNED. */
        QUEUED,
        /** Was told to stop, but is still at work. Next: ENDED, ABANDONED. */
        STOPPING,
        /** Has a result. Next: RUNNING, if a scheduler or an executor makes a call that was no longer expected. */
        ENDED,
        /** Has the reason of its stop as its result, although the work may continue. Final. */
        ABANDONED,
        /** The method was not called and never will be, so the time goes back to the schedule. Final. */
        RETURNED;

        boolean isOver() {
            return this == ENDED || this == ABANDONED || this == RETURNED;
        }
    }

    private final RunIdentity identity;
    private final JobTask task;
    private final Admission admission;
    private final WorkContext context;
    private final Consumer<Run> listener;

    /** An admission can interrupt one thread. Concurrent calls only inherit it, and the guard admits each of them. */
    private final AtomicBoolean admissionBound = new AtomicBoolean();

    private final List<RunCall> calls = new CopyOnWriteArrayList<>();
    private State state = State.CLAIMED;
    private boolean expectsCalls = true;
    private @Nullable Outcome stopReason;
    private @Nullable Outcome reported;
    private long beganAt = Schedule.NEVER;
    private long beganNanos = System.nanoTime();
    private volatile boolean interrupted;

    /**
     * @param admission held until the result is recorded, so that a handover waits for it
     * @param listener called after each change of the state, without the lock of this run
     */
    @SuppressWarnings("try")
    Run(RunIdentity identity, JobTask task, Admission admission, Consumer<Run> listener) {
        this.identity = identity;
        this.task = task;
        this.admission = admission;
        this.listener = listener;
        try (Admission.Scope independent = WorkContext.empty().bind();
                Admission.Scope work = admission.bind();
                Admission.Scope run =
                        CURRENT.bind(new ScheduledRun(identity.job(), Instant.ofEpochMilli(claim().scheduledAt())))) {
            this.context = WorkContext.current();
        }
        admission.onInterrupt(() -> interrupted = true);
    }

    // Transitions, in the order of a run's life

    /** Gives up a claim before its run begins. */
    void giveBack() {
        change(() -> state = state == State.CLAIMED ? State.RETURNED : state);
    }

    /** @param now the time on the job's clock */
    void begin(long now) {
        change(() -> {
            if (state == State.CLAIMED) {
                state = State.RUNNING;
                beganAt = now;
                beganNanos = System.nanoTime();
            }
        });
    }

    /** Calls the method on this thread, unless the run was stopped or returned. What it throws reaches the scheduler. */
    @SuppressWarnings("try")
    void call() {
        RunCall call;
        boolean late;
        synchronized (this) {
            if (state == State.CLAIMED || state == State.RETURNED || stopReason != null) {
                return;
            }
            late = reported != null || state == State.ENDED;
            call = new RunCall(identity, task, new RunProgress(context), calls, this::update);
            calls.add(call);
        }
        boolean binds = !late && admissionBound.compareAndSet(false, true);
        call.onScheduler(() -> {
            try (Admission.Scope inherited = context.bind();
                    Admission.Scope work = binds ? admission.bind() : () -> {};
                    Admission.Scope observer = CallObserver.CURRENT.bind(call);
                    Admission.Scope progress = call.progress().bind()) {
                task.runnable().run();
            } finally {
                if (binds) {
                    admissionBound.set(false);
                }
            }
        });
    }

    /** The scheduler is done with the run's task, so the run ends with its last call. */
    void expectNoCalls() {
        change(() -> expectsCalls = false);
    }

    /** Keeps queued calls from ever beginning. The run is returned if it has no others. */
    void withdrawIfQueued() {
        changeIfQueued(RunCall::withdrawIfQueued);
    }

    /** Fails the queued calls. One that begins nevertheless replaces that result. */
    void failIfQueued(Throwable failure) {
        changeIfQueued(call -> call.failIfQueued(failure));
    }

    /**
     * Interrupts the run's threads, cancels its subscription or coroutine, and refuses further calls and retries. When the work ends,
     * the reason is the run's outcome, however it ends. Does not block.
     *
     * @return false if the run is over or was stopped before
     */
    boolean stop(Outcome reason) {
        List<RunCall> stopped;
        synchronized (this) {
            if (state.isOver() || stopReason != null) {
                return false;
            }
            stopReason = reason;
            stopped = List.copyOf(calls);
        }
        stopped.forEach(RunCall::stop);
        update();
        return true;
    }

    /** Records the reason of the stop now and frees the schedule, although the work continues. Applies only to a stopping run. */
    void abandon() {
        change(() -> state = state == State.STOPPING ? State.ABANDONED : state);
    }

    /** No handover waits for the run's work any longer. */
    void releaseHandovers() {
        context.values(AdmittedWork.class).forEach(AdmittedWork::abandonNestedWork);
    }

    private void changeIfQueued(Consumer<RunCall> change) {
        change(() -> {
            if (state == State.QUEUED) {
                calls.forEach(change);
            }
        });
    }

    private void update() {
        change(() -> {});
    }

    private void change(Runnable change) {
        boolean changed;
        synchronized (this) {
            State before = state;
            change.run();
            state = next();
            changed = state != before || state == State.ABANDONED;
        }
        if (changed) {
            listener.accept(this);
        }
    }

    private State next() {
        if (state == State.RETURNED || state == State.ABANDONED) {
            return state;
        }
        if (stopReason != null) {
            return isWorking() ? State.STOPPING : State.ENDED;
        }
        if (state == State.CLAIMED) {
            return state;
        }
        if (expectsCalls || isWorking()) {
            return State.RUNNING;
        }
        if (anyCall(RunCall::isQueued)) {
            return State.QUEUED;
        }
        boolean neverCalled = !calls.isEmpty() && calls.stream().allMatch(RunCall::wasRefused);
        return neverCalled && reported == null && state != State.ENDED ? State.RETURNED : State.ENDED;
    }

    // The result

    /**
     * The result of a run.
     *
     * @param isNews false if the same outcome was reported before a late call
     */
    record Result(
            Outcome outcome, Duration duration, @Nullable Throwable failure, boolean isNews) {}

    /** Returns the result of a run that has ended or was abandoned. The first failure of any call fails it. */
    synchronized Result report(boolean holdsLease) {
        Throwable failure = calls.stream()
                .map(RunCall::failure)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        RunFacts facts =
                calls.stream().map(RunCall::facts).reduce(RunFacts.NONE.and(howStopped(holdsLease)), RunFacts::and);
        Outcome outcome = facts.outcome();
        if (failure == null && outcome == Outcome.FAILED) {
            failure = new IllegalStateException(RunProgress.ROLLED_BACK);
        }
        Result result = new Result(outcome, elapsed(), failure, outcome != reported);
        reported = outcome;
        return result;
    }

    private Stop howStopped(boolean holdsLease) {
        if (stopReason != null) {
            return switch (stopReason) {
                case TIMED_OUT -> Stop.TIMED_OUT;
                case CANCELLED -> Stop.CANCELLED;
                default -> Stop.INTERRUPTED;
            };
        }
        return interrupted || !holdsLease ? Stop.GRANT_ENDED : Stop.NONE;
    }

    void closeAdmission() {
        admission.close();
    }

    // What others can see

    String job() {
        return identity.job();
    }

    Turn id() {
        return identity.id();
    }

    Claim claim() {
        return identity.claim();
    }

    long previousCursor() {
        return identity.previousCursor();
    }

    boolean isRecorded() {
        return identity.isRecorded();
    }

    synchronized State state() {
        return state;
    }

    /** Whether its leadership has ended and has interrupted it. */
    boolean wasInterrupted() {
        return interrupted;
    }

    /** When it began on the job's clock, or {@link Schedule#NEVER}. */
    synchronized long beganAt() {
        return beganAt;
    }

    /** The time since it began, until the end of its last call once it is over. */
    synchronized Duration elapsed() {
        if (!state.isOver() || isWorking()) {
            return beganAt == Schedule.NEVER ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - beganNanos);
        }
        return Duration.ofNanos(calls.stream()
                .mapToLong(call -> call.lastActiveNanos() - beganNanos)
                .max()
                .orElse(0));
    }

    /** The threads that are in its calls. A publisher or a coroutine has none while it waits. */
    synchronized List<Thread> threads() {
        return calls.stream().flatMap(call -> call.threads().stream()).toList();
    }

    /** Whether any work continues, which it can after the run was abandoned. */
    synchronized boolean isWorking() {
        return anyCall(RunCall::isWorking);
    }

    /** Whether a call has got past the guard. */
    synchronized boolean hasWorked() {
        return anyCall(RunCall::wasAdmitted);
    }

    /** Whether a call has not returned to the scheduler yet. */
    synchronized boolean holdsSchedulerThread() {
        return anyCall(RunCall::isOnScheduler);
    }

    private boolean anyCall(Predicate<RunCall> test) {
        return calls.stream().anyMatch(test);
    }
}
