package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.simulation.BystanderApplication.Job;
import io.omnipaxos.simulation.BystanderApplication.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Three or five {@linkplain BystanderApplication applications} with the default timings meet one random event after the other.
 *
 * <p><b>A node that is healthy and reaches a quorum loses no lock, name or run because of a fault elsewhere. Without a fault, no work
 * is repeated, and none stands still for longer than a handover.</b> The nodes that an event strikes are exempt until they have
 * recovered. Each further exemption is explained where it is made.
 */
public final class BystanderSimulation implements BystanderApplication.Shared {

    private static final int EVENTS = 4;
    private static final Duration SAMPLE = Duration.ofMillis(10);
    private static final Duration FAILBACK_DELAY = Duration.ofSeconds(3);

    // The figures that the manual promises.
    private static final Duration HANDOVER = Duration.ofMillis(500);
    private static final Duration FAILOVER = Duration.ofMillis(1200);
    private static final Duration FAILOVER_IN_A_LONG_RUN = Duration.ofMillis(4500);
    private static final Duration SURVIVED_PAUSE = Duration.ofSeconds(3);

    /** A failback or a readmission begins within this time of a successful write. */
    private static final Duration AFTER_A_WRITE = Duration.ofMillis(300);

    private enum Event {
        CRASH,
        FREEZE,
        ISOLATION,
        QUORUM_LOSS,
        DISK_STALL,
        FOLLOWERS_DISKS_STALL,
        LOST_DISK,
        SHUTDOWN,
        TRANSFER
    }

    private final SplittableRandom random;
    private final Simulation simulation;
    private final int size;
    private final int longJobs;
    private final long preferred;
    private final Map<Long, BystanderApplication> applications = new TreeMap<>();
    private final List<String> story = new ArrayList<>();

    /** The nodes that the current event has struck. */
    private final Set<Long> victims = new HashSet<>();

    /** The nodes whose disks have stored the restart wait of an extended lease. */
    private final Set<Long> extendedBefore = new HashSet<>();

    /** The processes that expect further pauses, and therefore lead with an extended lease. */
    private final Set<Long> paused = new HashSet<>();

    private final Map<Long, Integer> revocations = new HashMap<>();
    private Duration allowedStandstill = HANDOVER;
    private Duration workedAt = Duration.ZERO;
    private Duration extendedAt = Duration.ofDays(-1);
    private Duration preferredStruckAt = Duration.ZERO;
    private Duration callsMayFailUntil = Duration.ZERO;
    private boolean handoverRequested;
    private long struckLeader;
    private long struckConfiguration;
    private long writes;
    private long finishedRuns;

    BystanderSimulation(long seed) {
        this.random = new SplittableRandom(~seed);
        size = random.nextInt(3) == 0 ? 5 : 3;
        longJobs = List.of(0, 0, 1, 1, 2, 3).get(random.nextInt(6));
        preferred = random.nextInt(size + 1);
        SimulationSettings settings = SimulationSettings.of(seed, size).withDrain(timeouts(20));
        simulation = new Simulation(
                settings,
                settings.election(),
                process -> {
                    paused.remove(process.pid());
                    applications.put(process.pid(), new BystanderApplication(process, this, random.split(), size));
                    return applications.get(process.pid());
                },
                node -> node.toBuilder()
                        .priority(node.pid() == preferred ? 1 : 0)
                        .build());
    }

    /** Runs seeds, fails at the first one with a violation, and returns how many runs have finished. */
    public static long run(long from, long count, int threads) {
        return SessionSimulation.sum(from, count, threads, seed -> new BystanderSimulation(seed).run());
    }

    long run() {
        simulation.nodes().forEach(node -> victims.add(node.pid()));
        allowedStandstill = timeouts(10);
        simulation.startAll().run(timeouts(1));
        recover();
        for (int event = 0; event < EVENTS; event++) {
            pass(timeouts(random.nextDouble(8)));
            await("a leader", () -> leader() != 0);
            if (random.nextBoolean()) {
                // Just before or after the next run of the short job.
                await("a short run", () -> runsOf(leader()).stream().anyMatch(run -> run.job == Job.SHORT));
                pass(timeouts(random.nextDouble(1.7, 2.2)));
                await("a leader", () -> leader() != 0);
            }
            strike(Event.values()[random.nextInt(Event.values().length)]);
            recover();
        }
        await("the vote of every member", simulation::allMembersVote);
        await("the failback", () -> preferred == 0 || leader() == preferred);
        simulation.checkNodes();
        return finishedRuns;
    }

