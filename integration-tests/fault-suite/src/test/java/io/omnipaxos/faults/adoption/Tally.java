package io.omnipaxos.faults.adoption;

import static io.omnipaxos.faults.adoption.LockedJob.DIRECT_CALL;
import static io.omnipaxos.faults.adoption.LockedJob.FIXED_DELAY;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Counts what the rows of one cluster show. Instants are in epoch milliseconds.
 *
 * @param executions in the order in which they began
 */
public record Tally(List<Execution> executions, List<Refusal> refusals, List<Step> steps) {

    /** A lock is taken and released within this span of its run. */
    private static final long LOCKING = 1_000;

    /** The times that a method may lose in all steps together, if it races with another for one lock name. */
    private static final int SHARED_LOCK_ALLOWANCE = 2;

    /** The timers of a fixed delay have random phases, so one run can fall on either side of the end of a step. */
    private static final int PHASE_ALLOWANCE = 1;

    /** The share of the control's fixed-delay runs that is due in all steps together, where phases mostly cancel out. */
    private static final double FIXED_DELAY_SHARE = 0.9;

    private static final List<LockedJob> CRON_JOBS =
            Stream.of(LockedJob.values()).filter(job -> job != FIXED_DELAY).toList();

    /** Describes each way in which this cluster with adoption is worse than the control. */
    public List<String> violations(Tally control) {
        List<String> found = new ArrayList<>();
        CRON_JOBS.forEach(job -> found.addAll(lostTimes(job, control)));
        found.addAll(lostTurns(control));
        found.addAll(lostRuns(control));
        for (LockedJob job : LockedJob.values()) {
            idleReplicas(job).forEach(replica -> found.add(replica + " finishes no adopted run of " + job));
            overlapping(job).forEach(run -> found.add("A run overlaps another: " + run));
            forbiddenRepeats(job).forEach(run -> found.add("A run repeats a time: " + run));
        }
        return found;
    }

    /** Compares the finished cron times step by step, so that a gain in one step does not hide a loss in another. */
    List<String> lostTimes(LockedJob job, Tally control) {
        List<String> found = new ArrayList<>();
        long lost = 0;
        for (Step step : steps) {
            List<Long> times = times(job, step)
                    .filter(time -> finished(job, time) || !isBlocked(job, time, step))
                    .toList();
            List<Long> missing =
                    times.stream().filter(time -> !finished(job, time)).toList();
            long done = times.size() - missing.size();
            long due =
                    times.stream().filter(time -> control.finished(job, time)).count();
            if (done < due) {
                lost += due - done;
                found.add("%s: %s finishes %d times, and %d in the control. It lacks %s"
                        .formatted(step.name(), job, done, due, missing));
            }
        }
        return lost > (job.sharesLock() ? SHARED_LOCK_ALLOWANCE : 0) ? found : List.of();
    }

    /** Returns whether the lock was stranded at a time, or still held by a run that an outage of the database delayed. */
    private boolean isBlocked(LockedJob job, long time, Step step) {
        return refusals(job).anyMatch(refusal -> job.timeAt(refusal.instant()) == time && isStranded(refusal, step))
                || of(job).filter(run -> run.began() < time && time < run.ended() + LOCKING)
                        .anyMatch(run -> steps.stream()
                                .anyMatch(outage -> outage.struck() < run.began() && run.began() < outage.from()));
    }

    /** Returns whether the lock has been taken ever since the fault struck its holder. */
    private boolean isStranded(Refusal refusal, Step step) {
        return step.strandsLocks()
                && step.struck() < refusal.instant()
                && refusal.instant() < step.struck() + LockedJob.LOCK_AT_MOST + LOCKING
                && executions.stream()
                        .filter(run -> run.job().lock.equals(refusal.lock()))
                        .noneMatch(run ->
                                step.struck() + LockedJob.TOLERANCE < run.began() && run.began() < refusal.instant());
    }

