package io.omnipaxos.spring.scheduling;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.guard.LeaderOnlyCalls;
import io.omnipaxos.spring.scheduling.JobWriter.Result;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One leader-only scheduled method on this node. Spring's timers, the {@link JobTicker} and finished writes all lead to {@link #progress}, which
 * compares the job's record with the clock and takes the next step. Only a scheduler thread runs the method, and only after its
 * claim is committed. Thread-safe; nothing blocks while it holds the lock.
 *
 * <p>Each recorded run is a task of its own on the application's scheduler, so one claim covers whatever the
 * scheduler wraps around it. These classes take part:
 *
 * <ul>
 *   <li>{@link JobAdoption} decides whether this leadership may own the job.
 *   <li>{@link UnfinishedRuns} decides whether it waits for a run of a former leadership.
 *   <li>{@link JobPlanner} decides which time starts next, and which are missed or skipped.
 *   <li>{@link JobTicker}, {@link JobSleep} and {@link PauseDetector} decide when the job takes a step: at a due
 *       time, after a change of its record or leadership, each tick during a run, and otherwise once a minute.
 *   <li>{@link StartQueue}, {@link JobTimer} and {@link Firing} give a run its thread. {@link Run} holds its state.
 *   <li>{@link JobTimeouts} stops and abandons runs, and {@link OverdueRule} reports times that have not run.
 *   <li>{@link KeyGroup} has one job for each key, with the record {@code job/key}. The record {@code job} has the
 *       pause of all keys, and any change of it makes all nodes list them. Only a list younger than half the removal
 *       delay may add a schedule to a record, so no list that predates a removal can create the record again.
 * </ul>
 */
final class Job implements JobTimer.Owner {

    private final JobOptions options;
    private final Leadership leadership;
    private final JobTicker ticker;
    private final Clock clock;
    private final JobEnvironment environment;
    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobJournal journal;
    private final JobRuns runs;
    private final OtherLeaders otherLeaders;
    private final UnfinishedRuns unfinished;
    private final JobPlanner planner;
    private final JobAdoption adoption;
    private final JobTimeouts timeouts;
    private final JobReport report;
    private final JobSleep sleep;
    private final AtomicBoolean tickRequested = new AtomicBoolean();

    private final List<JobTimer> timers = new ArrayList<>();

    /** Cancelled timers whose runs still need to be followed to their end. */
    private final List<JobTimer> retired = new ArrayList<>();

    private boolean awaitsFirstLeader = true;

    Job(
            JobOptions options,
            Leadership leadership,
            LiveTokens liveTokens,
            JobTicker ticker,
            Clock clock,
            JobEnvironment environment) {
        this.ticker = ticker;
        this.options = options;
        this.leadership = leadership;
        this.clock = clock;
        this.environment = environment;
        this.tenure = new JobLeadership(leadership, ticker.pauses(clock));
        this.writer = new JobWriter(options.name(), this, this::written, ticker.pace(), environment);
        this.journal = new JobJournal(options, environment.events(), environment.directory());
        this.runs = new JobRuns(writer, journal, options.rerunInterrupted());
        this.otherLeaders = new OtherLeaders(options, leadership, environment, timers);
        this.unfinished = new UnfinishedRuns(options, leadership, environment, liveTokens, tenure, runs);
        this.planner =
                new JobPlanner(options, environment, tenure, writer, journal, runs, unfinished, otherLeaders, timers);
        this.adoption = new JobAdoption(
                options, environment, liveTokens, tenure, writer, journal, runs, unfinished, planner, timers);
        this.timeouts = new JobTimeouts(options, environment, tenure, runs, unfinished);
        this.report = new JobReport(
                options,
                tenure,
                runs,
                unfinished,
                planner,
                new OverdueRule(options, leadership, environment, tenure, writer, runs));
        this.sleep = new JobSleep(
                leadership, tenure, writer, runs, otherLeaders, planner, timers, environment.gracePeriod());
    }

    String name() {
        return options.name();
    }

    /** Empty for the cluster's leadership. */
    String leadershipName() {
        return options.leadership();
    }

    Leadership leadership() {
        return leadership;
    }

