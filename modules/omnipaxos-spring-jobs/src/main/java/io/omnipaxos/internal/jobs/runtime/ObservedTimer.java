package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.CronSchedule;
import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.JobInput;
import io.omnipaxos.internal.jobs.engine.Schedule;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** Makes a {@link LockAttempt} of each call by Spring's timer, for a job with an {@link ExternalLock}. Thread-safe. */
final class ObservedTimer {

    private final Job job;
    private final TimerBinding timer;

    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable Call> previousCall = new ThreadLocal<>();

    private @Nullable LockAttempt latest;

    private record Call(LockAttempt attempt, long end) {}

    ObservedTimer(Job job, TimerBinding timer) {
        this.job = job;
        this.timer = timer;
    }

    void fire() {
        long now = job.clock().millis();
        job.ticker().patience().awaitRecords();
        CronSchedule cron = timer.task().spec().schedule() instanceof CronSchedule own ? own : null;
        if (cron == null) {
            new LockAttempt(job, timer, now, Schedule.NEVER, false).begin().proceed();
            return;
        }
        long time = timeAt(cron, now);
        Call previous = previousCall.get();
        // Spring fires for no time that has passed during a call, so a scheduler continues with its next tenant.
        boolean continues = previous != null
                && time <= previous.end()
                && Math.abs(now - previous.end()) < LockAttempt.LINGER_MILLIS
                && !job.record().paused();
        LockAttempt attempt = previous != null && continues ? previous.attempt() : attemptFor(time);
        try {
            attempt.proceed();
        } finally {
            previousCall.set(new Call(attempt, job.clock().millis()));
        }
    }

    /** The calls for one cron time share an attempt. */
    private synchronized LockAttempt attemptFor(long time) {
        if (latest == null || latest.time() != time) {
            latest = new LockAttempt(job, timer, time, Schedule.NEVER, latest != null && latest.hasSeveralCalls())
                    .begin();
        }
        return latest;
    }

    /** A timer follows the monotonic clock, so after a long wait it can be seconds ahead of the wall clock. */
    private static long timeAt(CronSchedule cron, long now) {
        long previous = cron.firedAt(now);
        long next = cron.times().after(previous);
        return next - now <= Math.min(Schedule.CLOCK_TOLERANCE, (next - previous) / 100) ? next : previous;
    }

    /** Calls the application's scheduler. */
    void tryLate(long time, long deadline) {
        Supplier<LockAttempt> attempt =
                SingletonSupplier.of(() -> new LockAttempt(job, timer, time, deadline, false).begin());
        try {
            Launcher.Launch _ =
                    timer.task().launcher().launch(() -> attempt.get().proceed(), () -> {});
        } catch (RejectedExecutionException shutDown) {
            job.submit(new JobInput.LockTried(timer.id(), time, true, JobInput.LockTried.Result.UNDECIDED));
        }
    }
}
