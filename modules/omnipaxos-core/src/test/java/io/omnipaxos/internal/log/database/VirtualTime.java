package io.omnipaxos.internal.log.database;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.node.Host;
import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the threads of many processes on one. A task blocks by running the tasks of all other threads for a while. */
final class VirtualTime {

    private final Queue<Task> tasks = new PriorityQueue<>();
    private long now;
    private long count;

    long now() {
        return now;
    }

    void pass(long nanos) {
        long end = now + nanos;
        while (!tasks.isEmpty() && tasks.element().due <= end) {
            Task task = tasks.remove();
            now = Math.max(now, task.due);
            task.thread.ready.add(task);
            task.thread.drain();
        }
        now = Math.max(now, end);
    }

    void after(long nanos, Runnable action) {
        Future<?> unused = new Computer(1, 0, () -> {}).thread("").schedule(action, nanos, TimeUnit.NANOSECONDS);
    }

    /** The clocks and threads of one process. */
    final class Computer implements Host {

        private final double rate;
        private final long wallOffsetMillis;
        private final Runnable leased;
        private long pausedUntil;
        private boolean dead;

        Computer(double rate, long wallOffsetMillis, Runnable leased) {
            this.rate = rate;
            this.wallOffsetMillis = wallOffsetMillis;
            this.leased = leased;
        }

        void pause(long nanos) {
            pausedUntil = Math.max(pausedUntil, now + nanos);
        }

        void kill() {
            dead = true;
        }

        boolean isDead() {
            return dead;
        }

        @Override
        public long nanos() {
            return (long) (now * rate);
        }

        @Override
        public ClockReading now() {
            return new ClockReading(nanos(), wallOffsetMillis + nanos() / 1_000_000);
        }

        @Override
        public ScheduledExecutorService thread(String name) {
            return new Worker(this);
        }

        @Override
        public ExecutorService threads(String name) {
            return new Worker(this);
        }

        @Override
        public void published(@Nullable Lease lease) {
            if (lease != null) {
                leased.run();
            }
        }
    }

    private final class Task extends CompletableFuture<Void> implements ScheduledFuture<Void> {

        private final Worker thread;
        private final long due;
        private final long number = count++;
        private final Runnable action;
        private boolean cancelled;

        Task(Worker thread, long due, Runnable action) {
            this.thread = thread;
            this.due = due;
            this.action = action;
        }

        @Override
        public boolean cancel(boolean interrupt) {
            cancelled = true;
            return true;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(due - now, TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed delayed) {
            Task other = (Task) delayed;
            return due != other.due ? Long.compare(due, other.due) : Long.compare(number, other.number);
        }
    }

    private final class Worker extends AbstractExecutorService implements ScheduledExecutorService {

        private final Computer computer;
        private final Queue<Task> ready = new ArrayDeque<>();
        private boolean busy;
        private boolean shutdown;

        Worker(Computer computer) {
            this.computer = computer;
        }

        void drain() {
            while (!busy && !computer.dead && !ready.isEmpty()) {
                if (now < computer.pausedUntil) {
                    tasks.add(new Task(this, computer.pausedUntil, () -> {}));
                    return;
                }
                Task task = ready.remove();
                busy = true;
                if (!task.cancelled) {
                    task.action.run();
                }
                busy = false;
            }
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable action, long delay, TimeUnit unit) {
            Task task = new Task(this, now + (long) Math.ceil(unit.toNanos(delay) / computer.rate), action);
            tasks.add(task);
            return task;
        }

        @Override
        public <V> ScheduledFuture<V> schedule(Callable<V> action, long delay, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable action, long first, long delay, TimeUnit unit) {
            return schedule(
                    () -> {
                        if (!shutdown) {
                            action.run();
                            Future<?> unused = scheduleWithFixedDelay(action, delay, delay, unit);
                        }
                    },
                    first,
                    unit);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable action, long first, long period, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void execute(Runnable action) {
            tasks.add(new Task(this, now, action));
        }

        @Override
        public void shutdown() {
            shutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown();
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return shutdown;
        }

        @Override
        public boolean isTerminated() {
            return shutdown;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