    Clock clock() {
        return clock;
    }

    JobJournal journal() {
        return journal;
    }

    synchronized JobTimer add(JobTask task) {
        JobTimer timer =
                new JobTimer(this, planner.distinct(task), ticker.queue(task, options.scope()), environment.executor());
        timers.add(timer);
        adoption.timersChanged();
        tenure.beginGap();
        ticker.wake(this);
        return timer;
    }

    synchronized void setSwitchedOff(boolean switchedOff) {
        planner.former().setSwitchedOff(switchedOff);
        ticker.wake(this);
    }

    synchronized void onNameNeeded(Runnable request) {
        otherLeaders.onNameNeeded(request);
    }

    /** Takes the next step. Called by the ticker only. */
    synchronized JobSleep.Plan tick() {
        observe();
        JobRecord before = record();
        otherLeaders.observe(before, unfinished.describe(before, tenure.now()) != null, tenure.now());
        report.observe(before, timers, tenure.now());
        progress();
        JobRecord record = record();
        JobSleep.Plan plan = sleep.plan(record, isInTransition(record));
        if (plan.behindSince() == Schedule.NEVER) {
            report.onTime();
        }
        return plan;
    }

    private boolean isInTransition(JobRecord record) {
        return !retired.isEmpty()
                || unfinished.hasSigns()
                || (writes(record)
                        && !(adoption.owns(record)
                                && planner.former().of(record).isEmpty()));
    }

    @Override
    public void tickSoon() {
        if (tickRequested.compareAndSet(false, true)) {
            environment.execute(() -> {
                tickRequested.set(false);
                ticker.step(this);
            });
        }
    }

    synchronized void leaveQueues() {
        timers.forEach(JobTimer::leaveQueue);
    }

    private void observe() {
        if (writer.isFailing()) {
            // A leader that cannot write claims serves the job no better than none.
            tenure.beginGap();
        }
        tenure.observe();
        planner.observePause(record());
        if (awaitsFirstLeader
                && (tenure.isAdmitting() || (leadership.leader().isPresent() && !leadership.isLeader()))) {
            awaitsFirstLeader = false;
        }
    }

    // On the threads of timers and schedulers

    @Override
    @SuppressWarnings("try")
    public void signal(JobTimer timer) {
        try (Admission.Scope independent = WorkContext.empty().bind()) {
            Run run = signalled(timer);
            if (run != null) {
                try {
                    run.call();
                } finally {
                    vacate(timer, run);
                    run.expectNoCalls();
                }
            }
        }
    }

    /** Returns the run of a short period, which Spring's timer starts itself. */
    private synchronized @Nullable Run signalled(JobTimer timer) {
        ticker.wake(this);
        observe();
        if (!tenure.isAdmitting()) {
            // The first run after startup would otherwise be skipped on all nodes.
            if (!awaitsFirstLeader || !timer.owe(tenure.now())) {
                environment.calls().add(LeaderOnlyCalls.Outcome.SKIPPED);
            }
        } else if (!timer.schedule().isRecorded()) {
            Run run = timer.yieldsToFiring(tenure.now()) ? null : unrecordedRun(timer);
            if (run != null) {
                begin(timer, run);
            }
            return run;
        } else if (!timer.isOccupied() || timer.schedule() instanceof PeriodicSchedule) {
            timer.owe(tenure.now());
        }
        progress();
        return null;
    }

    @Override
    @SuppressWarnings("try")
    public void fire(JobTimer timer, Firing firing) {
        try (Admission.Scope independent = WorkContext.empty().bind()) {
            demand(timer, firing);
            Run run = firing.awaitRun(ticker.pace().patienceNanos());
            if (run != null) {
                begin(timer, run);
                timer.queue().call(run);
            }
        }
    }

    private synchronized void demand(JobTimer timer, Firing firing) {
        ticker.wake(this);
        observe();
        timer.demand(firing, tenure.now());
        progress();
        if (!tenure.isAdmitting() || !timers.contains(timer)) {
            timer.nothingClaimed();
        }
    }

