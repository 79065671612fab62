package io.omnipaxos.simulation;

import io.omnipaxos.cluster.Quorums;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Draws a scenario of operator actions from a seed: a first start, then up to two incidents, mixed with faults.
 *
 * <p>Seeds from 1,000,000,000,000 select these scenarios, with 2 to 5 members:
 *
 * <ul>
 *   <li>First starts with different peers or quorums, with nodes that ran alone, or with the storage of a release
 *       without cluster identities.
 *   <li>Members that miss the bootstrap, and lose their disks before all others have heard of them.
 *   <li>Lost, unmounted and remounted disks, up to all of them, with and without permission to bootstrap.
 *   <li>Separately bootstrapped clusters, stray nodes, and late messages from a former disk.
 *   <li>Backup, restore and quorum recovery in any start order, with power failures, settings left in place and
 *       former members that return.
 * </ul>
 *
 * <p>Each cluster identity has its own history, to which the usual checks apply. In addition:
 *
 * <ul>
 *   <li>No storage takes its data into another cluster, except through a recovery. An intact storage keeps its vote
 *       unless it was replaced.
 *   <li>Without network faults, two leaders of different clusters overlap for at most two election timeouts, if they
 *       have the same configured peers or one cluster includes the members of the other. A cluster with a quorum that
 *       was not superseded has a leader despite stray nodes.
 *   <li>A backup includes every write acknowledged before it, unless it is marked as possibly stale.
 *   <li>A restored or recovered cluster leads only with the state of the backup or the survivor, and with tokens
 *       above all that were issued before it was created.
 *   <li>A simulated operator configures the same peers everywhere and follows the advice in the nodes' messages.
 *       After at most eight steps there is one leader, all members vote, and a write is acknowledged.
 * </ul>
 */
final class RandomOperations {

    private static final long TIMEOUT = PlanDraft.TIMEOUT_MILLIS;

    private final PlanDraft draft;
    private final SplittableRandom random;
    private final int size;
    private final boolean spare;
    private final Quorums quorums;
    private final boolean faulty;
    private final long pace;

    private RandomOperations(long seed) {
        random = new SplittableRandom(seed).split();
        draft = new PlanDraft(random);
        size = draft.oneIn(4) ? (draft.oneIn(2) ? 5 : random.nextInt(2, 5)) : 3;
        spare = draft.oneIn(6);
        quorums = size == 5 && draft.oneIn(4) ? new Quorums(5, 4, 2) : Quorums.majority(size);
        faulty = !draft.oneIn(4);
        pace = draft.logarithmic(TIMEOUT / 20, 2 * TIMEOUT);
    }

    static Scenario of(long seed) {
        return new RandomOperations(seed).draw(seed);
    }

    private Scenario draw(long seed) {
        SimulationSettings settings = SimulationSettings.of(seed, size)
                .withSpares(spare ? 1 : 0)
                .withQuorums(quorums)
                .withLink(new LinkConditions(
                        draft.logarithmic(500_000, 25_000_000), draft.oneIn(3) ? 1.9 : 0.2, 0, 0, 0, draft.oneIn(3), 0))
                .withDisks(draft.oneIn(10) ? SimulationSettings.Disks.FILES : SimulationSettings.Disks.MEMORY)
                .withSnapshots(draft.oneIn(3) ? random.nextInt(3, 20) : 1L << 40, 4096);
        boolean unusual = draft.oneIn(3);
        if (unusual) {
            firstStart();
        }
        for (int left = (unusual ? 0 : 1) + (draft.oneIn(8) ? 1 : 0); left > 0; left--) {
            draft.add(ActionKind.REPAIR);
            traffic();
            incident();
        }
        draft.add(ActionKind.REPAIR);
        return new Scenario(settings, draft.actions());
    }

    private void firstStart() {
        switch (random.nextInt(5)) {
            case 0, 1 -> growFromAlone();
            case 2, 3 -> differentSettings();
            default -> {
                if (draft.oneIn(2)) {
                    earlierRelease();
                } else {
                    lateMembers();
                }
            }
        }
        pause();
    }

    private void earlierRelease() {
        draft.add(ActionKind.EARLIER_RELEASE);
        pause();
        draft.add(draft.oneIn(2) ? ActionKind.WIPE : ActionKind.POWER_CUT, node());
    }

