package io.omnipaxos.internal.spring.once;

import io.omnipaxos.internal.support.concurrent.Daemons;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Threads that wait for the cluster, at most one for each name. Stopping interrupts their waits, but no work of the application. */
final class WaitingThreads {

    private final ThreadFactory threads = Daemons.numbered("run-once");
    private final Map<String, Waiter> waiters = new ConcurrentHashMap<>();

    private volatile boolean closed;

    @FunctionalInterface
    interface Task {
        void run(Waiter waiter) throws InterruptedException;
    }

    /** Returns false if a task with this name has not ended. */
    boolean start(String name, Task task) {
        Waiter waiter = new Waiter(name, task);
        if (waiters.putIfAbsent(name, waiter) != null) {
            return false;
        }
        waiter.thread.start();
        if (closed) {
            waiter.stop();
        }
        return true;
    }

    /** Returns the tasks that the calling thread has started, and that have not ended. */
    List<Waiter> ofCurrentThread() {
        return waiters.values().stream()
                .filter(waiter -> waiter.starter.equals(Thread.currentThread()))
                .toList();
    }

    /** Returns the tasks that are running work of the application, other than that of the calling thread. */
    List<Waiter> working() {
        return waiters.values().stream()
                .filter(waiter -> waiter.isWorking() && !waiter.thread.equals(Thread.currentThread()))
                .toList();
    }

    void stopAll() {
        waiters.values().forEach(Waiter::stop);
    }

    void close() {
        closed = true;
        stopAll();
    }

    final class Waiter {

        private final String name;
        private final Thread thread;
        private final Thread starter = Thread.currentThread();

        private volatile boolean succeeded;
        private boolean stopped;
        private boolean working;

        private Waiter(String name, Task task) {
            this.name = name;
            this.thread = threads.newThread(() -> {
                try {
                    task.run(this);
                } catch (InterruptedException stop) {
                    Thread.currentThread().interrupt();
                } finally {
                    waiters.remove(name, this);
                }
            });
        }

        /** Also checks the flag, because a call to the log may have consumed the interrupt. */
        void pause(Duration duration) throws InterruptedException {
            synchronized (this) {
                if (stopped) {
                    throw new InterruptedException();
                }
            }
            Thread.sleep(duration.toMillis());
        }

        /** Returns false if the waiter was stopped. Otherwise it is no longer interrupted. */
        synchronized boolean beginWork() {
            working = !stopped;
            return working;
        }

        private synchronized boolean isWorking() {
            return working;
        }

        String name() {
            return name;
        }

        void succeed() {
            succeeded = true;
        }

        /** Waits for the end of the task, and returns whether it has succeeded. */
        boolean awaitSuccess() throws InterruptedException {
            thread.join();
            return succeeded;
        }

        /** Returns false if the task has not ended by that value of {@link System#nanoTime}. */
        boolean awaitEnd(long deadline) throws InterruptedException {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
            return !thread.isAlive();
        }

        private synchronized void stop() {
            stopped = true;
            if (!working) {
                waiters.remove(name, this);
                thread.interrupt();
            }
        }
    }
}
