package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.directory.NodeDirectory;
import io.omnipaxos.internal.keys.DynamicNames;
import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.internal.names.LeadershipResolver;
import io.omnipaxos.internal.transaction.CurrentTransaction;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.node.ServiceLog;
import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.JobService;
import io.omnipaxos.spring.concurrent.DaemonThreadFactory;
import io.omnipaxos.spring.guard.LeaderOnlyCalls;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;

/** The leader-only scheduled jobs of the cluster: their status, and the operations of the endpoint. Works on any node. Thread-safe. */
public final class ScheduledJobs implements ApplicationEventPublisherAware, AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(ScheduledJobs.class);

    private static final Duration TICK = Duration.ofMillis(100);

    /** For how long the record of a job that no leader declares is kept. */
    private static final Duration RETENTION = Duration.ofDays(30);

    private static final int TICKS_PER_CLEANUP = 600;

    private final JobEnvironment environment;
    private final LeadershipResolver leaderships;
    private final @Nullable ScheduledThreadPoolExecutor ticker;
    private final SortedMap<String, Job> jobs = new ConcurrentSkipListMap<>();
    private final List<Consumer<String>> listeners = new ArrayList<>();
    private final JobTicker jobTicker;
    private final KeyedJobRegistry keyed;
    private final Set<String> requestedInTransaction = ConcurrentHashMap.newKeySet();
    private volatile Clock clock = Clock.systemUTC();
    private volatile @Nullable JobEventPublisher publisher;
    private long ticks;

    /** The job events that the meters count, each on the node where it occurs. */
    public enum Event {
        SUCCEEDED,
        FAILED,
        INTERRUPTED,
        MISSED,
        SKIPPED,
        TIMED_OUT,
        CANCELLED
    }

    /** Starts no thread until the first job is scheduled. */
    public ScheduledJobs(
            ServiceLog log,
            JobService records,
            Leadership leadership,
            Leaderships leaderships,
            LeaderOnlyCalls calls,
            Duration gracePeriod) {
        this(log, records, leadership, leaderships, calls, gracePeriod, NodeDirectory.NONE);
    }

    /** Not API. */
    public ScheduledJobs(
            ServiceLog log,
            JobService records,
            Leadership leadership,
            Leaderships leaderships,
            LeaderOnlyCalls calls,
            Duration gracePeriod,
            NodeDirectory directory) {
        this(log, records, leadership, leaderships, calls, gracePeriod, directory, pid -> false);
    }

    /** For the auto-configuration, which supplies the names of the nodes, and which of them respond. Not API. */
    public ScheduledJobs(
            ServiceLog log,
            JobService records,
            Leadership leadership,
            Leaderships leaderships,
            LeaderOnlyCalls calls,
            Duration gracePeriod,
            NodeDirectory directory,
            LongPredicate inContact) {
        this.ticker = new ScheduledThreadPoolExecutor(1, new DaemonThreadFactory("jobs"));
        ticker.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.environment = new JobEnvironment(
                log, records, calls, ticker, new CompletableFuture<>(), TICK, gracePeriod, directory, inContact);
        this.jobTicker = new JobTicker(environment, () -> leaderships);
        this.keyed = new KeyedJobRegistry(environment);
        this.leaderships = new LeadershipResolver(() -> leadership, () -> leaderships);
    }

    /** For tests, which call {@link #tick} themselves. */
    ScheduledJobs(JobEnvironment environment, Leadership leadership, Leaderships leaderships) {
        this.ticker = null;
        this.environment = environment;
        this.jobTicker = new JobTicker(environment, () -> leaderships);
        this.keyed = new KeyedJobRegistry(environment);
        this.leaderships = new LeadershipResolver(() -> leadership, () -> leaderships);
    }

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher applicationEventPublisher) {
        JobEventPublisher created = new JobEventPublisher(applicationEventPublisher);
        publisher = created;
        events().sendTo(created::publish);
    }

    /** The jobs that this node declares and those that have a record, by name. A keyed job is one entry for all its keys. */
    public List<JobStatus> all() {
        Set<String> names = new TreeSet<>(jobs.keySet());
        names.addAll(keyed.names());
        environment.records().records().keySet().stream()
                .filter(name -> !keyed.isKey(name))
                .forEach(names::add);
        return names.stream().map(this::find).flatMap(Optional::stream).toList();
    }

    /** The job of this name, or the key with the name {@code job/key}, as far as this node has applied the log. */
    public Optional<JobStatus> find(String name) {
        Job job = jobs.get(name);
        if (job != null && job.isScheduled()) {
            return Optional.of(job.status());
        }
        String key = KeyNames.keyOf(name);
        Optional<KeyReport> report = keyedJob(KeyNames.jobOf(name));
        if (report.isPresent()) {
            return key == null
                    ? Optional.of(report.get().sum().status())
                    : report.get().find(key);
        }
        JobRecord record = environment.records().record(name);
        return record.isEmpty()
                ? Optional.empty()
                : Optional.of(JobStatus.of(
                        name, null, List.of(), false, record, record.runs(), Schedule.NEVER, clock.millis()));
    }

    /** The keys of a keyed job that this node lists or that have a record, sorted. Empty for any other name. */
    public List<String> keys(String job) {
        return keyedJob(job).map(KeyReport::keys).orElse(List.of());
    }

    /** Counts the keys of a keyed job. With many keys, the result can be a second old. Empty for any other name. */
    public Optional<KeySummary> keySummary(String job) {
        return keyedJob(job).map(report -> report.sum().summary());
    }

    private Optional<KeyReport> keyedJob(String name) {
        return jobs.containsKey(name) ? Optional.empty() : keyed.report(name, clock);
    }

    /** The replicated record of a job, which also has its missed and skipped times; {@link JobRecord#EMPTY} if it has none. */
    public JobRecord record(String name) {
        return environment.records().record(name);
    }

    /**
     * Asks the job's leader for one run, which starts once the job is idle, even if it is paused. Requests that arrive before it
     * starts are merged. The request is not part of the caller's transaction. A keyed job as a whole lists its keys instead.
     *
     * <p>The run's scheduled time is the time of its start, or a few milliseconds later if another run could have that
     * time.
     *
     * @return completes when the request is committed; fails with {@link IllegalArgumentException} for an unknown job,
     *     {@link IllegalStateException} below feature level 2, or {@link io.omnipaxos.node.AppendException}
     */
    public CompletableFuture<Void> requestRun(String name) {
        CurrentTransaction.beforeCommit(() -> warnOfRequestInTransaction(name));
        return operate(
                name,
                new JobCommand.RequestRun(clock.millis()),
                keyedJob(name).isPresent() ? "asked to list its keys" : "asked to run");
    }

    private void warnOfRequestInTransaction(String name) {
        if (find(name).isPresent() && requestedInTransaction.add(KeyNames.jobOf(name))) {
            LOGGER.warn(
                    "A run of the job {} was requested inside a transaction, so it can start before the commit and miss the changes."
                            + " Request it after the commit, for example in a @TransactionalEventListener",
                    KeyText.printable(name));
        }
    }

    /**
     * Stops scheduled runs in the whole cluster until {@link #resume}, also across restarts. A current run continues.
     *
     * @return as {@link #requestRun}
     */
    public CompletableFuture<Void> pause(String name) {
        return operate(name, new JobCommand.Pause(true, clock.millis()), "paused");
    }

    /**
     * Ends a pause. Cron times that passed during it are not run.
     *
     * @return as {@link #requestRun}
     */
    public CompletableFuture<Void> resume(String name) {
        return operate(name, new JobCommand.Pause(false, clock.millis()), "resumed");
    }

    /**
     * Asks the job's leader to rerun a scheduled time that failed, timed out, or was cancelled, interrupted, missed or
     * skipped. The run has that {@linkplain ScheduledRun#scheduledTime() scheduled time}, and starts once the job is
     * idle, even if it is paused. Requests for the same time that arrive before it starts are merged.
     *
     * @return completes when the request is committed; fails with {@link IllegalArgumentException} for an unknown job or a time
     *     that is not in its history, {@link IllegalStateException} if a run for the time has succeeded or is in progress, or below
     *     feature level 3, or {@link io.omnipaxos.node.AppendException}
     */
    public CompletableFuture<Void> rerun(String name, Instant scheduledTime) {
        return find(name).isEmpty() ? unknownJob() : new JobInterventions(environment).rerun(name, scheduledTime);
    }

    /**
     * Asks the job's leader to stop the runs that are in progress, as a timeout does. The schedule continues. Also ends a
     * {@linkplain JobWait wait} for the run of a silent node. A run without a record can be
     * cancelled only on its own node.
     *
     * @return completes when the request is committed; fails with {@link IllegalArgumentException} for an unknown job,
     *     {@link IllegalStateException} if no run is in progress or below feature level 3, or
     *     {@link io.omnipaxos.node.AppendException}
     */
    public CompletableFuture<Void> cancel(String name) {
        return cancel(name, Instant.MAX);
    }

    /**
     * Cancels like {@link #cancel(String)}, but spares the runs that started after a time. Pass {@link JobStatus#runningSince()}, so that
     * the next run is not stopped instead of one that has ended meanwhile.
     */
    public CompletableFuture<Void> cancel(String name, Instant startedBy) {
        Job own = own(name);
        return find(name).isEmpty()
                ? unknownJob()
                : new JobInterventions(environment)
                        .cancel(
                                name,
                                startedBy,
                                own == null ? List::of : own::livingRuns,
                                () -> own != null && own.cancelUnrecorded(startedBy));
    }

    private static CompletableFuture<Void> unknownJob() {
        return CompletableFuture.failedFuture(new IllegalArgumentException("There is no job with this name"));
    }

    /** Whether the cluster's feature level supports running, pausing and resuming jobs. */
    public boolean isOperable() {
        return environment.hasRecords();
    }

    private CompletableFuture<Void> operate(String name, JobCommand command, String effect) {
        if (find(name).isEmpty()) {
            return unknownJob();
        }
        if (!isOperable()) {
            return CompletableFuture.failedFuture(new IllegalStateException("Operating jobs requires feature level "
                    + environment.records().featureLevel() + ". Raise the level with the action raise-feature-level"));
        }
        return environment
                .append(name, command)
                .thenRun(() -> LOGGER.info("The job {} was {}", KeyText.printable(name), effect));
    }

    /** Returns how often an event has occurred for a job on this node. */
    public long count(String name, Event event) {
        Job job = own(name);
        return job == null ? keyed.count(name, event) : job.journal().count(event);
    }

    private @Nullable Job own(String name) {
        Job job = jobs.get(name);
        return job == null ? keyed.job(name) : job;
    }

    /** Calls the listener with the name of each job that this node declares, now and later. */
    public synchronized void onDeclared(Consumer<String> listener) {
        listeners.add(listener);
        jobs.keySet().forEach(listener);
        keyed.names().forEach(listener);
    }

    /** A job outlives its bean, so that a replacement of the bean cannot overlook an unfinished run. */
    synchronized JobTimer add(JobOptions options, JobTask task) {
        return declare(options, task.clock()).add(task);
    }

    /** @throws IllegalArgumentException if an annotated job has the name */
    synchronized KeyedJobRunner addKeyed(KeyedDeclaration declaration) {
        if (jobs.containsKey(declaration.name())) {
            throw clash(declaration.name());
        }
        KeyedJobRunner runner = new KeyedJobRunner(
                declaration,
                environment,
                DynamicNames.of(leaderships.named().get()),
                jobTicker,
                (options, leadership) -> create(options, leadership, declaration.clock()));
        beginTicking(declaration.clock());
        keyed.add(runner);
        listeners.forEach(listener -> listener.accept(declaration.name()));
        return runner;
    }

    private static IllegalArgumentException clash(String name) {
        return new IllegalArgumentException("The job name '" + name
                + "' is used by a keyed job and by a scheduled method. Give one of them another name");
    }

    /** States whether a job has a cron expression that is {@code -} on this node. */
    synchronized void setSwitchedOff(JobOptions options, boolean switchedOff, Clock jobClock) {
        if (switchedOff || jobs.containsKey(options.name())) {
            declare(options, jobClock).setSwitchedOff(switchedOff);
        }
    }

    /** Registers what to do if the holder of a job's name leaves the job out. */
    void onNameNeeded(String name, Runnable request) {
        Job job = jobs.get(name);
        if (job != null) {
            job.onNameNeeded(request);
        }
    }

    /** The first annotated job decides which clock applies. */
    private void beginTicking(Clock jobClock) {
        if (jobs.isEmpty()) {
            clock = jobClock;
            if (ticker != null && keyed.names().isEmpty()) {
                Future<?> unused = ticker.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
    }

    private Job declare(JobOptions options, Clock jobClock) {
        if (keyed.names().contains(options.name())) {
            throw clash(options.name());
        }
        beginTicking(jobClock);
        Job job = jobs.get(options.name());
        if (job == null) {
            job = create(options, leaderships.get(options.leadership()), jobClock);
            jobs.put(options.name(), job);
            jobTicker.add(job);
            listeners.forEach(listener -> listener.accept(options.name()));
        }
        return job;
    }

    private Job create(JobOptions options, Leadership leadership, Clock jobClock) {
        return new Job(
                options,
                leadership,
                new LiveTokens(leaderships, environment.records()),
                jobTicker,
                jobClock,
                environment);
    }

    JobEvents events() {
        return environment.events();
    }

    void tick() {
        keyed.tick();
        jobTicker.tick(clock);
        if (++ticks % TICKS_PER_CLEANUP == 0) {
            environment.execute(this::removeExpiredRecords);
        }
    }

    private void removeExpiredRecords() {
        if (!leaderships.cluster().get().isLeader()) {
            return;
        }
        environment.records().records().forEach((name, record) -> {
            if (!jobs.containsKey(name)
                    && clock.millis() - keyed.lastSeen(name, record, clock.millis()) > RETENTION.toMillis()) {
                CompletableFuture<Boolean> unused = environment.append(name, new JobCommand.Remove(record.lastSeen()));
            }
        });
    }

    @Override
    public void close() {
        if (ticker != null) {
            ticker.shutdown();
        }
        JobEventPublisher events = publisher;
        if (events != null) {
            events.close();
        }
    }
}