    private synchronized void begin(JobTimer timer, Run run) {
        if (run.state() != Run.State.CLAIMED) {
            return;
        }
        observe();
        if (tenure.admits(run.id().token())) {
            timer.begin(run, tenure.gapEnd());
            run.begin(tenure.now());
        } else {
            run.giveBack();
        }
    }

    private synchronized void vacate(JobTimer timer, Run run) {
        timer.vacate(run, clock.millis());
    }

    // On the thread that changes a run

    private synchronized void changed(JobTimer timer, Run run) {
        long token = run.id().token();
        timer.changed(run, clock.millis());
        LeaseState lease = leadership.leaseState(token);
        // An outage is the likely cause of an exception during it, so a job that repeats interrupted runs repeats this
        // one.
        boolean undisturbed =
                lease == LeaseState.HELD || (lease == LeaseState.SUSPENDED && !options.rerunInterrupted());
        runs.changed(run, undisturbed, record().turn().token() > token);
        if (run.state().isOver()) {
            tickSoon();
        } else {
            ticker.wake(this);
        }
    }

    // On the thread that applies the log

    /** Does not take the job's lock. */
    void applied(JobCommand command) {
        RunRecord living = command instanceof JobCommand.Start start ? start.livingRun() : null;
        if (living != null) {
            unfinished.signOfLife(living, clock.millis());
            ticker.wake(this);
        } else if (command instanceof JobCommand.Cancel cancel) {
            unfinished.cancel(cancel.runs());
        }
    }

    // The next step

    /** A refused or failed write is retried with the next tick, and no scheduler thread or handover waits for that. */
    private void written(Result result) {
        if (result == Result.ACCEPTED) {
            tickSoon();
        } else {
            timers.forEach(JobTimer::nothingClaimed);
            runs.releaseUnwritten();
            ticker.wake(this);
        }
    }

    /** The order matters: a cursor moves only without open claims, and before the result that lets a handover continue. */
    private void progress() {
        followRuns();
        timers.forEach(this::startOwedRun);
        if (writer.isBusy() || runs.writeReturn()) {
            return;
        }
        JobRecord record = record();
        // An adoption would report a run as interrupted whose result this node knows.
        if (record.turn().token() != tenure.token() && runs.writeResult()) {
            return;
        }
        boolean writes = writes(record);
        if ((writes && (adoption.adopt(record) || (adoption.owns(record) && planner.adjust(record))))
                || runs.writeResult()) {
            return;
        }
        for (JobTimer timer : timers) {
            JobCommand.Start start = writes && tenure.isAdmitting() && adoption.owns(record) && timeouts.allowsRun()
                    ? planner.nextStart(timer, record)
                    : null;
            if (start == null) {
                timer.nothingDue();
                continue;
            }
            if (!timer.wantsClaim()) {
                timer.enqueue(start.claim().scheduledAt(), tenure.now());
                if (!timer.claimsAhead()) {
                    continue;
                }
            }
            if (claim(timer, start)) {
                return;
            }
        }
    }

    private boolean writes(JobRecord record) {
        return tenure.token() != 0 && environment.hasRecords() && adoption.needsRecord(record);
    }

    private void followRuns() {
        timeouts.check(record());
        unfinished.follow(record());
        List<JobTimer> followed = new ArrayList<>(timers);
        followed.addAll(retired);
        for (JobTimer timer : followed) {
            timer.follow(tenure, run -> begin(timer, run));
        }
        retired.removeIf(timer -> !timer.hasFirings());
        runs.withdrawQueued(tenure);
        // A draining leader still defers the times of beans that the shutdown has cancelled.
        if (!tenure.isDraining() && !writer.isBusy() && timers.stream().anyMatch(JobTimer::isCancelled)) {
            List<JobTimer> cancelled = timers.stream()
                    .filter(timer -> timer.isCancelled() && !timer.hasUnstarted())
                    .toList();
            cancelled.forEach(JobTimer::nothingClaimed);
            cancelled.forEach(JobTimer::leaveQueue);
            timers.removeAll(cancelled);
            retired.addAll(cancelled);
        }
    }

