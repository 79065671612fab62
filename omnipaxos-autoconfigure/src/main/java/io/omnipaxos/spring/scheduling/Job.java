package io.omnipaxos.spring.scheduling;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.guard.LeaderOnlyCalls;
import io.omnipaxos.spring.scheduling.JobWriter.Result;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One leader-only scheduled method on this node. Spring's timers, a tick and finished writes all lead to {@link #progress}, which
 * compares the job's record with the clock and takes the next step. Only a scheduler thread runs the method, and only after its
 * claim is committed. Thread-safe; nothing blocks while it holds the lock.
 */
final class Job {

    private final JobOptions options;
    private final Leadership leadership;
    private final Runnable firstLeader;
    private final Clock clock;
    private final JobEnvironment environment;
    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobJournal journal;
    private final JobRuns runs;
    private final JobPlanner planner;
    private final JobAdoption adoption;
    private final JobReport report;
    private final AtomicBoolean awaitingFirstLeader = new AtomicBoolean();

    private final List<JobTimer> timers = new ArrayList<>();

    /** @param firstLeader waits until the leadership has had a holder since this node started, within a limit */
    Job(JobOptions options, Leadership leadership, Runnable firstLeader, Clock clock, JobEnvironment environment) {
        this.firstLeader = firstLeader;
        this.options = options;
        this.leadership = leadership;
        this.clock = clock;
        this.environment = environment;
        this.tenure = new JobLeadership(leadership, environment);
        this.writer = new JobWriter(this, environment);
        this.journal = new JobJournal(options.name(), options.rerunInterrupted(), environment.events());
        this.runs = new JobRuns(writer, journal, options.rerunInterrupted());
        this.planner = new JobPlanner(options, environment, tenure, writer, journal, runs, timers);
        this.adoption = new JobAdoption(options, tenure, writer, journal, planner, timers);
        this.report = new JobReport(options, tenure, runs, planner);
    }

    String name() {
        return options.name();
    }

    JobJournal journal() {
        return journal;
    }

    synchronized JobTimer add(JobTask task) {
        JobTimer timer = new JobTimer(this, task);
        timers.add(timer);
        adoption.timersChanged();
        tenure.beginGap();
        return timer;
    }

    /** Returns whether a due run waits for a scheduler thread, see {@link #claimAhead}. */
    synchronized boolean tick() {
        tenure.observe(clock.millis());
        progress();
        return timers.stream().anyMatch(JobTimer::canClaimAhead);
    }

    /** Claims due runs without waiting for a scheduler thread, so that the log can commit many claims together. */
    synchronized void claimAhead() {
        timers.forEach(JobTimer::claimAhead);
        tick();
    }

    // On scheduler threads

    /** @param bySpring whether Spring's timer has fired, and not a wake-up */
    @SuppressWarnings("try")
    void fire(JobTimer timer, boolean bySpring) {
        try (Admission.Scope independent = WorkContext.empty().bind()) {
            awaitFirstLeader();
            if (timer.schedule().isRecorded() && leadership.isLeader()) {
                environment.awaitFeatureLevel();
            }
            Run run = requestRun(timer, bySpring).join();
            if (run != null && begin(run)) {
                run.execute();
            }
        }
    }

    /** One thread waits at most: on virtual threads a fast schedule would otherwise run all its calls at once. */
    private void awaitFirstLeader() {
        if (awaitingFirstLeader.compareAndSet(false, true)) {
            try {
                firstLeader.run();
            } finally {
                awaitingFirstLeader.set(false);
            }
        }
    }

    private synchronized CompletableFuture<@Nullable Run> requestRun(JobTimer timer, boolean bySpring) {
        tenure.observe(clock.millis());
        if (!bySpring) {
            timer.wokenUp();
        } else if (!tenure.isAdmitting()) {
            environment.calls().add(LeaderOnlyCalls.Outcome.SKIPPED);
        } else if (!planner.isRecorded(timer)) {
            return CompletableFuture.completedFuture(unrecordedRun(timer));
        }
        CompletableFuture<@Nullable Run> claim = timer.awaitClaim();
        progress();
        if (!tenure.isAdmitting() || !timers.contains(timer)) {
            timer.nothingClaimed();
        }
        return claim;
    }

