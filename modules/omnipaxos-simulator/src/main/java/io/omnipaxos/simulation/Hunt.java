package io.omnipaxos.simulation;

import io.omnipaxos.node.ElectionAlgorithm;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs numbered scenarios on several threads, until one breaks something, all were run, or time is up. */
final class Hunt {

    private static final long SECONDS_BETWEEN_REPORTS = 60;

    private final Course course;
    private final AtomicLong next;
    private final long end;
    private final long deadlineNanos;
    private Report total = Report.NONE;
    private volatile @Nullable Violation found;
    private volatile @Nullable Scenario broken;

    /** Where the scenarios come from. Called by all threads of a hunt. */
    interface Course {

        /** The scenarios of consecutive seeds, with this election. */
        static Course of(ElectionAlgorithm election) {
            return seed -> Scenario.random(seed).withElection(election);
        }

        Scenario scenario(long number);
    }

    /**
     * @param course of the scenarios
     * @param from the first number
     * @param count how many at most
     * @param longestNanos after so much time no other run begins
     */
    Hunt(Course course, long from, long count, long longestNanos) {
        this.course = course;
        this.next = new AtomicLong(from);
        this.end = from + count;
        this.deadlineNanos = System.nanoTime() + longestNanos;
    }

    /**
     * Runs them.
     *
     * @param progress is told every minute what was counted so far
     * @return what was counted in all of them
     * @throws Violation for the first scenario found that breaks something; the message names its seed
     */
    Report run(int threads, Consumer<Report> progress) {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            for (int i = 0; i < threads; i++) {
                pool.execute(this::share);
            }
            pool.shutdown();
            while (!pool.awaitTermination(SECONDS_BETWEEN_REPORTS, TimeUnit.SECONDS)) {
                progress.accept(report());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        } finally {
            next.set(end);
        }
        Violation violation = found;
        if (violation != null) {
            throw violation;
        }
        return report();
    }

    /** The scenario that broke something, null if none did. */
    @Nullable
    Scenario broken() {
        return broken;
    }

    private synchronized Report report() {
        return total;
    }

    private synchronized void add(Report report) {
        total = total.plus(report);
    }

    private void share() {
        for (long number = next.getAndIncrement(); number < end; number = next.getAndIncrement()) {
            if (found != null || System.nanoTime() - deadlineNanos > 0) {
                return;
            }
            Scenario scenario = course.scenario(number);
            try {
                add(scenario.run());
            } catch (Violation | RuntimeException thrown) {
                String what = thrown instanceof Violation ? thrown.getMessage() : thrown.toString();
                broken = scenario;
                found = new Violation("seed " + number + ": " + what, thrown);
            }
        }
    }
}
