package io.omnipaxos.spring.scheduling;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.PassedTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Draws jobs, faults and operations from a seed, runs them in a {@link JobWorld}, and then lets the cluster recover. */
final class RandomJobScenario {

    private static final int STEPS = 16;
    private static final int SHOWN_LINES = 150;

    /** How the nodes of a deployment differ from the usual ones. */
    private enum Change {
        NONE,
        SCHEDULE,
        SWITCHED_OFF,
        LACKING,
        LEADERSHIP
    }

    private final Timeline time;
    private final JobWorld world;
    private final List<JobLedger> jobs = new ArrayList<>();
    private final Set<WorldNode> changed = new HashSet<>();
    private final boolean keyed;

    /** So many keys are due at once that they are claimed ahead of their threads. */
    private final boolean burst;

    /** A successor waits for a silent node for much longer than a failover takes. */
    private final boolean patient;

    /** Nodes return with a run that the record has as interrupted, and an outage follows. */
    private final boolean returning;

    private final boolean asynchronous;
    private final boolean named;
    private final Change change;
    private final Cadence otherCadence;
    private KeyedJobOptions keyedOptions;
    private boolean healed;
    private boolean shortRuns;

    private RandomJobScenario(Timeline time, long seed) {
        this.time = time;
        world = new JobWorld(time);
        keyed = hasKeys(seed);
        burst = seed % 40 == 7;
        patient = seed % 20 == 4;
        returning = seed % 20 == 16;
        asynchronous = seed % 20 == 1;
        named = time.oneIn(3);
        change = keyed || time.oneIn(2) ? Change.NONE : Change.values()[1 + time.random.nextInt(4)];
        otherCadence = cron(4, 6, 20);
        world.latency = !burst && time.oneIn(keyed ? 3 : 6) ? time.oneOf(300, 1200, 2500) : time.oneOf(1, 5, 30);
        world.threads = (int) time.oneOf(1, 1, 2, 4);
        world.wrongClocks = time.oneIn(8);
        world.longLeases = seed % 20 == 14;
    }

    static boolean hasKeys(long seed) {
        return seed % 4 == 3;
    }

