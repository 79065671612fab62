package io.omnipaxos.exploration;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs every schedule that continues one of the beginnings with a few disturbances. Schedules with fewer disturbances run first. No
 * state is pruned, and the result does not depend on the number of processors.
 *
 * @param beginnings schedules whose own steps do not count as disturbances
 * @param alphabet the disturbances that are tried at each moment
 * @param windows for each disturbance, the number of ticks after the previous step within which it occurs
 */
record Search(List<Schedule> beginnings, List<Disturbance> alphabet, List<Integer> windows) {

    /** A state that a schedule has reached, so many moments after its last step. Nothing changes the cluster any more. */
    private record Fork(Cluster cluster, Schedule schedule, int moments) {}

    static Search of(Schedule beginning, List<Disturbance> alphabet, Integer... windows) {
        return new Search(List.of(beginning), alphabet, List.of(windows));
    }

    /** @throws Counterexample for the first schedule that fails */
    Coverage run() {
        return run(Cluster::new, Runtime.getRuntime().availableProcessors());
    }

    Coverage run(Function<Setup, Cluster> clusters, int threads) {
        Coverage coverage = new Coverage();
        List<Fork> forks = new ArrayList<>();
        for (Schedule beginning : beginnings) {
            Cluster cluster = clusters.apply(beginning.setup());
            blame(beginning, () -> beginning.playOn(cluster));
            end(StateCopier.copyOf(cluster), beginning, coverage);
            forks.addAll(forksOf(cluster, beginning, windows.get(0), coverage));
        }
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            for (int depth = 1; depth <= windows.size(); depth++) {
                runInParallel(executor, forks, windows.subList(1, depth), coverage);
            }
        } finally {
            executor.shutdownNow();
        }
        return coverage;
    }

    /** Results are taken in the order of their tasks, so the same counterexample is reported every time. */
    private void runInParallel(ExecutorService executor, List<Fork> forks, List<Integer> laterWindows, Coverage total) {
        List<CompletableFuture<Coverage>> tasks = new ArrayList<>();
        for (Fork fork : forks) {
            for (Disturbance first : alphabet) {
                tasks.add(CompletableFuture.supplyAsync(
                        () -> Coverage.of(coverage -> branch(fork, first, laterWindows, coverage)), executor));
            }
        }
        try {
            tasks.forEach(task -> total.add(task.join()));
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof Counterexample found ? found : new AssertionError(failure.getCause());
        }
    }

    private void branch(Fork fork, Disturbance disturbance, List<Integer> laterWindows, Coverage coverage) {
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("An earlier schedule has failed");
        }
        Cluster cluster = StateCopier.copyOf(fork.cluster());
        Schedule schedule = fork.schedule().then(fork.moments(), disturbance);
        if (!blame(schedule, () -> disturbance.applyTo(cluster))) {
            return;
        }
        if (laterWindows.isEmpty()) {
            end(cluster, schedule, coverage);
            return;
        }
        List<Integer> remaining = laterWindows.subList(1, laterWindows.size());
        for (Fork next : forksOf(cluster, schedule, laterWindows.get(0), coverage)) {
            alphabet.forEach(another -> branch(next, another, remaining, coverage));
        }
    }

    /** Runs the cluster through a window, and returns its state at each moment. */
    private static List<Fork> forksOf(Cluster cluster, Schedule schedule, int windowTicks, Coverage coverage) {
        List<Fork> forks = new ArrayList<>();
        long end = cluster.ticks() + windowTicks;
        while (cluster.ticks() < end) {
            forks.add(new Fork(StateCopier.copyOf(cluster), schedule, forks.size()));
            blame(schedule.then(forks.size(), Disturbance.WAIT), cluster::advance);
        }
        coverage.addStates(forks.size());
        return forks;
    }

    private static void end(Cluster cluster, Schedule schedule, Coverage coverage) {
        long before = cluster.moments();
        long waitedTicks = blame(schedule, () -> Liveness.check(cluster, schedule));
        coverage.addStates(cluster.moments() - before);
        coverage.addSchedule(schedule, waitedTicks);
    }

    private static void blame(Schedule schedule, Runnable action) {
        blame(schedule, () -> {
            action.run();
            return true;
        });
    }

    private static <T> T blame(Schedule schedule, Supplier<T> action) {
        try {
            return action.get();
        } catch (RuntimeException failure) {
            throw new Counterexample(schedule, failure);
        }
    }
}