    /** Compares the fixed-delay runs of each replica in each step. */
    List<String> lostTurns(Tally control) {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            for (int part = 0; part < step.survivors().size(); part++) {
                String source = step.survivors().get(part);
                long turns = delayedRuns(step, source).count() + lostRaces(step, source);
                long due = control.delayedRuns(
                                step, control.steps.get(i).survivors().get(part))
                        .count();
                if (turns + PHASE_ALLOWANCE < due) {
                    found.add("%s: %s has %d turns of the fixed delay, and %d in the control"
                            .formatted(step.name(), source, turns, due));
                }
            }
        }
        return found;
    }

    /** Compares the finished fixed-delay runs of all steps together. */
    List<String> lostRuns(Tally control) {
        long done = steps.stream().mapToLong(this::finishedRuns).sum();
        long races = steps.stream().mapToLong(this::lostRaces).sum();
        long due = control.steps.stream().mapToLong(control::finishedRuns).sum();
        return done + races < due * FIXED_DELAY_SHARE
                ? List.of("The fixed delay finishes %d runs and loses %d races. The control finishes %d"
                        .formatted(done, races, due))
                : List.of();
    }

    private long lostRaces(Step step) {
        return step.survivors().stream()
                .mapToLong(source -> lostRaces(step, source))
                .sum();
    }

    /** Counts the attempts of the fixed delay that met another replica's run or a stranded lock. */
    private long lostRaces(Step step, String source) {
        return refusals(FIXED_DELAY)
                .filter(refusal -> refusal.source().equals(source) && step.contains(refusal.instant()))
                .filter(refusal -> isStranded(refusal, step)
                        || of(FIXED_DELAY)
                                .anyMatch(run -> !run.source().equals(source)
                                        && run.began() - LOCKING < refusal.instant()
                                        && refusal.instant() < run.ended() + LOCKING))
                .count();
    }

    /** Returns the replicas that never finished an adopted run. Each has a step in which the other cannot run anything. */
    List<String> idleReplicas(LockedJob job) {
        if (job == DIRECT_CALL) {
            return List.of();
        }
        return executions.stream()
                .map(Execution::replica)
                .distinct()
                .filter(replica ->
                        of(job).noneMatch(run -> run.replica().equals(replica) && run.isAdopted() && run.finished()))
                .toList();
    }

    /**
     * Returns the adopted runs that repeat a finished time while the log is available. Only a replica's own timer may
     * repeat the run of an original process, and its time is never a whole period old.
     */
    List<Execution> forbiddenRepeats(LockedJob job) {
        return repeated(job).stream()
                .filter(run -> run.isAdopted() && steps.stream().noneMatch(step -> step.lacksLogAt(run.began())))
                .filter(run -> run.began() - run.time() >= job.period
                        || follows(run, earlier -> earlier.isAdopted() && run.repeats(earlier)))
                .toList();
    }

    private List<Execution> repeated(LockedJob job) {
        return of(job).filter(run -> job != FIXED_DELAY && follows(run, run::repeats))
                .toList();
    }

    /** Returns the executions that began during an earlier one with the same lock name, before that lock expired. */
    List<Execution> overlapping(LockedJob job) {
        return of(job).filter(run -> follows(
                        run,
                        earlier -> earlier.job().lock.equals(job.lock)
                                && run.began()
                                        < Math.min(
                                                earlier.ended(), earlier.began() + LockedJob.LOCK_AT_MOST - LOCKING)))
                .toList();
    }

    private boolean follows(Execution run, Predicate<Execution> condition) {
        return executions.stream().takeWhile(earlier -> earlier != run).anyMatch(condition);
    }

    private static Stream<Long> times(LockedJob job, Step step) {
        return LongStream.iterate(job.timeAfter(step.from()), step::contains, time -> time + job.period)
                .boxed();
    }

    private boolean finished(LockedJob job, long time) {
        return of(job).anyMatch(run -> run.finished() && run.time() == time);
    }

    private long finishedTimes(Step step) {
        return CRON_JOBS.stream().mapToLong(job -> work(job, step)).sum();
    }

    private long finishedRuns(Step step) {
        return step.survivors().stream()
                .flatMap(source -> delayedRuns(step, source))
                .filter(Execution::finished)
                .count();
    }

    private long work(LockedJob job) {
        return steps.stream().mapToLong(step -> work(job, step)).sum();
    }

    private long work(LockedJob job, Step step) {
        return job == FIXED_DELAY
                ? finishedRuns(step)
                : times(job, step).filter(time -> finished(job, time)).count();
    }

    private Stream<Execution> delayedRuns(Step step, String source) {
        return of(FIXED_DELAY).filter(run -> run.source().equals(source) && step.contains(run.began()));
    }

    private long runsOn(String replica, LockedJob job) {
        return of(job).filter(run -> run.replica().equals(replica)).count();
    }

    private Stream<Execution> of(LockedJob job) {
        return executions.stream().filter(run -> run.job() == job);
    }

    private Stream<Refusal> refusals(LockedJob job) {
        return refusals.stream().filter(refusal -> refusal.lock().equals(job.lock));
    }

    /** Returns Markdown tables in which each cell has the figure of the control, and then that of this cluster. */
    public String tables(Tally control) {
        StringBuilder text = new StringBuilder("""
                | job | work done | runs on node 1 | runs on node 2 | repeated | overlapping |
                |---|---|---|---|---|---|
                """);
        for (LockedJob job : LockedJob.values()) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %d / %d | %d / %d | %d / %d | %d / %d | %d / %d |%n",
                    job.label(),
                    control.work(job),
                    work(job),
                    control.runsOn("node1", job),
                    runsOn("node1", job),
                    control.runsOn("node2", job),
                    runsOn("node2", job),
                    control.repeated(job).size(),
                    repeated(job).size(),
                    control.overlapping(job).size(),
                    overlapping(job).size()));
        }
        text.append("\n| step | cron times | fixed-delay runs | lost races |\n|---|---|---|---|\n");
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            Step twin = control.steps.get(i);
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %d / %d | %d / %d | %d / %d |%n",
                    step.name(),
                    control.finishedTimes(twin),
                    finishedTimes(step),
                    control.finishedRuns(twin),
                    finishedRuns(step),
                    control.lostRaces(twin),
                    lostRaces(step)));
        }
        return text.toString();
    }
}
