package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.spring.scheduling.Run.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;

/**
 * One schedule of a job on this node: its requests for a scheduler thread, and the runs that occupy it. Guarded by the job.
 *
 * <p>Spring's timer only signals that a time has come. Each run then gets a {@link Firing} of its own on the application's
 * scheduler. Periods that are too short for a record have nothing to claim, and run on Spring's timer itself.
 */
final class JobTimer {

    /** A claim that finds no scheduler thread within this time is returned, so that a crash or a handover cannot lose it. */
    private static final long MAX_UNSTARTED_MILLIS = 2000;

    /** What a timer calls. */
    interface Owner {

        /** Spring's timer has fired. */
        void signal(JobTimer timer);

        /** The scheduler has called a firing. */
        void fire(JobTimer timer, Firing firing);

        /** The scheduler has returned from a firing. Must not block. */
        void tickSoon();
    }

    private final Owner owner;
    private final JobTask task;
    private final TaskScheduler timekeeper;
    private final StartQueue queue;
    private final StartQueue.Place place;
    private final long registeredAt;
    private volatile @Nullable Future<?> springTimer;

    /** The firing that has no run yet. */
    private @Nullable Firing waiting;

    private Demand demand = Demand.NONE;
    private final Map<Run, Firing> firings = new LinkedHashMap<>();
    private @Nullable Run unstarted;
    private long unstartedSince;

    private final List<Run> occupants = new ArrayList<>();

    /** Abandoned runs that still hold a scheduler thread. */
    private final List<Run> hung = new ArrayList<>();

    /** Since when a run without a record is due that Spring's timer could not start itself. */
    private long owedSince = Schedule.NEVER;

    private long vacatedAt = Schedule.LONG_AGO;
    private long firingVacatedAt = Schedule.LONG_AGO;
    private @Nullable Claim scheduled;
    private long scheduledUntil = Schedule.LONG_AGO;
    private boolean punctual;
    private long lastUnrecorded = Schedule.LONG_AGO;
    private long lastCatchUp = Schedule.LONG_AGO;

    /** Whether the waiting firing wants a claim. */
    private enum Demand {
        /** It has no thread yet. */
        NONE,
        /** It has no thread yet, but so many runs are due that they are claimed together. */
        AHEAD,
        /** That was tried once. */
        AHEAD_USED,
        /** It was called, or the scheduler has skipped it. */
        NOW
    }

    /** @param executor of the node's jobs, which keeps the time of recorded schedules if it can */
    JobTimer(Owner owner, JobTask task, StartQueue queue, Executor executor) {
        this.queue = queue;
        this.place = queue.newPlace(owner::tickSoon);
        this.owner = owner;
        this.task = task;
        this.registeredAt = task.clock().millis();
        if (task.schedule().isRecorded()
                && !task.threads().runsNothing()
                && executor instanceof ScheduledExecutorService ticker) {
            ConcurrentTaskScheduler own = new ConcurrentTaskScheduler(ticker);
            own.setClock(task.clock());
            this.timekeeper = own;
        } else {
            this.timekeeper = task.scheduler();
        }
    }

    JobTask task() {
        return task;
    }

    Schedule schedule() {
        return task.schedule();
    }

    /** What Spring's own timer runs in place of the task. */
    Runnable trigger() {
        return new Signal();
    }

    /** Where Spring's own timer runs. */
    TaskScheduler timekeeper() {
        return timekeeper;
    }

    void scheduledAs(@Nullable Future<?> future) {
        springTimer = future;
    }

    /** Spring cancels its timer when the bean is destroyed, and when the application cancels the task. */
    boolean isCancelled() {
        Future<?> timer = springTimer;
        return timer != null && timer.isCancelled();
    }

    Declared declare(JobRecord record, Schedule.Situation situation, boolean coldStart) {
        return schedule()
                .declare(
                        record,
                        new Schedule.Origin(registeredAt, lastUnrecorded, coldStart && task.atStartup()),
                        situation);
    }

    /** @param awaitedUntil when a run of a former leadership ended, which counts like one of this timer */
    Schedule.Situation situation(
            JobLeadership leadership, JobRecord record, long gracePeriod, boolean catchUp, long awaitedUntil) {
        long busyUntil = busyUntil(leadership.now());
        boolean awaited = !task.overlaps() && awaitedUntil > busyUntil && awaitedUntil <= leadership.now();
        return new Schedule.Situation(
                leadership.now(),
                leadership.gapEnd(),
                gracePeriod,
                record.paused(),
                leadership.isDraining(),
                isOccupied(),
                awaited ? awaitedUntil : busyUntil,
                awaited || punctual,
                catchUp && lastCatchUp != leadership.gapEnd());
    }

