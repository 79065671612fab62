package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.tenure.Term;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.StoppableCall;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.internal.leadership.work.WorkUnits;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.work.TaskStatus.State;
import io.omnipaxos.internal.support.concurrent.ThreadStack;
import io.omnipaxos.internal.support.prose.Escapes;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.WhileLeader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Runs one {@link WhileLeader} method during each term. There is at most one attempt at a time: the end of one starts the next.
 * Thread-safe. The node stops the task while it holds its own locks, so nothing calls the leadership under this object's monitor.
 */
public final class LeaderTask extends Supervisor {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderTask.class);

    private static final Duration LAPSE_DELAY = Duration.ofMillis(20);

    /** How long a task has for its cleanup once no handover waits for it. */
    private static final Duration CLEANUP = Duration.ofSeconds(3);

    private static final int SLOW_UNIT_TICKS = 5 * StoppableCall.TICKS_PER_SECOND;

    private final String id;
    private final String name;
    private final BiConsumer<Duration, Runnable> timer;
    private final ThreadFactory threads;

    /** Whether a stopped attempt has run for a second without a handover that waits for it. */
    private volatile boolean late;

    // guarded by this
    private boolean stuck;

    private @Nullable Invocation invocation;
    private @Nullable Attempt attempt;
    private boolean backingOff;
    private int failures;
    private long totalFailures;
    private @Nullable String lastFailure;

    private record Invocation(LeadershipView leadership, long token, Continuation method) {}

    /** One call of the method. */
    private final class Attempt {

        private final Invocation of;
        private final Thread thread = threads.newThread(() -> run(this));
        private final StoppableCall call = new StoppableCall(thread, Duration.ZERO, CLEANUP);
        private final WorkUnits units = new WorkUnits(call, System::nanoTime);
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final CompletableFuture<Void> endedOrStuck = new CompletableFuture<>();
        private volatile WorkOwner owner = WorkOwner.NONE;
        private volatile Runnable closeAdmission = () -> {};
        private boolean stopped;
        private int unitTicks;
        private int lateTicks;

        Attempt(Invocation of) {
            this.of = of;
        }
    }

    /** @param timer runs an action, which does not block, after a delay */
    LeaderTask(String id, String name, BiConsumer<Duration, Runnable> timer) {
        this.id = id;
        this.name = name;
        this.timer = timer;
        AtomicInteger attempts = new AtomicInteger();
        // The timer's thread starts some attempts, and does not have the application's class loader.
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        this.threads = work -> {
            Thread thread = new TaskThread(work, "omnipaxos-task-" + id + "-" + attempts.incrementAndGet());
            thread.setContextClassLoader(loader);
            return thread;
        };
    }

    /** Runs the method until the term ends or {@link #stop()} is called. Does not block. */
    public synchronized void start(Term term, Leadership leadership, long token, Continuation method) {
        // A term that has ended starts nothing, but its tenure may resume.
        if (!isActive() || !term.hasEnded()) {
            stop();
            invocation = new Invocation(LeadershipView.of(leadership), token, method);
            assign(term, token);
            startWork();
        }
    }

    @Override
    protected void onSuspension(Term ending, Runnable action) {
        ending.onEnd(action);
    }

    /** Interrupts the method, in a handover after its open unit of work. */
    @Override
    protected void stopWork() {
        if (!isAssigned()) {
            // The task outlives its bean, which it must not retain.
            invocation = null;
        }
        Attempt running = attempt;
        if (running != null && !running.stopped) {
            running.stopped = true;
            if (running.call.waitsForShutdown()) {
                running.endedOrStuck.complete(null);
            } else {
                // Unless this is a handover, the first check interrupts an open unit too.
                watch(running, running.units.interruptBetweenUnits() ? StoppableCall.TICK : Duration.ZERO);
            }
        }
    }

    @Override
    protected synchronized void startWork() {
        if (isActive() && invocation != null && attempt == null && !backingOff) {
            Attempt next = new Attempt(invocation);
            try {
                next.thread.start();
                attempt = next;
            } catch (OutOfMemoryError noThread) {
                restartLater(noThread);
            }
        }
    }

    /** Lets the next term start without a delay. Failures otherwise outlast a term, in case the task itself causes handovers. */
    public synchronized void forgetFailures() {
        failures = 0;
        backingOff = false;
    }

    private void run(Attempt current) {
        LeadershipView leadership = current.of.leadership();
        Throwable failure = null;
        try (Admission admission = leadership.admitWork()) {
            current.closeAdmission = admission::close;
            AdmittedWork work = AdmittedWork.of(admission);
            if (work != null) {
                work.markContinuous();
                work.setInLongUnit(current.units::isInLongTransaction);
                current.owner = work.owner();
            }
            if (admission.fencingToken() == current.of.token() && begin(current)) {
                LOGGER.info("Leader task {} starts with fencing token {}", id, admission.fencingToken());
                try (Admission.Scope _ = admission.bind()) {
                    current.units.attach();
                    current.of.method().proceed();
                }
            }
        } catch (Throwable thrown) {
            failure = thrown;
        }
        // Some log appenders fail on an interrupted thread.
        current.units.detach();
        boolean _ = current.call.end();
        var _ = Thread.interrupted();
        boolean refused = !current.begun.isDone() && (failure == null || failure instanceof NotLeaderException);
        // After a pause, the method can notice the loss of the lease before the node reports it.
        finish(current, failure, !refused && leadership.admitsWork());
    }

    private synchronized boolean begin(Attempt current) {
        return !current.stopped && current.begun.complete(null);
    }

    private synchronized void finish(Attempt ended, @Nullable Throwable failure, boolean leads) {
        attempt = null;
        stuck = false;
        late = false;
        if (ended.stopped) {
            startWork();
        } else if (leads) {
            restartLater(failure);
        } else {
            timer.accept(LAPSE_DELAY, this::startWork);
        }
        if (ended.begun.isDone() && (ended.stopped || !leads)) {
            LOGGER.info(
                    "Leader task {} has stopped{}",
                    id,
                    failure == null || failure instanceof InterruptedException
                            ? ""
                            : " with " + Escapes.printable(failure.toString()));
        }

        ended.begun.complete(null);
        ended.endedOrStuck.complete(null);
    }

    private void restartLater(@Nullable Throwable failure) {
        long millis = RestartDelays.OF_TASKS.after(++failures).toMillis();
        totalFailures++;
        backingOff = true;
        unlessFailedAgain(RestartDelays.STABLE.plusMillis(millis), this::forgetFailures);
        unlessFailedAgain(Duration.ofMillis(millis), () -> {
            backingOff = false;
            startWork();
        });
        if (failure == null) {
            lastFailure = "it returned";
            LOGGER.warn(
                    "Leader task {} returned while this node leads; restarting it in {} ms. Make it loop until it is"
                            + " interrupted, or use @LeaderOnly with @Scheduled for periodic work",
                    id,
                    millis);
        } else {
            // Without the message, which can contain the application's data.
            lastFailure = "it threw "
                    + NestedExceptionUtils.getMostSpecificCause(failure)
                            .getClass()
                            .getName();
            LOGGER.error("Leader task {} failed; restarting it in {} ms", id, millis, failure);
        }
    }

    private void unlessFailedAgain(Duration delay, Runnable action) {
        long seen = totalFailures;
        timer.accept(delay, () -> {
            synchronized (this) {
                if (totalFailures == seen) {
                    action.run();
                }
            }
        });
    }

    private void watch(Attempt stopped, Duration delay) {
        timer.accept(delay, () -> {
            if (stopped.call.waitsForShutdown()) {
                // The task exits the application in response to its interrupt, so the handover must not wait for it.
                stopped.closeAdmission.run();
                stopped.endedOrStuck.complete(null);
            } else {
                check(stopped, stopped.of.leadership().isDraining());
            }
        });
    }

    private synchronized void check(Attempt stopped, boolean awaited) {
        if (!stopped.equals(attempt)) {
            return;
        }
        watch(stopped, StoppableCall.TICK);
        boolean cutShort = stopped.units.tick(awaited ? stopped.owner.handoverTimeout() : Duration.ZERO);
        if (awaited) {
            if (cutShort) {
                LOGGER.warn(
                        "A handover interrupts leader task {} within a unit of work, which the successor may repeat. Give the wait for"
                                + " new work a timeout, or raise omnipaxos.handover.drain-timeout",
                        id);
            } else if (name.isEmpty() && !stopped.units.wasInterrupted() && ++stopped.unitTicks == SLOW_UNIT_TICKS) {
                LOGGER.warn(
                        "A unit of work of leader task {} has delayed a handover for five seconds, and no other work of the cluster's"
                                + " leader starts meanwhile. Give the task its own leadership with @WhileLeader(name = ...), and give its"
                                + " @LeaderOnly methods the same name. If the unit waits for new work, give that wait a timeout",
                        id);
            }
            return;
        }
        stopped.call.stop(() -> false, () -> reportStuck(stopped));
        late = stopped.lateTicks >= StoppableCall.TICKS_PER_SECOND;
        // A catch block or a library may have swallowed the interrupt.
        if (stopped.lateTicks++ % StoppableCall.TICKS_PER_SECOND == 0 && stuck) {
            stopped.call.interrupt();
        }
    }

    private void reportStuck(Attempt stopped) {
        stuck = true;
        stopped.endedOrStuck.complete(null);
        LOGGER.error("Leader task {} {}", id, TaskStatus.STUCK, new ThreadStack(stopped.thread));
    }

    String name() {
        return name;
    }

    /** Returns whether the task is stuck, or may soon be reported as such. Does not take the monitor. */
    boolean isLate() {
        return late;
    }

    /** Completes once the last start or stop has taken effect, or the task is reported as stuck. */
    public synchronized CompletableFuture<Void> settled() {
        Attempt current = attempt;
        if (current == null || current.thread.equals(Thread.currentThread()) || current.endedOrStuck.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        return current.stopped ? current.endedOrStuck.thenCompose(ended -> settled()) : current.begun.copy();
    }

    public synchronized TaskStatus status() {
        Attempt called = attempt != null && attempt.begun.isDone() ? attempt : null;
        State state;
        if (called == null) {
            state = isActive() && backingOff ? State.RESTARTING : State.STANDBY;
        } else {
            state = called.stopped ? State.STOPPING : State.RUNNING;
        }
        return new TaskStatus(
                id,
                name,
                state,
                called == null ? null : called.of.token(),
                stuck,
                failures,
                totalFailures,
                failures == 0 ? null : lastFailure);
    }
}
