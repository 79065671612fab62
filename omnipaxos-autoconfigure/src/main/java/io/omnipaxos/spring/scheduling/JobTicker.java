package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.keys.DynamicNames;
import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.time.Clock;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.TaskScheduler;

/**
 * Lets the jobs of a node take their next steps. A job sleeps as {@link JobSleep} decides, or until its record or its leadership
 * changes, so the cost of a tick does not depend on the number of idle jobs. Thread-safe; calls no job while it holds a lock.
 */
final class JobTicker {

    private static final Logger LOGGER = LoggerFactory.getLogger(ScheduledJobs.class);

    /** Up to this many due runs are claimed one by one, each right before it starts. */
    static final int CLAIM_AHEAD_THRESHOLD = 16;

    /** After this many steps, the claims and results of running jobs get the thread. */
    private static final int BATCH = 64;

    private final JobEnvironment environment;
    private final Supplier<Leaderships> names;
    private final AtomicBoolean watchesNames = new AtomicBoolean();
    private final AppendPace pace = new AppendPace();
    private final JobWatch watch = new JobWatch();
    private final Map<String, Job> jobs = new ConcurrentHashMap<>();
    private final Map<Clock, SleepingJobs> sleeping = new ConcurrentHashMap<>();
    private final Map<String, PolledLeadership> leaderships = new ConcurrentHashMap<>();
    private final IdentityHashMap<TaskScheduler, StartQueue> queuesByScheduler = new IdentityHashMap<>();
    private final AtomicBoolean advancing = new AtomicBoolean();
    private volatile List<StartQueue> queues = List.of();

    /** The jobs that take a step with the next tick. Guarded by this. */
    private Set<Job> awake = new LinkedHashSet<>();

    /** The jobs that earlier ticks have yet to step. Used by the ticking thread only. */
    private final Set<Job> backlog = new LinkedHashSet<>();

    private boolean backlogQueued;
    private int featureLevel;

    /** An ordinary leadership is compared once per tick, however many jobs share it. Those of keys announce their changes. */
    private final class PolledLeadership {

        final Leadership leadership;
        final Set<Job> members = ConcurrentHashMap.newKeySet();
        private @Nullable State last;

        private record State(boolean leads, Optional<Leader> leader, long clusterToken) {}

        PolledLeadership(Leadership leadership) {
            this.leadership = leadership;
        }

        void poll() {
            State state = new State(
                    leadership.isLeader(),
                    leadership.leader(),
                    environment.records().leaderToken());
            if (!state.equals(last)) {
                last = state;
                members.forEach(JobTicker.this::wake);
            }
        }
    }

    JobTicker(JobEnvironment environment, Supplier<Leaderships> names) {
        this.names = names;
        this.environment = environment;
        environment.records().addListener(this::wakeJob, this::wakeAll);
        environment.records().addCommandListener((name, command) -> {
            Job job = jobs.get(name);
            if (job != null) {
                job.applied(command);
            }
        });
    }

    void add(Job job) {
        jobs.put(job.name(), job);
        if (!KeyNames.isInternal(job.leadershipName())) {
            leaderships
                    .computeIfAbsent(job.leadershipName(), name -> new PolledLeadership(job.leadership()))
                    .members
                    .add(job);
        } else if (watchesNames.compareAndSet(false, true)) {
            Leaderships.Registration unused = DynamicNames.of(names.get()).watch(this::nameChanged);
        }
        wake(job);
    }

    /** Stops following a job, which must have no unfinished run. */
    void remove(Job job) {
        jobs.remove(job.name(), job);
        leaderships.computeIfPresent(job.leadershipName(), (name, polled) -> {
            polled.members.remove(job);
            return polled.members.isEmpty() ? null : polled;
        });
        job.tickSoon();
    }

    /** Lets a job look at its record, its leadership and the clock with the next tick. Does not block. */
    synchronized void wake(Job job) {
        awake.add(job);
    }

    private void wakeAll() {
        jobs.values().forEach(this::wake);
    }

    private void nameChanged(String name) {
        if (KeyNames.isInternal(name)) {
            wakeJob(KeyNames.recordOf(name));
        }
    }

    private void wakeJob(String name) {
        Job job = jobs.get(name);
        if (job != null) {
            wake(job);
        }
    }

    // What jobs share

    AppendPace pace() {
        return pace;
    }

    PauseDetector pauses(Clock clock) {
        return sleeping(clock).clock();
    }