    // Events

    private void strike(Event event) {
        long leader = leader();
        List<Long> followers =
                applications.keySet().stream().filter(pid -> pid != leader).toList();
        List<Long> voters = followers.stream().filter(this::votes).toList();
        long follower = voters.get(random.nextInt(voters.size()));
        struckLeader = leader;
        struckConfiguration = simulation.newestConfiguration();
        long victim = random.nextInt(3) == 0 ? follower : leader;
        Duration length = timeouts(random.nextDouble(0.4, random.nextBoolean() ? 7 : 20));
        story.add(simulation.now().toMillis() + " ms: " + event + " for " + length.toMillis() + " ms, with leader "
                + leader + ", victim " + victim + " and follower " + follower);
        switch (event) {
            case CRASH -> {
                fail(victim, random.nextBoolean() ? ActionKind.CRASH : ActionKind.POWER_CUT);
                pass(length);
            }
            case FREEZE -> {
                // A lease that lapses during a handover does not resume.
                boolean survives = length.compareTo(SURVIVED_PAUSE) <= 0
                        && !applications.get(victim).isDraining();
                runsOf(victim).forEach(run -> run.mustKeepToken = survives && isExtended(run));
                fail(victim, ActionKind.PAUSE);
                pass(length);
                if (length.compareTo(timeouts(0.5)) > 0 && length.compareTo(timeouts(7.2)) < 0) {
                    paused.add(victim);
                }
            }
            case ISOLATION -> {
                fail(victim, ActionKind.ISOLATE);
                pass(length);
            }
            case QUORUM_LOSS -> {
                // Only one follower still reaches a quorum. With three nodes, that needs the leader's isolation.
                allowedStandstill = FAILOVER;
                applications.keySet().stream().filter(pid -> pid != follower).forEach(victims::add);
                victims.forEach(from -> victims.stream()
                        .filter(to -> !to.equals(from))
                        .forEach(to -> perform(ActionKind.CUT, from, to)));
                if (size == 3) {
                    perform(ActionKind.ISOLATE, leader);
                }
                pass(length);
            }
            case DISK_STALL -> stallDisk(victim, length);
            case FOLLOWERS_DISKS_STALL -> stallFollowers(leader, followers);
            case LOST_DISK -> {
                victims.add(follower);
                extendedBefore.remove(follower);
                perform(ActionKind.REPLACE_DISK, follower);
            }
            case SHUTDOWN -> {
                victims.add(victim);
                handoverRequested = true;
                runsOf(victim).forEach(run -> run.mustKeepToken = true);
                perform(ActionKind.SHUT_DOWN, victim);
                await("the end of a shutdown", () -> !simulation.node(victim).isUp());
                pass(length);
            }
            case TRANSFER -> {
                handoverRequested = true;
                perform(ActionKind.TRANSFER, leader, follower);
            }
        }
    }

    private void fail(long victim, ActionKind kind) {
        if (victim == leader()) {
            allowedStandstill = FAILOVER;
        }
        victims.add(victim);
        perform(kind, victim);
    }

    private void stallDisk(long victim, Duration length) {
        victims.add(victim);
        if (victim == leader() && length.compareTo(timeouts(8)) > 0) {
            // The log waits for the leader's disk. That leader begins a handover only now, and calls time out after ten
            // timeouts.
            callsMayFailUntil = simulation.now().plus(length).plus(timeouts(10));
            allowedStandstill = FAILOVER_IN_A_LONG_RUN;
            handoverRequested = true;
        }
        stall(List.of(victim), length);
    }