    /**
     * Returns the transcript.
     *
     * @throws AssertionError with the end of the transcript
     */
    static List<Timeline.Line> run(long seed) {
        Timeline time = new Timeline(seed);
        Logger logger = (Logger) LoggerFactory.getLogger("io.omnipaxos");
        Level level = logger.getLevel();
        AppenderBase<ILoggingEvent> defects = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getMessage().startsWith("Could not update")) {
                    time.check(
                            false, event.getFormattedMessage(), ThrowableProxyUtil.asString(event.getThrowableProxy()));
                }
            }
        };
        defects.start();
        logger.addAppender(defects);
        logger.setAdditive(false);
        logger.setLevel(Level.ERROR);
        try (time) {
            new RandomJobScenario(time, seed).play();
            return List.copyOf(time.transcript);
        } catch (AssertionError violation) {
            List<String> lines = time.transcript.stream().map(String::valueOf).toList();
            int shown = Long.getLong("seed") == null ? SHOWN_LINES : lines.size();
            throw new AssertionError(
                    "seed " + seed + ": " + violation.getMessage() + "\n" + lines.get(0) + "\n"
                            + String.join("\n", lines.subList(Math.max(1, lines.size() - shown), lines.size())),
                    violation);
        } catch (RuntimeException failure) {
            throw new IllegalStateException("seed " + seed, failure);
        } finally {
            logger.detachAppender(defects);
            logger.setAdditive(true);
            logger.setLevel(level);
        }
    }

    private void play() {
        drawJobs();
        world.faults.holdFor(1000);
        for (int i = time.oneIn(4) ? 2 : 3; i > 0; i--) {
            start(false);
        }
        List<ProgressChecks> checks =
                jobs.stream().map(job -> new ProgressChecks(world, job)).toList();
        repeat(() -> {
            // After an outage, nodes see the former holders until those have expired.
            world.observeHolders();
            world.elect();
            world.observeHolders();
            checks.forEach(ProgressChecks::watch);
            world.nodes.forEach(this::checkSpareThreads);
        });
        time.pass(time.oneOf(3000, 25_000, 70_000));
        // Each scenario has some kinds of faults only, so that the others excuse nothing.
        List<Runnable> steps = new ArrayList<>(List.of(
                this::failOver,
                this::handOver,
                this::restart,
                this::crash,
                this::restartAll,
                this::vacate,
                this::freeze,
                this::cutOff,
                this::outage,
                this::loseWrites,
                this::lag,
                this::occupyThreads,
                this::pause,
                this::request,
                this::rerun,
                this::cancel,
                this::refuseWrites,
                this::handOverSlowly,
                this::pause,
                this::failOver));
        Collections.shuffle(steps, time.random);
        steps.subList((int) time.oneOf(2, 4, 8, 16), steps.size()).clear();
        if (change != Change.NONE) {
            steps.addAll(List.of(this::restart, this::handOver));
        }
        if (world.longLeases) {
            steps.addAll(Collections.nCopies(steps.size() / 2, this::freezeAndThaw));
        }
        if (returning) {
            steps.addAll(Collections.nCopies(steps.size() / 2, this::returnBeforeOutage));
        }
        if (patient) {
            steps.add(this::crashAndCancel);
        }
        if (asynchronous) {
            steps.add(this::queueNextCall);
        }
        if (keyed) {
            if (time.oneIn(2)) {
                steps.addAll(List.of(this::changeKey, this::changeKey));
            }
        } else if (world.wrongClocks && time.oneIn(2)) {
            steps.add(this::jumpClock);
        }
        for (int i = 0; i < STEPS; i++) {
            aim();
            steps.get(time.random.nextInt(steps.size())).run();
            time.pass(time.random.nextLong(time.oneOf(500, 5000, 30_000, 60_000)));
        }
        heal();
    }

    private void checkSpareThreads(WorldNode node) {
        int abandoned = 0;
        int stopped = 0;
        for (JobLedger job : jobs) {
            for (RunChecks.Call call : job.runs.atWork()) {
                if (call.lease.node == node && call.stopped != JobWorld.NEVER) {
                    node.stoppedRunAt = time.now;
                    stopped++;
                    abandoned += call.isAbandoned() ? 1 : 0;
                }
            }
        }
        int spares = node.scheduler.spares;
        time.check(
                spares >= abandoned
                        && (spares <= stopped
                                || node.stoppedRunAt > time.now - 1000
                                || node.frozen.since(time.now - 1000)),
                "wrong spare threads",
                node,
                spares);
    }

    private void repeat(Runnable action) {
        time.after(300, () -> {
            action.run();
            repeat(action);
        });
    }

    /** Half of the steps meet a claim that is on its way, or a run. */
    private void aim() {
        JobLedger job = anyJob();
        Cadence cadence = job.cadences.get(0);
        if (time.oneIn(2) && cadence.kind() != Cadence.Kind.INSTANT) {
            long due = job.record().schedules().stream()
                    .filter(schedule -> cadence.equals(Cadence.of(schedule.key())))
                    .mapToLong(schedule -> cadence.next(schedule.cursor()))
                    .findFirst()
                    .orElse(time.now);
            time.pass(Math.min(30_000, Math.max(0, due - time.now))
                    + time.random.nextLong(time.oneOf(8 + world.latency, 8 + world.latency, 1500)));
        }
    }

    // The jobs

    private void drawJobs() {
        long timeout = patient ? 40_000 : returning ? 0 : time.oneOf(0, 0, 3000, 15_000);
        boolean catchesUp = time.oneIn(3);
        boolean reruns = time.oneIn(3);
        boolean waits = patient || (timeout > 0 && time.oneIn(2));
        long[][] profiles = {
            {0, 20},
            {0, 20, 300},
            {20, 1500, 3000},
            {20, 20, 7000, 14_000},
            {20, 300, 4000, 25_000},
            {20, 45_000, 90_000}
        };
        StringBuilder text = new StringBuilder();
        for (int i = 0, count = keyed ? (burst ? 20 : 3) : (int) time.oneOf(1, 1, 2); i < count; i++) {
            JobLedger job = new JobLedger(world, keyed ? JobWorld.KEYED + "/key" + i : "job" + i);
            long[] durations = returning
                    ? new long[] {20, 90_000, 135_000}
                    : profiles[time.random.nextInt(burst ? 3 : profiles.length)];
            job.durations = () -> healed || shortRuns ? 20 : time.oneOf(durations);
            job.cadences = keyed ? List.of(burst ? cron(30) : keyCadence()) : cadences();
            job.timeout = timeout;
            job.asynchronous = asynchronous;
            job.catchesUp = catchesUp;
            job.reruns = reruns;
            job.waits = waits && (keyed || !job.cadences.get(0).isShort());
            job.initialDelay = keyed ? 0 : time.oneOf(0, 8000);
            job.hangs = time.oneIn(2);
            job.restarts = time.oneIn(2);
            job.lockedElsewhere = !keyed && time.oneIn(8);
            job.overlaps = !keyed && count == 1 && time.oneIn(6);
            job.mayBeLacking = i == 0 && (change == Change.LACKING || change == Change.LEADERSHIP);
            if (job.overlaps) {
                world.threads = 100;
            }
            jobs.add(job);
            text.append(" ")
                    .append(job.cadences)
                    .append(Arrays.toString(durations))
                    .append(job.options(""))
                    .append(job.overlaps ? " overlaps" : "")
                    .append(job.restarts ? " restarts" : "");
        }
        keyedOptions = KeyedJobOptions.defaults()
                .refreshInterval(Duration.ofSeconds(5))
                .concurrency(world.threads);
        if (timeout > 0) {
            keyedOptions = keyedOptions.timeout(Duration.ofMillis(timeout));
        }
        if (catchesUp) {
            keyedOptions = keyedOptions.catchUp();
        }
        if (reruns) {
            keyedOptions = keyedOptions.rerunInterrupted();
        }
        if (waits) {
            keyedOptions = keyedOptions.waitForUnfinished();
        }
        time.note("latency " + world.latency + ", threads " + world.threads + ", wrong clocks " + world.wrongClocks
                + ", named " + named + ", change " + change + ":" + text);
    }

    private List<Cadence> cadences() {
        return switch (time.random.nextInt(change == Change.SWITCHED_OFF ? 4 : 10)) {
            case 0, 1, 2 -> List.of(world.isSlow() ? cron(1, 2, 10) : cron(2, 5, 10, 30));
            case 3 -> List.of(cron(10), cron(15));
            case 4, 5 -> List.of(period(Cadence.Kind.RATE, 10, 17));
            case 6 -> List.of(period(Cadence.Kind.DELAY, 10, 17));
            case 7, 8 -> List.of(period(time.oneIn(2) ? Cadence.Kind.RATE : Cadence.Kind.DELAY, 2, 5));
            default -> List.of(period(time.oneIn(2) ? Cadence.Kind.RATE : Cadence.Kind.DELAY, 11), cron(15));
        };
    }

    private Cadence keyCadence() {
        return switch (time.random.nextInt(6)) {
            case 0, 1 -> cron(2, 5, 10, 30);
            case 2, 3 -> world.isSlow() ? period(Cadence.Kind.RATE, 1, 2) : period(Cadence.Kind.RATE, 2, 7, 17);
            case 4 -> period(Cadence.Kind.DELAY, 2, 7);
            default -> new Cadence(Cadence.Kind.INSTANT, time.now / 1000 * 1000 + 1000 * time.random.nextInt(40) + 777);
        };
    }

    private Cadence cron(long... seconds) {
        return period(Cadence.Kind.CRON, seconds);
    }

    private Cadence period(Cadence.Kind kind, long... seconds) {
        return new Cadence(kind, 1000 * time.oneOf(seconds));
    }

    private void start(boolean differs) {
        WorldNode node = new WorldNode(world);
        time.note("start " + node + (differs ? " with the change" : ""));
        if (world.wrongClocks && !healed) {
            node.clockOffset = time.random.nextLong(4000) - 2000;
        }
        if (keyed) {
            node.declareKeys(
                    keyedOptions,
                    () -> jobs.stream()
                            .map(job -> job.cadences.get(0).key(KeyNames.keyOf(job.name)))
                            .toList());
            return;
        }
        if (differs && changed.add(node)) {
            jobs.get(0).changes.begin();
        }
        for (JobLedger job : jobs) {
            Change own = differs && job == jobs.get(0) ? change : Change.NONE;
            String leadership = named != (own == Change.LEADERSHIP) ? "name" : JobWorld.CLUSTER;
            node.lease(leadership);
            switch (own) {
                case SCHEDULE -> node.declare(job, leadership, List.of(changed(job.cadences.get(0))));
                case SWITCHED_OFF -> node.declare(job, leadership, List.of());
                case LACKING -> {}
                case NONE, LEADERSHIP -> node.declare(job, leadership, job.cadences);
            }
        }
    }

    private Cadence changed(Cadence cadence) {
        return cadence.isCron() ? otherCadence : new Cadence(cadence.kind(), cadence.millis() + 3000);
    }

    private void changeKey() {
        JobLedger job = anyJob();
        job.cadences = List.of(keyCadence());
        job.changes.holdFor(7000);
        fault(7000, "change " + job.name + " to " + job.cadences);
    }

    // Faults

    private void fault(long millis, String what) {
        time.note("FAULT " + what + " for " + millis);
        world.faults.holdFor(millis);
    }

    private JobLedger anyJob() {
        return jobs.get(time.random.nextInt(jobs.size()));
    }

    private WorldNode anyNode() {
        return world.nodes.get(time.random.nextInt(world.nodes.size()));
    }

    /** Usually the leader of a job. */
    private WorldNode victim() {
        String leadership = anyJob().leadership(anyNode());
        WorldLease holder = leadership == null ? null : world.holders.get(leadership);
        return holder == null || holder.node.dead || time.oneIn(4) ? anyNode() : holder.node;
    }

    private void failOver() {
        WorldNode node = victim();
        fault(1000, node + " loses its leases");
        if (!world.outages.isOn()) {
            List.copyOf(world.holders.values()).stream()
                    .filter(lease -> lease.node == node)
                    .forEach(lease -> world.assign(lease.name, null));
        }
    }

    private void vacate() {
        long millis = time.oneOf(4000, 20_000, 50_000, 100_000);
        fault(millis, "no leader");
        world.vacancies.holdFor(millis);
        if (!world.outages.isOn()) {
            List.copyOf(world.holders.keySet()).forEach(name -> world.assign(name, null));
        }
    }

    private void handOver() {
        WorldNode node = victim();
        fault(1000, node + " hands over");
        node.after(0, () -> drain(node, () -> {}));
    }

    private void drain(WorldNode node, Runnable then) {
        CompletableFuture<Void> unused = CompletableFuture.allOf(List.copyOf(node.leases.values()).stream()
                        .map(WorldLease::resign)
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(then);
    }

    private void restart() {
        WorldNode node = victim();
        if (node.leaving) {
            return;
        }
        fault(1000, node + " shuts down");
        node.leaving = true;
        node.after(0, () -> drain(node, () -> node.after(0, () -> replace(node))));
        if (time.oneIn(2)) {
            node.after(1, node::cancelTimers);
        }
    }

    private void crash() {
        replace(victim());
    }

    private void crashAndCancel() {
        crash();
        time.pass(time.oneOf(500, 8000));
        cancel();
    }

    private void restartAll() {
        vacate();
        List.copyOf(world.nodes).forEach(this::replace);
    }

    private void replace(WorldNode node) {
        if (node.dead) {
            return;
        }
        fault(4000, node + " ends");
        node.kill();
        if (changed.remove(node)) {
            time.after(5000, jobs.get(0).changes::end);
        }
        start(change != Change.NONE && !healed && time.oneIn(2));
    }

    private void freeze() {
        freeze(victim(), time.oneOf(1000, 2500, 8000, 45_000));
    }

    private void freeze(WorldNode node, long millis) {
        logFault(millis, "freeze " + node);
        node.freeze(millis);
    }

    /** No other fault begins during the pause, so a leader with a long lease continues after it. */
    private void freezeAndThaw() {
        WorldNode node = victim();
        long millis = time.oneOf(8000, 25_000, 45_000);
        freeze(node, millis);
        time.pass(millis);
    }

    /** The successor's runs are short, so that only the former leader's run holds it back. */
    private void returnBeforeOutage() {
        shortRuns = true;
        cutOff(victim(), 53_000);
        time.pass(65_000);
        outage();
        time.pass(10_000);
        shortRuns = false;
    }

    private void cutOff() {
        cutOff(victim(), time.oneOf(1000, 2500, 8000, 45_000));
    }

    private void cutOff(WorldNode node, long millis) {
        logFault(millis, "cut off " + node);
        node.cutOff(millis);
    }

    private void outage() {
        long millis = time.oneOf(1000, 8000, 45_000);
        logFault(millis, "outage");
        world.outages.holdFor(millis);
        Runnable publish = () ->
                world.nodes.forEach(node -> List.copyOf(node.leases.values()).forEach(WorldLease::publish));
        publish.run();
        time.after(millis, publish);
    }

    private void loseWrites() {
        WorldNode node = victim();
        long millis = time.oneOf(5000, 30_000);
        logFault(millis, "lost and late writes on " + node);
        node.lossy.holdFor(millis);
    }

    private void refuseWrites() {
        WorldNode node = victim();
        long millis = time.oneOf(8000, 45_000);
        logFault(millis, "failing writes on " + node);
        node.refused.holdFor(millis);
    }

    /** The drain and the time without a leader together exceed the grace period. */
    private void handOverSlowly() {
        fault(32_500, "no successor");
        world.vacancies.holdFor(32_500);
        handOver();
    }

    private void lag() {
        WorldNode node = anyNode();
        long millis = time.oneOf(5000, 30_000);
        logFault(millis, "lag on " + node);
        node.lagging.holdFor(millis);
    }

    private void logFault(long millis, String what) {
        fault(millis + 4000 + world.latency, what);
        world.logFaults.holdFor(millis + world.latency);
    }

    private void jumpClock() {
        WorldNode node = victim();
        long millis = time.oneOf(1000, 12_000);
        long jump = time.oneOf(3_600_000, -3_600_000, -20_000);
        fault(millis, "the clock of " + node + " jumps by " + jump);
        jobs.forEach(job -> job.clockJumpedAt = time.now);
        node.clockOffset += jump;
        time.after(millis, () -> node.clockOffset -= jump);
    }

    // The application and its operators

    private void occupyThreads() {
        WorldNode node = victim();
        long millis = time.oneOf(1500, 12_000, 45_000);
        time.note("other tasks on " + node + " for " + millis);
        for (int i = 0; i < Math.min(4, world.threads); i++) {
            node.scheduler.execute(() -> node.scheduler.work(healed ? 1 : millis, new CompletableFuture<>()));
        }
    }

    private void queueNextCall() {
        anyJob().runs.queuesNextCall = true;
    }

    private void operate(String what, BiFunction<ScheduledJobs, JobLedger, CompletableFuture<Void>> operation) {
        JobLedger job = anyJob();
        WorldNode node = victim();
        time.note(what + " " + job.name + " on " + node);
        node.after(0, () -> {
            if (node.jobs.find(job.name).isPresent()) {
                CompletableFuture<Void> unused = operation.apply(node.jobs, job);
            }
        });
    }

    private void pause() {
        operate("pause or resume", (node, job) -> job.record().paused() ? node.resume(job.name) : node.pause(job.name));
    }

    private void request() {
        operate("request", (node, job) -> node.requestRun(job.name));
    }

    private void rerun() {
        operate("rerun", (node, job) -> {
            List<Long> times = Stream.concat(
                            job.record().runs().stream()
                                    .filter(run -> run.outcome().isFailure())
                                    .map(run -> run.claim().scheduledAt()),
                            job.record().passedTimes().stream().map(PassedTimes::last))
                    .toList();
            return times.isEmpty()
                    ? null
                    : node.rerun(job.name, Instant.ofEpochMilli(times.get(time.random.nextInt(times.size()))));
        });
    }

    private void cancel() {
        operate("cancel", (node, job) -> {
            job.lastCancel = time.now;
            return node.cancel(job.name);
        });
    }

    // The end

    private void heal() {
        healed = true;
        time.note("healing");
        jobs.forEach(job -> job.runs.queuesNextCall = false);
        for (int seconds = 0;
                seconds < 200
                        && (world.faults.isOn()
                                || jobs.stream()
                                        .anyMatch(job -> !job.runs.atWork().isEmpty()));
                seconds++) {
            time.pass(1000);
        }
        // A pause may still be on its way.
        time.pass(world.reaction());
        List.copyOf(world.nodes).stream().filter(changed::contains).forEach(this::replace);
        for (JobLedger job : jobs) {
            if (job.record().paused()) {
                CompletableFuture<Void> unused = anyNode().jobs.resume(job.name);
            }
        }
        long since = time.now;
        time.pass(jobs.get(0).hasClockJumped() || world.isSlow() ? 150_000 : 75_000);
        for (JobLedger job : jobs) {
            Cadence cadence = job.cadences.get(0);
            boolean hasRun = cadence.kind() == Cadence.Kind.INSTANT
                    ? job.record().mentions(cadence.millis())
                            || job.claims.stream().anyMatch(claimed -> claimed.claim.scheduledAt() == cadence.millis())
                    : job.runs.calls.stream().anyMatch(call -> call.began > since && call.isScheduled());
            time.check(hasRun, "the job has not recovered", job.name);
            job.checkAccounts();
        }
        world.vacancies.begin();
        world.faults.begin();
        List.copyOf(world.nodes).forEach(node -> drain(node, () -> {}));
        time.pass(JobWorld.DRAIN + 1000);
    }
}
