package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Deployment.withId;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Random rollouts under faults. One with a mistake must be reported and change nothing, and a correct one must complete. */
public final class MembershipSimulation {

    private final Random random;
    private final Deployment deployment;
    private boolean losesDisks = true;

    private long changes;

    private MembershipSimulation(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        deployment = new Deployment(seed, random.nextInt(4) == 0 ? 5 : 3, random.nextBoolean());
        deployment.enabled = true;
    }

    /** Runs seeds, fails at the first one with a violation, and returns the number of completed rollouts. */
    public static long run(long from, long count, int threads) {
        LongStream seeds = LongStream.range(from, from + count);
        return (threads > 1 ? seeds.parallel() : seeds)
                .map(seed -> {
                    try {
                        return new MembershipSimulation(seed).run();
                    } catch (AssertionError | RuntimeException thrown) {
                        throw new Violation("seed " + seed + ": " + thrown.getMessage(), thrown);
                    }
                })
                .sum();
    }

    private long run() {
        ClusterConfiguration next = draw();
        switch (random.nextInt(10)) {
            case 0 -> oneNodeDiffers(next);
            case 1 -> wrongId(next);
            case 2 -> minority();
            case 3 -> rollBackAfterTheChange(next);
            case 4 -> leftoverFile(next);
            case 5 -> runningWork(next);
            case 6 -> newNodesAlone();
            case 7 -> wrongUrl(next);
            default -> {}
        }
        complete(next.hasSameVoters(deployment.current) ? draw() : next);
        deployment.verify();
        return changes;
    }

    private ClusterConfiguration draw() {
        List<Long> machines = shuffled(LongStream.rangeClosed(1, random.nextInt(4) == 0 ? Deployment.MACHINES : 5)
                .boxed()
                .toList());
        int size = 3 + random.nextInt(3);
        Quorums quorums = size > 3 && random.nextInt(4) == 0 ? new Quorums(size, size - 1, 2) : Quorums.majority(size);
        ClusterConfiguration next =
                new ClusterConfiguration(deployment.current.id() + 1, machines.subList(0, size), quorums);
        return next.hasSameVoters(deployment.current) ? draw() : next;
    }

    private void complete(ClusterConfiguration voters) {
        deployment.allowed = voters;
        ClusterConfiguration next = withId(deployment.current.id() + 1, voters);
        roll(next, needed(next));
        deployment.awaitMembers(next);

        deployment.await(
                "the end of the warnings", () -> next.nodes().stream().allMatch(pid -> deployment.advice(pid) == null));
        changes++;
    }

    private void oneNodeDiffers(ClusterConfiguration next) {
        long odd = any(next.nodes());
        int size = next.nodes().size();
        int mistake = random.nextInt(4);
        deployment.enabled = mistake != 0 || !deployment.current.contains(odd);
        ClusterConfiguration wrong = switch (mistake) {
            case 1 -> next.without(any(next.peersOf(odd)));
            case 2 -> new ClusterConfiguration(next.id(), next.nodes(), new Quorums(size, size, 2));
            default -> deployment.enabled ? withId(next.id() + 20, next) : next;
        };
        // Without the opt-in, an empty storage cannot join with a raised id.
        losesDisks = deployment.enabled;
        deployment.deploy(wrong, odd);
        deployment.awaitMembers(deployment.current);
        deployment.enabled = true;
        roll(next, without(needed(next), odd));
        expectAdvice(any(next.peersOf(odd)), "waits for node " + odd);
    }

    private void wrongId(ClusterConfiguration next) {
        boolean low = random.nextBoolean() && next.nodes().stream().anyMatch(deployment.current::contains);
        // Id 1 describes a first start, so an empty storage insists on its peers.
        losesDisks = !low;
        roll(withId(low ? 1 : 30 + random.nextInt(1000), next), needed(next));
        expectAdvice(any(next.nodes()), low ? "too low" : "too high");
    }

    private void minority() {
        List<Long> members = shuffled(deployment.current.nodes());
        List<Long> few = members.subList(0, 1 + random.nextInt(members.size() / 2));
        losesDisks = false;
        roll(ClusterConfiguration.majority(2, few), few);
        expectAdvice(few.get(0), "majority");
    }

    private void rollBackAfterTheChange(ClusterConfiguration next) {
        ClusterConfiguration former = withId(1, deployment.current);
        complete(next);
        losesDisks = false;
        roll(withId(1 + random.nextLong(deployment.changedAtId), former), needed(former));
        expectAdvice(any(former.nodes()), "too low");
    }

    /** The file's id is the next one after a change through the endpoint, or has been used by it. */
    private void leftoverFile(ClusterConfiguration next) {
        losesDisks = false;
        List<Long> order = needed(next);
        boolean tooHigh = random.nextBoolean();
        ClusterConfiguration file = withId(tooHigh ? 3 : 2, next);
        long last = any(next.nodes());
        roll(file, tooHigh ? order : without(order, last));
        deployment.run(2);
        int size = deployment.current.nodes().size();
        reconfigure(new ClusterConfiguration(2, deployment.current.nodes(), new Quorums(size, size, 2)));
        deployment.roll(file, last);
        expectAdvice(last, "too low");
    }