    /** The stall is too short to end a lease or a call, so nobody is exempt. */
    private void stallFollowers(long leader, List<Long> followers) {
        Duration length = timeouts(random.nextDouble(1, 7));
        if ((longJobs > 0 || paused.contains(leader))
                && followers.stream().filter(extendedBefore::contains).count() < size / 2) {
            // A follower must store the longer restart wait before it grants its first extended lease.
            victims.add(leader);
            allowedStandstill = length.plus(FAILOVER);
        }
        stall(followers, length);
    }

    private void stall(List<Long> pids, Duration length) {
        pids.forEach(pid -> perform(ActionKind.STALL_DISK, pid, length.toMillis()));
        Duration end = simulation.now().plus(length);
        while (simulation.now().compareTo(end) < 0) {
            // The drain of a readmission can begin and end between two samples.
            boolean changing = applications.values().stream().anyMatch(BystanderApplication::isDraining)
                    || (leader() == 0 && !simulation.allMembersVote());
            // A stall that strikes during a change delays it, as it does any handover.
            if (changing
                    && !handoverRequested
                    && simulation.now().compareTo(end.minus(length).plus(AFTER_A_WRITE)) <= 0) {
                allowedStandstill = length.plus(FAILOVER);
                callsMayFailUntil = end.plus(FAILOVER);
            }
            pass(SAMPLE);
        }
    }

    /** The heartbeats of a run that has just begun are still on their way. */
    private boolean isExtended(Run run) {
        return run.job == Job.FENCED && simulation.now().minus(run.began).compareTo(timeouts(0.1)) > 0;
    }

    /** Five nodes meet their next event while a readmission still waits, if that leaves them a quorum. */
    private void recover() {
        simulation.recover();
        pass(timeouts(3));
        await(
                "the recovery",
                () -> leader() != 0
                        && (simulation.allMembersVote()
                                || (size == 5
                                        && applications.keySet().stream()
                                                        .filter(this::votes)
                                                        .count()
                                                == 4))
                        && applications.values().stream()
                                .allMatch(node -> node.holdsLock() && node.holdsName() && node.knowsLeader())
                        && victims.stream().allMatch(pid -> runsOf(pid).stream().allMatch(this::isUnharmed)));
        applications.forEach((pid, application) -> revocations.put(pid, application.revocations()));
        // A run that had to survive this event may be a victim of the next one.
        victims.forEach(pid -> runsOf(pid).forEach(run -> run.mustKeepToken = false));
        victims.clear();
        allowedStandstill = HANDOVER;
        handoverRequested = false;
    }

    // Checks

    private void pass(Duration time) {
        Duration end = simulation.now().plus(time);
        while (simulation.now().compareTo(end) < 0) {
            simulation.run(SAMPLE);
            allowForAContestedElection();
            allowForTwoElections();
            applications.keySet().stream().filter(this::isRunning).forEach(this::check);
            checkProgress();
        }
    }

    private void await(String what, BooleanSupplier condition) {
        Duration end = simulation.now().plusMinutes(2);
        while (!condition.getAsBoolean()) {
            require(simulation.now().compareTo(end) < 0, "two minutes pass without " + what);
            pass(SAMPLE);
        }
    }

    private void check(long pid) {
        BystanderApplication application = applications.get(pid);
        extendedAt = paused.contains(pid) && application.leads() ? simulation.now() : extendedAt;
        boolean bystander = !victims.contains(pid);
        if (bystander) {
            require(application.holdsLock(), "node " + pid + " loses its lock");
            require(
                    application.holdsName() && application.revocations() == revocations.get(pid),
                    "node " + pid + " loses its name");
        }
        for (Run run : application.runs) {
            if (bystander && run.failure != null && !mayFailCalls(pid)) {
                require(false, "a " + run.job + " run of node " + pid + " fails: " + run.failure.getMessage());
            }
            if (!run.over && ((bystander && !run.admitted.isIntact()) || (run.mustKeepToken && run.hasLostToken()))) {
                require(false, "node " + pid + " loses a " + run.job + " run");
            }
            extendedAt = run.job == Job.FENCED ? simulation.now() : extendedAt;
            finishedRuns += run.over ? 1 : 0;
        }
        application.runs.removeIf(run -> run.over);
        if (simulation.node(pid).durableState().largestGrantNanos() > Clusters.TIMEOUT.toNanos()) {
            extendedBefore.add(pid);
        }
    }

