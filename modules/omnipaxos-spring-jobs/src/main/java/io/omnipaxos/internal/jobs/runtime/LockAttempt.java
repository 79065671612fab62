package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.CronSchedule;
import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.JobInput;
import io.omnipaxos.internal.jobs.engine.JobInput.LockTried.Result;
import io.omnipaxos.internal.jobs.engine.JobInput.Written;
import io.omnipaxos.internal.jobs.engine.RunRef;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Trigger;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * This node's attempt at one time of a job with an {@link ExternalLock}. It needs no leadership, and counts as a run once it has the lock.
 * A scheduler or advice can make several calls for it, for example one for each tenant. Thread-safe.
 */
public final class LockAttempt implements JobWork {

    /** For how long a further call of the scheduler can be expected. */
    static final long LINGER_MILLIS = 500;

    private final Job job;
    private final JobTask task;
    private final long deadline;
    private final boolean expectsSeveralCalls;
    private final RunRef ref;
    private final Run run;

    private final AtomicInteger callsOfScheduler = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicBoolean taken = new AtomicBoolean();
    private final CompletableFuture<Written> answer = new CompletableFuture<>();

    private volatile boolean leftOut;

    /** Whether it is left out although its time may not have run. */
    private volatile boolean staysOpen;

    /**
     * @param deadline by when a late attempt must reach the lock; {@link Schedule#NEVER} for that of a timer
     * @param expectsSeveralCalls whether the timer's previous attempt had several
     */
    LockAttempt(Job job, TimerBinding timer, long time, long deadline, boolean expectsSeveralCalls) {
        this.job = job;
        this.task = timer.task();
        this.deadline = deadline;
        this.expectsSeveralCalls = expectsSeveralCalls;
        this.ref = RunRef.observed(timer.id(), claim(time, job.clock().millis(), 1));
        this.run = new Run(
                new RunIdentity(
                        job.name(), ref.id(), ref.claim(), outcome -> false, false, job::record, job::hasUnfinishedRun),
                this,
                new UnboundAdmission(null),
                job.ticker().environment().thread()::nanos,
                spares -> {},
                changed -> changed());
    }

    private Claim claim(long time, long start, int call) {
        NodeDirectory nodes = job.ticker().environment().directory();
        return new Claim(
                task.spec().schedule().key(),
                Trigger.SCHEDULE,
                time,
                start,
                nodes.self().pid(),
                call,
                nodes.ownName());
    }

    /** Decides once whether the time is tried. Calls no code of the application. */
    LockAttempt begin() {
        Schedule schedule = task.spec().schedule();
        staysOpen = isLeftToOtherNode() || job.read((machine, view) -> machine.isLeftToLeader(view, schedule));
        leftOut = staysOpen || !job.read((machine, view) -> machine.mayTry(view, schedule, time()));
        run.begin();
        return this;
    }

    /** A node on standby still tries the lock while it knows no other holder of the job's name. */
    private boolean isLeftToOtherNode() {
        NodeDirectory nodes = job.ticker().environment().directory();
        return nodes.isOnStandby()
                && job.leadership()
                        .leader()
                        .filter(holder -> holder.pid() != nodes.self().pid())
                        .isPresent();
    }

    /** Calls the method on this thread. A failure reaches the scheduler. */
    void proceed() {
        int number = callsOfScheduler.incrementAndGet();
        try {
            if (!leftOut) {
                run.call();
            }
        } finally {
            if (expectsSeveralCalls) {
                job.ticker().environment().thread().schedule(LINGER_MILLIS, () -> endAfter(number));
            } else {
                endAfter(number);
            }
        }
    }

    private void endAfter(int call) {
        if (callsOfScheduler.get() == call) {
            run.expectNoCalls();
        }
    }

    private void changed() {
        if (run.state().isOver()) {
            job.submit(new JobInput.LockTried(ref.timer(), time(), isLate(), result()));
            // A late attempt is repeated until its time is reported as missed.
            if (taken.get() || (run.failure() != null && !isLate())) {
                job.changed(ref, run);
            }
            answer.complete(Written.UNKNOWN);
        } else if (taken.get()) {
            job.changed(ref, run);
        }
    }

    private Result result() {
        if (!taken.get() && (run.failure() != null || staysOpen)) {
            return Result.UNDECIDED;
        } else if (leftOut) {
            return Result.LEFT_OUT;
        }
        return taken.get() ? Result.RAN : Result.REFUSED;
    }

    long time() {
        return ref.claim().scheduledAt();
    }

    boolean hasSeveralCalls() {
        return calls.get() > 1 || callsOfScheduler.get() > 1;
    }

    void answer(Written start) {
        answer.complete(start);
    }

    // For the advice around the lock

    /** Whether the leader makes it after the timers. */
    public boolean isLate() {
        return deadline != Schedule.NEVER;
    }

    /** Returns whether the call may try the lock. */
    public boolean beforeLock() {
        if (calls.incrementAndGet() == 1 && job.clock().millis() > deadline) {
            staysOpen = true;
            leftOut = true;
        }
        return !leftOut;
    }

    /**
     * Has the run recorded, and returns whether the call may enter the method. A cron time waits briefly for the log, because another node
     * may have run it just now. With several calls, that node may have been refused the lock that this call holds, so none is left out.
     */
    public boolean withLock() {
        if (taken.compareAndSet(false, true)) {
            Schedule schedule = task.spec().schedule();
            boolean asks = schedule instanceof CronSchedule && !expectsSeveralCalls && !hasSeveralCalls();
            job.submit(
                    run,
                    new JobInput.LockTaken(
                            ref, schedule, claim(time(), ref.claim().startedAt(), calls.get()), asks));
            if (asks) {
                job.ticker().patience().awaitWrite(answer);
                leftOut = answer.getNow(Written.UNKNOWN) == Written.REFUSED && !hasSeveralCalls();
            }
        }
        return !leftOut;
    }

    /** Whether this is a cron time of which the job's leader may never learn. */
    public boolean mayStayUnrecorded() {
        return task.spec().schedule() instanceof CronSchedule && answer.getNow(Written.UNKNOWN) != Written.ACCEPTED;
    }

    @Override
    public Method method() {
        return task.work().method();
    }

    @Override
    public boolean isAsynchronous() {
        return task.work().isAsynchronous();
    }

    @Override
    public void call() {
        task.work().call();
    }
}