    private void reconfigure(ClusterConfiguration wanted) {
        for (int attempt = 0; attempt < 5 && !deployment.current.hasSameVoters(wanted); attempt++) {
            CompletableFuture<?> change = deployment.reconfigure(wanted);
            deployment.await("the operator's change", change::isDone);
            deployment.run(1);
        }
        deployment.awaitMembers(wanted);
    }

    /** The change waits for a run or drains it, and meanwhile one node is rolled back or stopped. */
    private void runningWork(ClusterConfiguration next) {
        long last = next.nodes().stream()
                .filter(pid -> !deployment.current.contains(pid))
                .findFirst()
                .orElse(0L);
        if (last == 0) {
            return;
        }
        deployment.roll(next, without(needed(next), last));
        deployment.awaitMembers(deployment.current);
        LongRun run = new LongRun(deployment.leader().node().leadership());
        deployment.roll(next, last);
        deployment.run(4);
        if (random.nextBoolean()) {
            run = deployment.overlapUntilTheDrain(run);
        }
        if (random.nextBoolean()) {
            deployment.stop(last);
        } else {
            deployment.roll(withId(1, next), last);
        }
        deployment.run(2.6);
        if (!run.isIntact()) {
            throw new Violation("a configured change has interrupted a run");
        }
        run.end();
        deployment.run(3);
        deployment.awaitMembers(deployment.current);
    }

    private void newNodesAlone() {
        List<Long> all = LongStream.rangeClosed(1, Deployment.MACHINES).boxed().toList();
        List<Long> members = deployment.current.nodes();
        List<Long> added = all.subList(members.size(), all.size());
        ClusterConfiguration file = random.nextBoolean()
                ? ClusterConfiguration.majority(2, added)
                : ClusterConfiguration.majority(1 + random.nextInt(2), all);
        members.forEach(member -> added.forEach(pid -> deployment.cluster.perform(ActionKind.CUT_BOTH, member, pid)));
        shuffled(added).forEach(pid -> deployment.deploy(file, pid));
        deployment.run(5);
        added.forEach(pid -> deployment.perform(ActionKind.CRASH, pid));
        deployment.cluster.perform(ActionKind.HEAL);
    }

    private void wrongUrl(ClusterConfiguration next) {
        List<Long> added = next.nodes().stream()
                .filter(pid -> !deployment.current.contains(pid))
                .toList();
        if (added.size() > 1) {
            deployment.cluster.perform(ActionKind.CUT, added.get(0), added.get(1));
            deployment.roll(next, needed(next));
            expectAdvice(added.get(0), "to reach nodes [" + added.get(1));
            deployment.cluster.perform(ActionKind.HEAL);
        }
    }

    private void expectAdvice(long pid, String text) {
        deployment.awaitMembers(deployment.current);
        deployment.run(3);
        deployment.await(
                "'" + text + "' on node " + pid,
                () -> String.valueOf(deployment.advice(pid)).contains(text));
    }

    /** Returns the next members, and as many that leave as a majority needs, in any order in which they can find the cluster. */
    private List<Long> needed(ClusterConfiguration next) {
        List<Long> members = shuffled(deployment.current.nodes());
        long staying = members.stream().filter(next::contains).count();
        List<Long> leaving = members.stream()
                .filter(pid -> !next.contains(pid))
                .limit(Math.max(0, members.size() / 2 + 1 - staying))
                .toList();
        List<Long> all =
                Stream.concat(leaving.stream(), shuffled(next.nodes()).stream()).toList();
        return staying == 0 ? all : shuffled(all);
    }

    private void roll(ClusterConfiguration file, List<Long> pids) {
        for (long pid : pids) {
            deployment.deploy(file, pid);
            if (random.nextInt(pid == pids.get(pids.size() - 1) ? 2 : 5) == 0) {
                deployment.run(random.nextDouble(2.5));
                disturb();
            }
            deployment.awaitReady(pid);
        }
    }

    private void disturb() {
        List<SimulatedNode> leaders = deployment.simulation.leaders();
        long pid = !leaders.isEmpty() && random.nextBoolean() ? leaders.get(0).pid() : any(deployment.running());
        switch (random.nextInt(7)) {
            case 0 -> deployment.perform(ActionKind.CRASH, pid);
            case 1 -> deployment.perform(ActionKind.POWER_CUT, pid);
            case 2 -> deployment.perform(ActionKind.ISOLATE, pid);
            case 3 -> deployment.cluster.perform(ActionKind.CUT_BOTH, pid, any(without(deployment.running(), pid)));
            case 4 -> deployment.running().forEach(each -> deployment.perform(ActionKind.SNAPSHOT, each));
            default -> {
                if (losesDisks && deployment.isHealthy() && deployment.current.contains(pid)) {
                    deployment.perform(ActionKind.WIPE, pid);
                }
            }
        }
        deployment.run(random.nextDouble(0.1, 3));
        deployment.cluster.perform(ActionKind.HEAL);
        deployment.perform(ActionKind.START, pid);
        deployment.await("the recovery", deployment::isHealthy);
    }

    private long any(List<Long> pids) {
        return pids.get(random.nextInt(pids.size()));
    }

    private static List<Long> without(List<Long> pids, long omitted) {
        return pids.stream().filter(pid -> pid != omitted).toList();
    }

    private List<Long> shuffled(Collection<Long> pids) {
        List<Long> shuffled = new ArrayList<>(pids);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }
}