    private SleepingJobs sleeping(Clock clock) {
        return sleeping.computeIfAbsent(clock, key -> new SleepingJobs(new PauseDetector(key, environment.tick())));
    }

    synchronized StartQueue queue(JobTask task, JobScope scope) {
        StartQueue queue = queuesByScheduler.get(task.threads().scheduler());
        if (queue == null) {
            queue = new StartQueue(task.clock(), scope.maxUnstarted(), this::advanceSoon);
            queuesByScheduler.put(task.threads().scheduler(), queue);
            queues = List.copyOf(queuesByScheduler.values());
        }
        return queue;
    }

    // On the executor of the jobs

    /** Called once per {@link JobEnvironment#tick}. */
    void tick(Clock clock) {
        try {
            sleeping.values().forEach(jobsOfClock -> jobsOfClock.clock().read());
            observeCluster();
            backlog.addAll(takeAwake());
            if (!backlogQueued) {
                stepBacklog();
            }
            sleeping.values().forEach(this::stepDue);
            advance();
            watch.check(clock.millis());
        } catch (Throwable failure) {
            // A periodic task that throws is never run again, not even after an OutOfMemoryError.
            LOGGER.error("Could not update the jobs", failure);
        }
    }

    private void observeCluster() {
        if (environment.hasRecords()) {
            environment.levelSettled().complete(true);
        }
        environment.events().confirm();
        int level = environment.log().featureLevel();
        if (level != featureLevel) {
            featureLevel = level;
            wakeAll();
        }
        leaderships.values().forEach(PolledLeadership::poll);
    }

    private synchronized Set<Job> takeAwake() {
        Set<Job> taken = awake;
        awake = new LinkedHashSet<>();
        return taken;
    }

    private void stepBacklog() {
        backlogQueued = false;
        for (int steps = 0; steps < BATCH && !backlog.isEmpty(); steps++) {
            step(backlog.iterator().next());
        }
        if (!backlog.isEmpty()) {
            backlogQueued = true;
            environment.execute(this::stepBacklog);
        }
    }

    private void stepDue(SleepingJobs jobsOfClock) {
        List<Job> due = jobsOfClock.takeDue(BATCH);
        due.forEach(this::step);
        if (due.size() == BATCH) {
            environment.execute(() -> stepDue(jobsOfClock));
        } else {
            setAlarm(jobsOfClock);
        }
    }

    /** Lets a job take its next step now. */
    void step(Job job) {
        backlog.remove(job);
        SleepingJobs jobsOfClock = sleeping(job.clock());
        synchronized (this) {
            awake.remove(job);
        }
        if (jobs.get(job.name()) != job) {
            jobsOfClock.remove(job);
            job.leaveQueues();
            watch.forget(job);
            return;
        }
        try {
            JobSleep.Plan plan = job.tick();
            watch.follow(job, plan.behindSince());
            if (plan.until() == JobSleep.NONE) {
                wake(job);
            } else {
                jobsOfClock.add(job, plan.until());
                setAlarm(jobsOfClock);
            }
        } catch (Throwable failure) {
            wake(job);
            watch.follow(job, job.clock().millis());
            LOGGER.error("Could not update the job {}", KeyText.printable(job.name()), failure);
        }
    }

    private void setAlarm(SleepingJobs jobsOfClock) {
        long delay = jobsOfClock.setAlarm(2 * environment.tick().toMillis());
        if (delay >= 0) {
            schedule(delay, () -> {
                jobsOfClock.alarmRang();
                stepDue(jobsOfClock);
            });
        }
    }

    private void advanceSoon() {
        if ((isBurst() || queues.stream().anyMatch(StartQueue::canSubmit)) && advancing.compareAndSet(false, true)) {
            schedule(0, this::advance);
        }
    }

    private void advance() {
        advancing.set(false);
        boolean burst = isBurst();
        List<Runnable> wakes = new ArrayList<>();
        queues.forEach(queue -> queue.advance(burst, wakes));
        wakes.forEach(Runnable::run);
    }

    private boolean isBurst() {
        int due = 0;
        for (StartQueue queue : queues) {
            due += queue.size();
        }
        return due > CLAIM_AHEAD_THRESHOLD;
    }

    /** Does something before the next tick would. An executor that keeps no time leaves it to that tick. */
    private void schedule(long delayMillis, Runnable task) {
        if (environment.executor() instanceof ScheduledExecutorService timer) {
            try {
                Future<?> unused = timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closed) {
                // The next leader continues the jobs.
            }
        }
    }
}