    /** Members miss the bootstrap, and lose their disks before all others have heard of them. */
    private void lateMembers() {
        List<Long> late = some(Math.max(1, size - quorums.read()));
        late.forEach(pid -> draft.add(ActionKind.ISOLATE, pid));
        draft.pass(4 * TIMEOUT, 6 * TIMEOUT);
        for (int round = 0; round < 2; round++) {
            if (round > 0) {
                late.forEach(pid -> draft.add(ActionKind.WIPE, pid));
            }
            draft.add(ActionKind.HEAL);
            partition();
            draft.pass(3 * TIMEOUT, 5 * TIMEOUT);
            traffic();
            pause();
        }
    }

    private void growFromAlone() {
        List<Long> alone = some(draft.oneIn(2) ? 1 : random.nextInt(1, size + 1));
        alone.forEach(pid -> draft.add(ActionKind.SET_ALONE, pid));
        draft.pass(TIMEOUT / 10, TIMEOUT / 10);
        some(size).stream().filter(pid -> !alone.contains(pid)).forEach(this::loseDisk);
        draft.pass(TIMEOUT, 2 * TIMEOUT);
        traffic();
        for (long pid : some(size)) {
            setPeers(pid, quorums, some(size));
            restart(pid);
            pause();
        }
        draft.passUpTo(4 * TIMEOUT);
    }

    private void differentSettings() {
        List<Long> odd = some(random.nextInt(1, size));
        List<Long> peers = new ArrayList<>(odd);
        boolean otherQuorums = size > 2 && draft.oneIn(2);
        some(size).stream()
                .filter(pid -> !odd.contains(pid) && (otherQuorums || draft.oneIn(2)))
                .forEach(peers::add);
        odd.forEach(pid -> setPeers(
                pid,
                otherQuorums ? new Quorums(size, Math.max(3, size - 1), 2) : Quorums.majority(peers.size()),
                peers));
        pause();
        draft.passUpTo(4 * TIMEOUT);
        partition();
        draft.passUpTo(4 * TIMEOUT);
    }

    private void incident() {
        if (draft.oneIn(4)) {
            some(size).forEach(pid -> draft.add(ActionKind.SET_BOOTSTRAP, pid, 0));
        }
        if (draft.oneIn(4)) {
            reconfigure();
            draft.passUpTo(TIMEOUT);
        }
        switch (random.nextInt(10)) {
            case 0, 1 -> restore();
            case 2, 3, 4 -> loseDisks(true);
            case 5, 6, 7 -> loseDisks(false);
            case 8 -> stray();
            default -> lateFetch();
        }
        pause();
        if (draft.oneIn(2)) {
            // Former disks return, and all settings are still in place.
            draft.passUpTo(3 * TIMEOUT);
            for (long pid : some(random.nextInt(1, size + 1))) {
                draft.add(ActionKind.MOUNT, pid);
                restart(pid);
                pause();
            }
        }
    }

    private void restore() {
        draft.add(ActionKind.BACKUP, node());
        draft.passUpTo(TIMEOUT);
        some(size).forEach(pid -> draft.add(ActionKind.RESIGN, pid));
        pause();
        some(draft.oneIn(6) ? size - 1 : size).forEach(this::removeDisk);
        if (spare && !draft.oneIn(4)) {
            loseDisk(size + 1L);
        }
        some(draft.oneIn(2) ? size : 1).forEach(pid -> draft.add(ActionKind.SET_RESTORE, pid));
        draft.passUpTo(TIMEOUT);
        some(size).forEach(this::startWithPowerCuts);
    }

    private void loseDisks(boolean recover) {
        List<Long> order = some(size);
        long survivor = order.getFirst();
        order.subList(draft.oneIn(3) ? random.nextInt(1, size) : 1, size).forEach(this::removeDisk);
        if (recover && draft.oneIn(3)) {
            order.forEach(this::startWithPowerCuts);
        }
        if (draft.oneIn(4)) {
            draft.add(ActionKind.BACKUP, survivor);
        }
        if (recover) {
            draft.add(ActionKind.SET_SURVIVOR, survivor);
        }
        if (recover || draft.oneIn(2)) {
            draft.add(ActionKind.CRASH, survivor);
        }
        some(size).forEach(this::startWithPowerCuts);
    }