    /** A run that ended in the future did so before the clock was set back. */
    private long busyUntil(long now) {
        if (scheduledUntil == Schedule.NEVER) {
            return now;
        }
        return scheduledUntil > now ? Schedule.LONG_AGO : scheduledUntil;
    }

    /** Whether a run keeps the next one from starting. */
    boolean isOccupied() {
        return !occupants.isEmpty() && !task.overlaps();
    }

    /** Whether a run that Spring's timer has not started itself, or the fixed delay after it, keeps the timer from starting one. */
    boolean yieldsToFiring(long now) {
        return (isOccupied() && occupants.stream().anyMatch(this::hasFiring))
                || (schedule() instanceof PeriodicSchedule periodic
                        && periodic.fixedDelay()
                        && !hasPassed(periodic, firingVacatedAt, now));
    }

    private boolean hasFiring(Run run) {
        return run.isRecorded() || firings.containsKey(run);
    }

    private static boolean hasPassed(PeriodicSchedule periodic, long since, long now) {
        return Duration.ofMillis(Math.abs(now - since)).compareTo(periodic.period()) >= 0;
    }

    // From a due time to a thread with a claim

    /** Asks the scheduler for a thread. */
    void wakeUp(long now) {
        if (waiting == null) {
            Firing firing = new Firing(task, called -> owner.fire(this, called));
            waiting = firing;
            demand = Demand.NONE;
            try {
                firing.submit(now, owner::tickSoon);
            } catch (RuntimeException failure) {
                waiting = null;
                // During a shutdown the time stays unclaimed for the next leader.
                if (!(failure instanceof RejectedExecutionException)) {
                    throw failure;
                }
            }
        }
    }

    /** As {@link #wakeUp}, when it is the turn of a due run. It may then want its claim before it has the thread. */
    void enqueue(long due, long now) {
        if (place.enter(due)) {
            wakeUp(now);
            if (waiting != null && demand == Demand.NONE && unstarted == null && place.takeClaimAhead()) {
                demand = Demand.AHEAD;
            }
        }
    }

    /** Nothing can be claimed, so the schedule keeps its place only for a firing or a claim that is on its way. */
    void nothingDue() {
        nothingClaimed();
        if (waiting == null && !hasClaim()) {
            leaveQueue();
        }
    }

    private boolean hasClaim() {
        for (Run run : occupants) {
            if (run.state() == State.CLAIMED) {
                return true;
            }
        }
        return false;
    }

    void leaveQueue() {
        place.leave();
    }

    StartQueue queue() {
        return queue;
    }

    /** Whether a due run waits behind those that the scheduler has. */
    boolean isQueued() {
        return place.isQueued();
    }

    /** Whether it has a firing or a run that needs to be followed, or owes a run. */
    boolean isActive() {
        return waiting != null
                || place.isSubmitted()
                || !firings.isEmpty()
                || !occupants.isEmpty()
                || !hung.isEmpty()
                || owedSince != Schedule.NEVER;
    }

    /** The firing needs its run now. */
    void demand(Firing firing, long now) {
        if (firing.equals(waiting)) {
            demand = Demand.NOW;
            Run claimed = unstarted;
            if (claimed != null) {
                unstarted = null;
                queue.claimWaited(now - unstartedSince);
                claimed(claimed, now);
            }
        }
    }

    boolean wantsClaim() {
        return hasThread() || claimsAhead();
    }

    boolean claimsAhead() {
        return waiting != null && demand == Demand.AHEAD;
    }

    boolean hasThread() {
        return waiting != null && demand == Demand.NOW && !waiting.isAssigned();
    }

    void claimed(Run run, long now) {
        Firing firing = waiting;
        if (firing != null && demand == Demand.NOW) {
            waiting = null;
            if (firing.assign(run)) {
                firings.put(run, firing);
                return;
            }
        }
        demand = Demand.AHEAD_USED;
        unstarted = run;
        unstartedSince = now;
    }

    void nothingClaimed() {
        if (waiting != null && demand == Demand.NOW) {
            waiting.assign(null);
            waiting = null;
        }
        demand = demand == Demand.AHEAD ? Demand.AHEAD_USED : demand;
    }

    /** Whether a run is claimed and has no thread yet. */
    boolean hasUnstarted() {
        return unstarted != null;
    }

    /** Whether a run ends only when {@link #follow} sees that the scheduler is done with it. */
    boolean hasFirings() {
        return !firings.isEmpty();
    }

