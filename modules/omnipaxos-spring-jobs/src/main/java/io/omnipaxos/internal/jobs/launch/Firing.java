package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.runtime.Launcher;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.TriggerContext;

/**
 * The task that the application's scheduler gets for one run. Each run has its own, so every call of it belongs to that run,
 * however the scheduler wraps it and on whichever thread. Thread-safe.
 */
final class Firing implements Launcher.Launch, Runnable {

    /** For how long a scheduler that has passed the task to other threads can be expected to call it. */
    private static final long LINGER_MILLIS = 500;

    /** The same for the first call, whose thread may be slow to start on a busy machine. Without a call, the time is skipped. */
    private static final long FIRST_CALL_MILLIS = 5000;

    private final SchedulerThreads threads;
    private final Runnable action;

    /** The threads that have called it, and whether each ends with the task and its wrappers. */
    private final Map<Thread, Boolean> callers = new HashMap<>();

    private int openCalls;
    private long quietSince = Schedule.NEVER;
    private volatile @Nullable Future<?> future;
    private volatile @Nullable Thread returnedOn;

    /** @param action what each call does */
    Firing(SchedulerThreads threads, Runnable action) {
        this.threads = threads;
        this.action = action;
    }

    /**
     * Uses a trigger, which the scheduler consults again when the task and all its wrappers have returned.
     *
     * @param task calls this
     * @param onReturn must not block, because the scheduler holds a lock
     */
    void submit(TaskScheduler scheduler, Runnable task, Instant now, Runnable onReturn) {
        future = scheduler.schedule(task, (TriggerContext context) -> {
            if (context.lastCompletion() == null) {
                return now;
            }
            returnedOn = Thread.currentThread();
            onReturn.run();
            return null;
        });
    }

    @Override
    public void run() {
        boolean endsWithTask = threads.endsWithTask();
        synchronized (this) {
            callers.put(Thread.currentThread(), endsWithTask);
            openCalls++;
            quietSince = Schedule.NEVER;
        }
        try {
            action.run();
        } finally {
            synchronized (this) {
                openCalls--;
            }
        }
    }

    /** That no more calls come is certain only if all were made on the scheduler's own thread. */
    @Override
    public Launcher.State state(long millis) {
        Future<?> scheduled = future;
        boolean cancelled = scheduled != null && scheduled.isCancelled();
        boolean returned = returnedOn != null || (scheduled != null && scheduled.isDone());
        synchronized (this) {
            if (cancelled && callers.isEmpty()) {
                return Launcher.State.CANCELLED;
            }
            if (!returned
                    || openCalls > 0
                    || callers.entrySet().stream()
                            .anyMatch(caller ->
                                    caller.getValue() && caller.getKey().isAlive())) {
                return Launcher.State.HOLDS_THREAD;
            }
            quietSince = Math.min(quietSince, millis);
            boolean onOwnThread = !callers.isEmpty()
                    && callers.entrySet().stream()
                            .allMatch(caller ->
                                    caller.getValue() || caller.getKey().equals(returnedOn));
            boolean isOver =
                    onOwnThread || millis - quietSince >= (callers.isEmpty() ? FIRST_CALL_MILLIS : LINGER_MILLIS);
            return isOver ? Launcher.State.OVER : Launcher.State.LINGERS;
        }
    }
}