    private void stray() {
        long pid = spare ? size + 1L : node();
        draft.add(ActionKind.SET_ALONE, pid);
        removeDisk(pid);
        startWithPowerCuts(pid);
        draft.pass(TIMEOUT, 4 * TIMEOUT);
        List<Long> peers =
                LongStream.rangeClosed(1, Math.max(size, pid)).boxed().toList();
        setPeers(pid, spare ? Quorums.majority(peers.size()) : quorums, peers);
        restart(pid);
    }

    /** Messages from a disk arrive after its successor was admitted, and then the configuration changes. */
    private void lateFetch() {
        long pid = node();
        draft.add(ActionKind.REPLACE_DISK, pid);
        draft.passUpTo(TIMEOUT / 4);
        some(size).stream().filter(to -> to != pid).forEach(to -> draft.add(ActionKind.SLOW_LOG, pid, to, 6 * TIMEOUT));
        draft.passUpTo(TIMEOUT / 2);
        draft.add(ActionKind.HEAL);
        draft.add(ActionKind.WIPE, pid);
        draft.pass(6 * TIMEOUT, 7 * TIMEOUT);
        reconfigure();
    }

    private void startWithPowerCuts(long pid) {
        draft.add(ActionKind.START, pid);
        if (faulty && draft.oneIn(3)) {
            long victim = draft.oneIn(2) ? pid : node();
            draft.add(ActionKind.SLOW_DISK, victim, draft.logarithmic(5_000, 40_000));
            draft.passUpTo(TIMEOUT / 2);
            draft.add(ActionKind.POWER_CUT, victim);
            draft.add(ActionKind.START, victim);
        }
        pause();
    }

    private void pause() {
        if (faulty && draft.oneIn(2)) {
            fault();
        }
        draft.passUpTo(pace);
        if (draft.oneIn(2)) {
            traffic();
        }
    }

    private void fault() {
        List<Long> pair = some(2);
        switch (random.nextInt(8)) {
            case 0 -> partition();
            case 1 -> draft.add(ActionKind.ISOLATE, node());
            case 2 -> draft.add(ActionKind.CUT, pair.getFirst(), pair.get(1));
            case 3 -> draft.add(ActionKind.SLOW_LOG, pair.getFirst(), pair.get(1), draft.logarithmic(50, 4 * TIMEOUT));
            case 4 ->
                draft.add(
                        ActionKind.BAD_LINK, pair.getFirst(), pair.get(1), random.nextLong(500), random.nextLong(500));
            case 5 -> restart(node());
            default -> draft.add(ActionKind.HEAL);
        }
    }

    private void partition() {
        List<Long> order = some(size);
        for (long one : order.subList(0, size / 2)) {
            order.subList(size / 2, size).forEach(other -> draft.add(ActionKind.CUT_BOTH, one, other));
        }
    }

    private void traffic() {
        draft.add(ActionKind.PUT, node(), random.nextInt(1, 5));
        draft.passUpTo(TIMEOUT / 5);
        draft.add(draft.oneIn(2) ? ActionKind.READ : ActionKind.COMPARE_AND_SET, node());
    }

    private void reconfigure() {
        draft.add(
                ActionKind.RECONFIGURE,
                LongStream.concat(LongStream.of(quorums.read(), quorums.write()), LongStream.rangeClosed(1, size))
                        .toArray());
    }

    private void setPeers(long pid, Quorums sizes, List<Long> peers) {
        draft.add(
                ActionKind.SET_PEERS,
                LongStream.concat(
                                LongStream.of(pid, sizes.read(), sizes.write()),
                                peers.stream().mapToLong(Long::longValue).sorted())
                        .toArray());
    }

    private void removeDisk(long pid) {
        if (draft.oneIn(3)) {
            draft.add(ActionKind.UNMOUNT, pid);
        } else {
            loseDisk(pid);
        }
    }

    private void loseDisk(long pid) {
        draft.add(ActionKind.WIPE, pid);
        draft.add(ActionKind.CRASH, pid);
    }

    private void restart(long pid) {
        draft.add(draft.oneIn(2) ? ActionKind.CRASH : ActionKind.POWER_CUT, pid);
        draft.add(ActionKind.START, pid);
    }

    private long node() {
        return 1 + random.nextLong(size);
    }

    /** Returns distinct members in random order. */
    private List<Long> some(int count) {
        List<Long> pids = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            pids.add(random.nextInt(i + 1), i + 1L);
        }
        return pids.subList(0, count);
    }
}