    /** Starts a run without a record that Spring's timer could not start itself. */
    private void startOwedRun(JobTimer timer) {
        long now = tenure.now();
        if (!tenure.isAdmitting()) {
            timer.forgiveUntil(
                    awaitsFirstLeader ? now - environment.gracePeriod().toMillis() - 1 : Schedule.NEVER);
        } else if (planner.isRecorded(timer)) {
            timer.forgiveUntil(Schedule.NEVER);
        } else if (timer.isOwed(now) && (!timer.schedule().isRecorded() || environment.isLevelSettled())) {
            if (timer.hasThread()) {
                Run run = unrecordedRun(timer);
                if (run != null) {
                    timer.claimed(run, now);
                }
            } else if (!allowsUnrecordedRun(record())) {
                timer.forgiveUntil(Schedule.NEVER);
            } else {
                timer.wakeUp(now);
            }
        }
    }

    private @Nullable Run unrecordedRun(JobTimer timer) {
        timer.forgiveUntil(Schedule.NEVER);
        JobRecord record = record();
        // A requested run takes the place of this one; it could otherwise wait forever for an idle moment.
        boolean yields = (record.runRequested() || !record.requestedReruns().isEmpty()) && environment.hasRecords();
        Admission admission = !allowsUnrecordedRun(record) || yields ? null : tenure.admit();
        if (admission == null) {
            return null;
        }
        Claim claim = planner.claim(timer, Trigger.SCHEDULE, timer.schedule().firedAt(tenure.now()), 1);
        timer.ranUnrecorded(claim);
        return newRun(timer, new Turn(tenure.token(), 0), claim, 0, admission);
    }

    private boolean allowsUnrecordedRun(JobRecord record) {
        return !record.paused() && timeouts.allowsRun() && adoption.allowsUnrecordedRun(record);
    }

    private boolean claim(JobTimer timer, JobCommand.Start start) {
        Admission admission = tenure.admit();
        if (admission == null) {
            timer.nothingClaimed();
            return false;
        }
        Turn id = writer.nextTurn(tenure.token());
        Run run = newRun(timer, id, start.claim(), start.from(), admission);
        writer.write(new JobCommand.Start(id, start.claim(), start.from(), start.to()), result -> {
            if (result == Result.ACCEPTED) {
                if (run.state() == Run.State.CLAIMED) {
                    timer.claimed(run, clock.millis());
                }
                return;
            }
            admission.close();
            if (result == Result.UNKNOWN) {
                run.giveBack();
            } else {
                timer.vacate(run, clock.millis());
                runs.refused(run);
            }
        });
        return true;
    }

    private Run newRun(JobTimer timer, Turn id, Claim claim, long previousCursor, Admission admission) {
        RunIdentity identity = new RunIdentity(name(), id, claim, previousCursor, this::record);
        Run run = new Run(identity, timer.task(), admission, changed -> changed(timer, changed));
        runs.add(run);
        timer.occupy(run);
        return run;
    }

    JobRecord record() {
        return options.scope().view(environment.records().record(name()));
    }

    /** Whether all timers are cancelled, and nothing remains to be run or written. */
    synchronized boolean isDrained() {
        return timers.isEmpty() && runs.isSettled() && !writer.isBusy();
    }

    // For operators

    /** The runs on this node that are not over, the oldest first. */
    synchronized List<Run> activeRuns() {
        return runs.active();
    }

    /** See {@link UnfinishedRuns#living}. */
    synchronized List<RunRecord> livingRuns() {
        return unfinished.living(record());
    }

    /** Returns whether this node has a run without a record. */
    synchronized boolean cancelUnrecorded(Instant startedBy) {
        return timeouts.cancelUnrecorded(startedBy);
    }

    /** Whether Spring still has a timer for this job, or has lost it with its scheduler. */
    synchronized boolean isScheduled() {
        return report.isReported() || timers.stream().anyMatch(timer -> !timer.isCancelled());
    }

    synchronized OverdueRule.@Nullable Delay delay() {
        return report.delay(record(), timers, clock.millis());
    }

    JobReport report() {
        return report;
    }

    synchronized JobStatus status() {
        return report.status(record(), timers, clock.millis());
    }
}