    /** A node that has not regained its vote receives no heartbeats, so its calls do not wait for a leader with an extended lease. */
    private boolean mayFailCalls(long pid) {
        return simulation.now().compareTo(callsMayFailUntil) <= 0 || !votes(pid);
    }

    private void checkProgress() {
        Duration now = simulation.now();
        if (preferred != 0 && victims.contains(preferred)) {
            preferredStruckAt = now;
        }
        List<BystanderApplication> running = applications.keySet().stream()
                .filter(this::isRunning)
                .map(applications::get)
                .toList();
        // A requested handover waits for the running work, and admits no other.
        if (running.stream().anyMatch(node -> node.runsTask() || (handoverRequested && node.isDraining()))) {
            workedAt = now;
            return;
        }
        boolean extended = workedAt.minus(extendedAt).compareTo(timeouts(5.5)) < 0;
        Duration allowed = extended && allowedStandstill.equals(FAILOVER) ? FAILOVER_IN_A_LONG_RUN : allowedStandstill;
        if (now.minus(workedAt).compareTo(allowed) > 0) {
            require(false, "the leader's work stands still for more than " + allowed.toMillis() + " ms");
        }
    }

    /**
     * If a fault ends in the instant of an election, the former leader can renew its extended lease while another node has promised
     * its rival. That node keeps its locks and names, but cannot use the log until the lease has ended.
     */
    private void allowForAContestedElection() {
        long leader = leader();
        if (leader != 0 && !victims.isEmpty()) {
            Ballot led = simulation.node(leader).durableState().promise();
            if (simulation.nodes().stream()
                    .anyMatch(node -> node.durableState().promise().isAbove(led))) {
                callsMayFailUntil = simulation.now().plus(FAILOVER_IN_A_LONG_RUN);
            }
        }
    }

    /** A leader that fails with a readmission in its log leaves two elections, one in each configuration. A session allows for one. */
    private void allowForTwoElections() {
        if (victims.contains(struckLeader) && leader() == 0 && simulation.newestConfiguration() > struckConfiguration) {
            victims.addAll(applications.keySet());
            allowedStandstill = FAILOVER_IN_A_LONG_RUN.plus(FAILOVER);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation(otherwise + ", at " + simulation.now().toMillis() + " ms, with " + longJobs
                    + " long jobs and preferred node " + preferred + ", after\n  " + String.join("\n  ", story)
                    + simulation.describe());
        }
    }

    // The cluster

    private boolean isUnharmed(Run run) {
        return run.failure == null && run.admitted.isIntact();
    }

    private boolean isRunning(long pid) {
        return simulation.node(pid).isUp() && !simulation.node(pid).isPaused();
    }

    /** Returns the pid of the node that admits work, or that drains for a failback or a readmission, or 0. */
    private long leader() {
        return applications.keySet().stream()
                .filter(pid -> isRunning(pid) && applications.get(pid).leads())
                .findAny()
                .orElse(0L);
    }

    private boolean votes(long pid) {
        return simulation.node(pid).isUp()
                && simulation.node(pid).node().status().withoutVote() == null;
    }

    private List<Run> runsOf(long pid) {
        return pid == 0 ? List.of() : applications.get(pid).runs;
    }

    private void perform(ActionKind kind, long... arguments) {
        Clusters.perform(simulation, kind, arguments);
    }

    @Override
    public int longJobs() {
        return longJobs;
    }

    @Override
    public long failbackTarget() {
        return simulation.now().minus(preferredStruckAt).compareTo(FAILBACK_DELAY) >= 0 ? preferred : 0;
    }

    @Override
    public CompletableFuture<?> write(OmniPaxosNode node) {
        Operation operation = new Operation(++writes, Operation.Kind.PUT, 0, writes, 0);
        simulation.invariants().proposed(operation);
        return node.append(operation.toBytes());
    }
}
