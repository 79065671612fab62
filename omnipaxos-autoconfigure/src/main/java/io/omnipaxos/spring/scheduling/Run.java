package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.fencing.JobRun;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.guard.CallObserver;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a job's method. It ends when the scheduler thread has returned and the guard has seen the method end, which
 * is later for {@code @Async}, a publisher and a coroutine. Thread-safe.
 */
final class Run implements CallObserver, JobRun {

    static final WorkContext.Key<ScheduledRun> CURRENT = new WorkContext.Key<>();

    private final Job job;
    private final JobTimer timer;
    private final Turn id;
    private final Claim claim;
    private final long previousCursor;
    private final Admission admission;

    private volatile long beganNanos;
    private volatile boolean interrupted;
    private int openCalls;
    private boolean entered;
    private boolean refused;
    private boolean returned;
    private boolean ended;
    private boolean abandoned;
    private @Nullable Throwable failure;

    /**
     * @param id its sequence is 0 if the run is not claimed in the log
     * @param admission held until the result is recorded, so that a handover waits for it
     */
    Run(Job job, JobTimer timer, Turn id, Claim claim, long previousCursor, Admission admission) {
        this.job = job;
        this.timer = timer;
        this.id = id;
        this.claim = claim;
        this.previousCursor = previousCursor;
        this.admission = admission;
    }

    JobTimer timer() {
        return timer;
    }

    Turn id() {
        return id;
    }

    Claim claim() {
        return claim;
    }

    long previousCursor() {
        return previousCursor;
    }

    @Override
    public boolean isRecorded() {
        return id.sequence() != 0;
    }

    @Override
    public String jobName() {
        return job.name();
    }

    @Override
    public long scheduledAt() {
        return claim.scheduledAt();
    }

    /** A record without this run proves nothing, because the node may be replaying its log after a restart. */
    @Override
    public boolean isOnRecord(long time) {
        JobRecord record = job.record();
        return record.runs().stream().noneMatch(run -> run.id().equals(id)) || record.mentions(time);
    }

    @Override
    public void cutShort() {
        interrupted = true;
    }

    void closeAdmission() {
        admission.close();
    }

    /** Calls the method on this scheduler thread. What it throws reaches Spring's error handler. */
    @SuppressWarnings("try")
    void execute() {
        beganNanos = System.nanoTime();
        admission.onInterrupt(() -> interrupted = true);
        Throwable thrown = null;
        try (Admission.Scope work = admission.bind();
                Admission.Scope run =
                        CURRENT.bind(new ScheduledRun(job.name(), Instant.ofEpochMilli(claim.scheduledAt())));
                Admission.Scope observer = CallObserver.CURRENT.bind(this)) {
            timer.task().runnable().run();
        } catch (Throwable failed) {
            thrown = failed;
            throw failed;
        } finally {
            job.vacate(this);
            threadReturned(thrown);
            endIfDone();
        }
    }

    private synchronized void threadReturned(@Nullable Throwable thrown) {
        returned = true;
        failure = thrown == null ? failure : thrown;
    }

    /** A new call during the method is one of another bean with the same method name. */
    @Override
    public synchronized boolean observes(Method method, boolean retry) {
        Method own = timer.task().method();
        return (abandoned || (!ended && (retry || openCalls == 0)))
                && method.getName().equals(own.getName())
                && method.getParameterCount() == own.getParameterCount();
    }

    @Override
    public synchronized boolean admit() {
        if (!abandoned) {
            entered = true;
            openCalls++;
        }
        return !abandoned;
    }

    @Override
    public void refused() {
        synchronized (this) {
            refused = true;
        }
        endIfDone();
    }

    @Override
    public void completed(@Nullable Throwable thrown) {
        synchronized (this) {
            openCalls--;
            failure = thrown;
        }
        endIfDone();
    }

    /** Whether the call was submitted to the executor of {@code @Async} and has not begun. It may have been discarded. */
    synchronized boolean isQueued() {
        return timer.task().asynchronous() && returned && !entered && !refused && failure == null && !ended;
    }

    /** Stops waiting for a queued call, which may still begin. */
    synchronized boolean endIfQueued() {
        boolean queued = isQueued();
        ended |= queued;
        return queued;
    }

    /** Keeps a queued call from ever beginning, so that its claim can be returned. */
    synchronized boolean abandonIfQueued() {
        boolean queued = endIfQueued();
        abandoned |= queued;
        return queued;
    }

    private synchronized boolean wasRefused() {
        return refused && !entered;
    }

    private void endIfDone() {
        Throwable thrown;
        synchronized (this) {
            if (ended || !returned || openCalls > 0 || isQueued()) {
                return;
            }
            ended = true;
            // The guard skips a retry by returning normally.
            thrown = failure == null && refused
                    ? new NotLeaderException("a retry was skipped, because the leadership has ended", null)
                    : failure;
        }
        if (wasRefused()) {
            job.notStarted(this);
        } else {
            job.ended(this, Duration.ofNanos(System.nanoTime() - beganNanos), thrown, interrupted);
        }
    }
}