    private @Nullable Run unrecordedRun(JobTimer timer) {
        JobRecord record = record();
        // A requested run takes the place of this one; it could otherwise wait forever for an idle moment.
        boolean yields = record.runRequested() && environment.hasRecords();
        Admission admission = record.paused() || yields || timer.isOccupied() ? null : tenure.admit();
        if (admission == null) {
            return null;
        }
        Claim claim = planner.claim(timer, Trigger.SCHEDULE, timer.schedule().firedAt(tenure.now()), 1);
        timer.ranUnrecorded(claim);
        return runs.add(new Run(this, timer, new Turn(tenure.token(), 0), claim, 0, admission));
    }

    private synchronized boolean begin(Run run) {
        tenure.observe(clock.millis());
        if (tenure.admits(run.id().token())) {
            run.timer().begin(run, tenure.gapEnd());
            return true;
        }
        vacate(run);
        notStarted(run);
        return false;
    }

    synchronized void vacate(Run run) {
        run.timer().vacate(run, clock.millis());
    }

    // On the thread that ends a run

    synchronized void notStarted(Run run) {
        runs.notStarted(run);
        environment.execute(this::tick);
    }

    synchronized void ended(Run run, Duration duration, @Nullable Throwable failure, boolean interrupted) {
        boolean cutShort = interrupted || !leadership.holdsLease(run.id().token());
        Outcome outcome = failure == null ? Outcome.SUCCEEDED : cutShort ? Outcome.INTERRUPTED : Outcome.FAILED;
        runs.ended(
                run,
                outcome,
                duration,
                failure,
                record().turn().token() > run.id().token());
        environment.execute(this::tick);
    }

    // The next step

    /** A refused or failed write is retried with the next tick, and no scheduler thread or handover waits for that. */
    void written(Result result) {
        if (result == Result.ACCEPTED) {
            environment.execute(this::tick);
        } else {
            timers.forEach(JobTimer::nothingClaimed);
            runs.releaseUnwritten();
        }
    }

    /** The order matters: a cursor moves only without open claims, and before the result that lets a handover continue. */
    private void progress() {
        collectUnstarted();
        if (writer.isBusy() || runs.writeReturn()) {
            return;
        }
        JobRecord record = record();
        boolean writes = tenure.token() != 0
                && environment.hasRecords()
                && (!record.isEmpty() || timers.stream().anyMatch(planner::isRecorded));
        if ((writes && (adoption.adopt(record) || planner.adjust(record))) || runs.writeResult()) {
            return;
        }
        for (JobTimer timer : timers) {
            JobCommand.Start start =
                    writes && tenure.isAdmitting() && record.turn().token() == tenure.token()
                            ? planner.nextStart(timer, record)
                            : null;
            if (start == null) {
                timer.nothingClaimed();
            } else if (!timer.wantsClaim()) {
                timer.wakeUp(tenure.now());
            } else if (claim(timer, start)) {
                return;
            }
        }
    }

    private void collectUnstarted() {
        for (JobTimer timer : timers) {
            Run overdue = timer.pollOverdueClaim(tenure);
            if (overdue != null) {
                vacate(overdue);
                runs.notStarted(overdue);
            }
        }
        runs.abandonQueued(tenure);
        // A draining leader still defers the times of beans that the shutdown has cancelled.
        if (!tenure.isDraining() && !writer.isBusy() && timers.stream().anyMatch(JobTimer::isCancelled)) {
            List<JobTimer> cancelled = timers.stream()
                    .filter(timer -> timer.isCancelled() && !timer.hasUnstarted())
                    .toList();
            cancelled.forEach(JobTimer::nothingClaimed);
            timers.removeAll(cancelled);
        }
    }

    private boolean claim(JobTimer timer, JobCommand.Start start) {
        Admission admission = tenure.admit();
        if (admission == null) {
            timer.nothingClaimed();
            return false;
        }
        Turn id = writer.nextTurn(tenure.token());
        Run run = runs.add(new Run(this, timer, id, start.claim(), start.from(), admission));
        writer.write(new JobCommand.Start(id, start.claim(), start.from(), start.to()), result -> {
            if (result == Result.ACCEPTED) {
                timer.claimed(run);
                return;
            }
            vacate(run);
            admission.close();
            if (result == Result.UNKNOWN) {
                runs.notStarted(run);
            } else {
                runs.refused(run);
            }
        });
        return true;
    }

    JobRecord record() {
        return environment.records().record(name());
    }

    // For operators

    /** Whether Spring still has a timer for this job. */
    synchronized boolean isScheduled() {
        return timers.stream().anyMatch(timer -> !timer.isCancelled());
    }

    synchronized JobStatus status() {
        return report.status(record(), timers, clock.millis());
    }
}
