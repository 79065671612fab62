package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.CronSchedule;
import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.Input;
import io.omnipaxos.internal.jobs.engine.Schedule;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** Makes a {@link LockAttempt} of each call by Spring's timer, for a job with an {@link ExternalLock}. Thread-safe. */
final class ObservedTimer {

    private final Job job;
    private final TimerBinding timer;

    private @Nullable LockAttempt latest;

    ObservedTimer(Job job, TimerBinding timer) {
        this.job = job;
        this.timer = timer;
    }

    void fire() {
        long now = job.clock().millis();
        job.ticker().patience().awaitRecords();
        attemptAt(now).proceed();
    }

    /** The calls for one cron time share an attempt. */
    private synchronized LockAttempt attemptAt(long now) {
        CronSchedule cron = timer.task().spec().schedule() instanceof CronSchedule own ? own : null;
        long time = cron == null ? now : timeAt(cron, now);
        if (latest == null || cron == null || latest.time() != time) {
            latest = new LockAttempt(job, timer, time, false, latest != null && latest.hasSeveralCalls())
                    .begin(Schedule.NEVER);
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
                SingletonSupplier.of(() -> new LockAttempt(job, timer, time, true, false).begin(deadline));
        try {
            Launcher.Launch unused =
                    timer.task().launcher().launch(() -> attempt.get().proceed(), () -> {});
        } catch (RejectedExecutionException shutDown) {
            job.submit(new Input.LockTried(timer.id(), time, true, false));
        }
    }
}