    /**
     * Follows what the scheduler does with the firings.
     *
     * @param begin begins a run that the scheduler has skipped, so that it is recorded
     */
    void follow(JobLeadership tenure, Consumer<Run> begin) {
        long now = tenure.now();
        Run overdue = unstarted;
        if (overdue != null
                && (!tenure.isAdmitting() || isCancelled() || Math.abs(now - unstartedSince) >= MAX_UNSTARTED_MILLIS)) {
            queue.claimWaited(now - unstartedSince);
            overdue.giveBack();
        }
        if (waiting != null && (waiting.isAssigned() || waiting.isCancelled())) {
            waiting.assign(null);
            waiting = null;
        } else if (waiting != null && waiting.isOver(now)) {
            demand(waiting, now);
        }
        for (Run run : List.copyOf(firings.keySet())) {
            Firing firing = firings.get(run);
            if (firing != null && firing.isOver(now)) {
                begin.accept(run);
                if (!delaysNext(run)) {
                    vacate(run, now);
                }
                firings.remove(run);
                run.expectNoCalls();
            } else if (firing != null && !firing.holdsThread() && run.state() != State.CLAIMED && !delaysNext(run)) {
                vacate(run, now);
            }
        }
        if (unstarted != null) {
            wakeUp(now);
        }
    }

    /** A fixed delay counts from the completion of a future that the method has returned. With {@code @Async}, runs overlap. */
    private boolean delaysNext(Run run) {
        return schedule() instanceof PeriodicSchedule periodic
                && periodic.fixedDelay()
                && !task.asynchronous()
                && run.isWorking();
    }

    // Runs without a record

    /** Returns false if a run was owed already. */
    boolean owe(long now) {
        boolean isFirst = owedSince == Schedule.NEVER;
        owedSince = now;
        return isFirst;
    }

    /** Forgets a run that was owed at this time or before. */
    void forgiveUntil(long time) {
        owedSince = owedSince <= time ? Schedule.NEVER : owedSince;
    }

    /** Whether a run without a record can start. Spring's timer does not fire while an abandoned run holds it. */
    boolean isOwed(long now) {
        if (isOccupied() || isCancelled()) {
            return false;
        }
        if (!(schedule() instanceof PeriodicSchedule periodic)) {
            return owedSince != Schedule.NEVER;
        }
        boolean timerIsHeld =
                !periodic.isRecorded() && !task.overlaps() && hung.stream().anyMatch(run -> !run.isRecorded());
        if (owedSince == Schedule.NEVER && !timerIsHeld) {
            return false;
        }
        return periodic.fixedDelay()
                ? hasPassed(periodic, vacatedAt, now)
                : !timerIsHeld || hasPassed(periodic, lastUnrecorded, now);
    }

    void ranUnrecorded(Claim claim) {
        lastUnrecorded = Math.max(claim.startedAt(), claim.scheduledAt());
    }

    // The runs that occupy the schedule

    void occupy(Run run) {
        occupants.add(run);
    }

    void begin(Run run, long gapEnd) {
        leaveQueue();
        Claim claim = run.claim();
        if (run.isRecorded() && claim.isScheduled() && !task.overlaps()) {
            scheduled = claim;
            scheduledUntil = Schedule.NEVER;
            punctual = claim.scheduledAt() > gapEnd;
        }
        lastCatchUp = claim.trigger() == Trigger.CATCH_UP ? gapEnd : lastCatchUp;
    }

    /** The scheduler thread is free again, or the run is over. */
    void vacate(Run run, long now) {
        if (occupants.remove(run)) {
            vacatedAt = now;
            firingVacatedAt = hasFiring(run) ? now : firingVacatedAt;
            scheduledUntil = run.claim().equals(scheduled) ? now : scheduledUntil;
        }
    }

    /** Follows a run into its current state. */
    void changed(Run run, long now) {
        State state = run.state();
        if (!state.isOver()) {
            return;
        }
        if (state == State.ABANDONED && occupants.contains(run) && run.holdsSchedulerThread()) {
            hung.add(run);
            task.threads().addSpares(1);
        } else if (!run.holdsSchedulerThread() && hung.remove(run)) {
            task.threads().addSpares(-1);
        }
        vacate(run, now);
        firings.remove(run);
        unstarted = run.equals(unstarted) ? null : unstarted;
        // A time that goes back to the schedule must not count as one that passed during a run.
        if (state == State.RETURNED && scheduledUntil != Schedule.NEVER) {
            scheduledUntil = Schedule.LONG_AGO;
        }
    }

    /** Keeps the qualifier that selects the scheduler, and the name that logs and task decorators show. */
    private final class Signal implements SchedulingAwareRunnable {

        @Override
        public void run() {
            owner.signal(JobTimer.this);
        }

        @Override
        public @Nullable String getQualifier() {
            return task.qualifier();
        }

        @Override
        public String toString() {
            return task.runnable().toString();
        }
    }
}
