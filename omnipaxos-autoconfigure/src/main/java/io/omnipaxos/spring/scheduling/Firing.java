package io.omnipaxos.spring.scheduling;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TriggerContext;

/**
 * The task that the application's scheduler gets for one run. Each run has its own, so every call of it belongs to that run,
 * however the scheduler wraps it and on whichever thread. Thread-safe.
 */
final class Firing implements SchedulingAwareRunnable {

    /** For how long a scheduler that has passed the task to other threads can be expected to call it. */
    private static final long LINGER_MILLIS = 500;

    /** The same for the first call, whose thread may be slow to start on a busy machine. Without a call, the time is skipped. */
    private static final long FIRST_CALL_MILLIS = 5000;

    private final JobTask task;
    private final Consumer<Firing> action;
    private final CompletableFuture<@Nullable Run> assignment = new CompletableFuture<>();

    /** The threads that have called it, and whether each ends with the task and its wrappers. */
    private final Map<Thread, Boolean> callers = new HashMap<>();

    private int openCalls;
    private long quietSince = Schedule.NEVER;
    private volatile @Nullable Future<?> future;
    private volatile @Nullable Thread returnedOn;

    /** @param action what each call does */
    Firing(JobTask task, Consumer<Firing> action) {
        this.task = task;
        this.action = action;
    }

    /**
     * Uses a trigger, which the scheduler consults again when the task and all its wrappers have returned.
     *
     * @param onReturn must not block, because the scheduler holds a lock
     */
    void submit(long now, Runnable onReturn) {
        future = task.scheduler().schedule(this, (TriggerContext context) -> {
            if (context.lastCompletion() == null) {
                return Instant.ofEpochMilli(now);
            }
            returnedOn = Thread.currentThread();
            onReturn.run();
            return null;
        });
    }

    @Override
    public void run() {
        boolean endsWithTask = task.threads().endsWithTask();
        synchronized (this) {
            callers.put(Thread.currentThread(), endsWithTask);
            openCalls++;
            quietSince = Schedule.NEVER;
        }
        try {
            action.accept(this);
        } finally {
            synchronized (this) {
                openCalls--;
            }
        }
    }

    /** Returns false if it has stopped waiting for a run. */
    boolean assign(@Nullable Run run) {
        return assignment.complete(run);
    }

    boolean isAssigned() {
        return assignment.isDone();
    }

    /** Returns null if there is nothing to run. All calls get the same result. */
    @Nullable
    Run awaitRun(long nanos) {
        try {
            return assignment.get(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException late) {
            // The claim gets another firing when it is committed.
        }
        assign(null);
        return assignment.join();
    }

    /** Whether a shutdown of the scheduler has removed the task. */
    boolean isCancelled() {
        Future<?> scheduled = future;
        return scheduled != null && scheduled.isCancelled();
    }

    /** Whether the scheduler has yet to start the task, or is still in it or in a wrapper of it. */
    boolean holdsThread() {
        Future<?> scheduled = future;
        boolean returned = returnedOn != null || (scheduled != null && scheduled.isDone());
        synchronized (this) {
            return !returned
                    || openCalls > 0
                    || callers.entrySet().stream()
                            .anyMatch(caller ->
                                    caller.getValue() && caller.getKey().isAlive());
        }
    }

    /** Whether no more calls are expected. That is certain only if all were made on the scheduler's own thread. */
    boolean isOver(long now) {
        if (holdsThread()) {
            return false;
        }
        synchronized (this) {
            quietSince = Math.min(quietSince, now);
            boolean onOwnThread = !callers.isEmpty()
                    && callers.entrySet().stream()
                            .allMatch(caller ->
                                    caller.getValue() || caller.getKey().equals(returnedOn));
            return onOwnThread || now - quietSince >= (callers.isEmpty() ? FIRST_CALL_MILLIS : LINGER_MILLIS);
        }
    }

    /** Selects the scheduler. */
    @Override
    public @Nullable String getQualifier() {
        return task.qualifier();
    }

    /** The name that logs and task decorators show. */
    @Override
    public String toString() {
        return task.runnable().toString();
    }
}
