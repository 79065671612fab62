package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The leader tasks of a node, including those of child contexts. Thread-safe. */
public final class LeaderTasks implements ComponentProblem.Source {

    private final Map<String, LeaderTask> tasks = new ConcurrentSkipListMap<>();

    // guarded by this

    private final Set<LeaderTask> released = new HashSet<>();
    private final List<Consumer<LeaderTask>> observers = new ArrayList<>();

    /**
     * Returns the task for a method. A bean that replaces a destroyed one gets the same task, and so never runs next to it.
     *
     * @param id gets a suffix if it is in use
     * @param name empty for the cluster's leadership
     */
    public synchronized LeaderTask declare(String id, String name) {
        for (int number = 1; ; number++) {
            String unique = number == 1 ? id : id + "-" + number;
            LeaderTask existing = tasks.get(unique);
            if (existing == null) {
                LeaderTask task = new LeaderTask(unique, name, LeaderTasks::later);
                tasks.put(unique, task);

                observers.forEach(observer -> observer.accept(task));
                return task;
            }
            if (existing.status().name().equals(name) && released.remove(existing)) {
                return existing;
            }
        }
    }

    private static void later(Duration delay, Runnable action) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(action);
    }

    /** Stops the task of a bean that is being destroyed, and waits until it has ended or is stuck. */
    public void release(LeaderTask task) {
        task.stop();
        task.settled().join();
        synchronized (this) {
            released.add(task);
        }
    }

    /** Calls the observer for each task, including those that are declared later. */
    public synchronized void observe(Consumer<LeaderTask> observer) {
        observers.add(observer);
        tasks.values().forEach(observer);
    }

    public List<LeaderTask> all() {
        return List.copyOf(tasks.values());
    }

    /** Returns the names of the leaderships whose task could not start, because it has not stopped. Does not block. */
    public Set<String> stuckLeaderships() {
        // Idle nodes ask with every tick, so the usual result allocates no set.
        Set<String> names = Set.of();
        for (LeaderTask task : tasks.values()) {
            if (task.isLate()) {
                names = new HashSet<>(names);
                names.add(task.name());
            }
        }
        return names;
    }

    public List<TaskStatus> status() {
        return all().stream().map(LeaderTask::status).toList();
    }

    @Override
    public Stream<ComponentProblem> problems() {
        return status().stream().flatMap(task -> Stream.ofNullable(task.problem()));
    }
}
