package io.omnipaxos.simulation;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.node.ElectionAlgorithm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Draws a cluster and a plan from a seed. Each draws first which kinds of trouble there are and how fast they follow on one
 * another: a run with few kinds goes deeper into them than one with all (Groce et al., «Swarm Testing», 2012).
 *
 * <p>The faults are:
 *
 * <ul>
 *   <li>Network: random delays, some longer than an election; loss, duplication, reordering and limited bandwidth;
 *       one-way and pairwise cuts, isolation, stars, partitions and flapping links; partial partitions that move.
 *   <li>Processes: killed, shut down gracefully, paused, suspended with their monotonic clock, and restarted
 *       immediately or later.
 *   <li>Clocks: drift within, at or beyond the configured bound, and wall clocks that are set forward and back.
 *   <li>Disks: slow, stalled for seconds, failing at an fsync, replaced by empty ones, or with a flipped bit. A power
 *       failure loses or keeps unsynced sectors and file names, and tears the write in progress.
 * </ul>
 *
 * <p>The workload has appends, compare-and-set, linearizable reads, leader-only work, transfers, resignations,
 * membership changes, snapshots and compaction, on 1 to 9 members with majorities or flexible quorums. A third of the
 * runs use file storage, and one in twenty changes timeouts at restarts ({@link RandomTimeouts}). A quarter follow a
 * {@link RandomStory}: a candidate keeps some promises while others decide in a higher ballot, or a member loses its
 * disk during a membership change and reaches only an outdated node.
 */
final class RandomScenario {

    private static final long TIMEOUT_MILLIS = SimulationSettings.ELECTION_TIMEOUT.toMillis();
    private static final long TIMEOUT_NANOS = SimulationSettings.ELECTION_TIMEOUT.toNanos();
    private static final long DRIFT_PER_MILLION = (long) (SimulationSettings.CONFIGURED_DRIFT * 1_000_000);
    private static final int FEWEST_ACTIONS = 6;
    private static final int MOST_ACTIONS = 30;
    private static final int MOST_NODES = 9;

    /** Something that a plan is put together from, and how often it comes where it comes at all. */
    private enum Trouble {
        CRASH(3),
        POWER_CUT(3),
        POWER_CUT_OF_ALL(3),
        BAD_LINK(3),
        ISOLATION(2),
        STAR(2),
        PARTITION(2),
        MOVING_CUTS(4),
        LATE_MESSAGE(2),
        LONG_END(2),
        PAUSE(3),
        HANDOVER(3),
        SHUT_DOWN(1),
        SNAPSHOTS(2),
        RECONFIGURATION(1),
        CLOCKS(1),
        SLOW_DISK(2),
        FAILING_DISK(1),
        LOST_DISK(1),
        LEADER_WORK(2),
        BUSY_DISKS(3),
        STALLED_DISKS(3);

        private final int weight;

        Trouble(int weight) {
            this.weight = weight;
        }
    }

    private final SplittableRandom random;
    private final SimulationSettings settings;
    private final PlanDraft draft;
    private final List<Trouble> troubles = new ArrayList<>();
    private final long paceMillis;
    private final MovingCuts cuts;
    /** Nodes that were removed and are not started again before the end. */
    private final Set<Long> off = new HashSet<>();

    private RandomScenario(long seed) {
        // Split, as the run itself draws from the same seed.
        random = new SplittableRandom(seed).split();
        draft = new PlanDraft(random);
        settings = drawSettings(seed);
        for (Trouble trouble : Trouble.values()) {
            if (random.nextBoolean()) {
                troubles.addAll(Collections.nCopies(trouble.weight, trouble));
            }
        }
        paceMillis = logarithmic(20, TIMEOUT_MILLIS);
        cuts = new MovingCuts(random, (int) all());
    }

    /** The same for the same seed. */
    static Scenario of(long seed) {
        return new RandomScenario(seed).draw();
    }

    private SimulationSettings drawSettings(long seed) {
        int size = oneIn(8) ? 1 + random.nextInt(MOST_NODES) : 3 + 2 * random.nextInt(3);
        LinkConditions link = new LinkConditions(
                logarithmic(TIMEOUT_NANOS / 1000, TIMEOUT_NANOS / 10),
                oneIn(3) ? 1.9 : 0.2,
                oneIn(4) ? random.nextDouble() * 0.1 : 0,
                oneIn(3) ? random.nextDouble() * 0.2 : 0,
                oneIn(3) ? random.nextDouble() * 0.3 : 0,
                oneIn(3),
                oneIn(8) ? logarithmic(10_000, 1_000_000) : 0);
        return new SimulationSettings(
                seed,
                size,
                oneIn(2) ? 0 : 1 + random.nextInt(2),
                quorums(size),
                link,
                logarithmic(20_000, oneIn(4) ? TIMEOUT_NANOS / 2 : TIMEOUT_NANOS / 50),
                Math.floorMod(seed, 3) == 1 ? SimulationSettings.Disks.FILES : SimulationSettings.Disks.MEMORY,
                SimulationSettings.CONFIGURED_DRIFT,
                logarithmic(TIMEOUT_NANOS / 100, TIMEOUT_NANOS),
                // Small enough for some logs to need several pieces, large enough for one command.
                oneIn(2) ? 4096 : 4096 << random.nextInt(9),
                oneIn(2) ? 5L + random.nextInt(30) : 1L << 40,
                ElectionAlgorithm.BALLOT);
    }

    private Quorums quorums(int size) {
        return size > 3 && oneIn(3) ? new Quorums(size, size - 1, 2) : Quorums.majority(size);
    }

    private Scenario draw() {
        if (oneIn(3)) {
            for (long pid = 1; pid <= all(); pid++) {
                add(ActionKind.DRIFT, pid, random.nextBoolean() ? DRIFT_PER_MILLION : -DRIFT_PER_MILLION);
            }
        }
        if (RandomTimeouts.isFor(settings.seed())) {
            return RandomTimeouts.of(settings, draft);
        }
        int course = random.nextInt(4);
        if (course == 0) {
            drawMovingCuts();
            return new Scenario(settings, draft.actions());
        }
        if (course == 1 && settings.nodes() > 2) {
            return RandomStory.of(settings, draft);
        }
        int actions = random.nextInt(FEWEST_ACTIONS, MOST_ACTIONS + 1);
        for (int i = 0; i < actions; i++) {
            draft.passUpTo(2 * paceMillis);
            switch (random.nextInt(8)) {
                case 0 -> addForAll(ActionKind.START);
                case 1 -> addForAll(ActionKind.RESUME);
                case 2 -> add(ActionKind.HEAL);
                case 3, 4 -> addTraffic();
                default -> addTrouble();
            }
        }
        // Who lost its disk, or is no member, does not vote: then it is not sure that the hub reaches a quorum.
        boolean allVote = !troubles.contains(Trouble.LOST_DISK) && !troubles.contains(Trouble.RECONFIGURATION);
        if (allVote && oneIn(3)) {
            add(ActionKind.RECOVER_AROUND, 1 + random.nextLong(settings.nodes()));
        }
        return new Scenario(settings, draft.actions());
    }

    /**
     * Hardly anything mends but what moves, so that elections and configurations end while some nodes cannot see it: a
     * candidate is left with some promises, a node learns from others than those that it follows.
     */
    private void drawMovingCuts() {
        if (oneIn(4)) {
            cuts.move(draft);
        }
        draft.pass(2 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        if (oneIn(2)) {
            addLaggard();
        }
        if (oneIn(2)) {
            addLongEnd(settings.nodes());
        }
        boolean pure = oneIn(2);
        long pause = logarithmic(TIMEOUT_MILLIS / 2, 5 * TIMEOUT_MILLIS);
        for (int moves = 3 + random.nextInt(8); moves > 0; moves--) {
            if (oneIn(3)) {
                addRestart();
            } else if (!pure) {
                addTrouble();
            }
            cuts.move(draft);
            if (oneIn(3)) {
                addPuts();
            }
            draft.passUpTo(oneIn(3) ? TIMEOUT_MILLIS / 10 : 2 * pause);
        }
    }

    /** A node misses much, and learns it while others go on. */
    private void addLaggard() {
        long pid = node();
        add(ActionKind.ISOLATE, pid);
        for (int i = random.nextInt(6); i >= 0; i--) {
            draft.passUpTo(TIMEOUT_MILLIS);
            add(ActionKind.PUT, settings.nodes(), 1 + random.nextInt(20));
        }
        for (long other = 1; other <= all(); other++) {
            if (other != pid) {
                add(ActionKind.MEND_BOTH, pid, other);
            }
        }
    }

    private void addRestart() {
        long pid = node();
        add(oneIn(2) ? ActionKind.CRASH : ActionKind.POWER_CUT, pid);
        draft.passUpTo(logarithmic(1, TIMEOUT_MILLIS));
        add(ActionKind.START, pid);
    }

    private long all() {
        return (long) settings.nodes() + settings.spares();
    }

    private boolean oneIn(int count) {
        return draft.oneIn(count);
    }

    /** As often between 1 and 10 as between 10 and 100. */
    private long logarithmic(long least, long most) {
        return draft.logarithmic(least, most);
    }

    /** Often the one that leads first, where nobody disturbs it. */
    private long node() {
        return oneIn(4) ? settings.nodes() : 1 + random.nextLong(all());
    }

    private long otherThan(long pid) {
        long other = 1 + random.nextLong(Math.max(1, all() - 1));
        return other < pid ? other : other + 1;
    }

    private void add(ActionKind kind, long... arguments) {
        draft.add(kind, arguments);
    }

    private void addForAll(ActionKind kind) {
        for (long pid = 1; pid <= all(); pid++) {
            if (kind != ActionKind.START || !off.contains(pid)) {
                add(kind, pid);
            }
        }
    }

    private void addTrouble() {
        if (troubles.isEmpty()) {
            addTraffic();
            return;
        }
        switch (troubles.get(random.nextInt(troubles.size()))) {
            case CRASH -> addEnd(ActionKind.CRASH);
            case POWER_CUT -> addEnd(ActionKind.POWER_CUT);
            case POWER_CUT_OF_ALL -> {
                // While something is on its way to the disks.
                addPuts();
                draft.passUpTo(logarithmic(1, TIMEOUT_MILLIS));
                addPowerCutOfAll();
            }
            case BAD_LINK -> addBadLink();
            case ISOLATION -> add(ActionKind.ISOLATE, node());
            case STAR -> addStar();
            case PARTITION -> addPartition();
            case MOVING_CUTS -> cuts.move(draft);
            case LATE_MESSAGE -> addLateMessages();
            case LONG_END -> {
                if (oneIn(2)) {
                    addLongEnd(node());
                } else {
                    addLongEndAndReconfiguration();
                }
            }
            case PAUSE -> add(oneIn(4) ? ActionKind.SUSPEND : ActionKind.PAUSE, node());
            case HANDOVER -> addHandover();
            case SHUT_DOWN -> add(ActionKind.SHUT_DOWN, node());
            case SNAPSHOTS -> addForAll(ActionKind.SNAPSHOT);
            case RECONFIGURATION -> addReconfiguration();
            case CLOCKS -> addClockFault();
            case SLOW_DISK -> add(ActionKind.SLOW_DISK, node(), logarithmic(1000, TIMEOUT_MILLIS * 1000));
            case FAILING_DISK -> add(ActionKind.FAIL_SYNC, node());
            case LOST_DISK -> add(oneIn(3) ? ActionKind.ROT : ActionKind.REPLACE_DISK, node());
            case LEADER_WORK -> {
                for (long pid = 1; pid <= all(); pid++) {
                    add(ActionKind.WORK, pid, random.nextLong(TIMEOUT_MILLIS));
                }
            }
            case BUSY_DISKS -> addBusyDisks();
            case STALLED_DISKS -> addStalledDisks();
        }
    }

    /** Those that come back first must know what the others know. */
    private void addPowerCutOfAll() {
        addForAll(ActionKind.POWER_CUT);
        for (long pid = 1; pid <= all(); pid++) {
            if (random.nextInt(3) > 0) {
                add(ActionKind.START, pid);
            }
        }
    }

    /** Writes stay pending during the troubles that follow, sometimes for longer than a leader keeps its lease. */
    private void addStalledDisks() {
        long millis = logarithmic(TIMEOUT_MILLIS / 2, 12 * TIMEOUT_MILLIS);
        for (long pid = 1; pid <= all(); pid++) {
            if (oneIn(2)) {
                add(ActionKind.STALL_DISK, pid, millis);
            }
        }
        add(ActionKind.PUT, node(), 1 + random.nextInt(3));
    }

    /** Entries come faster than most disks write them, until one or all lose their power. */
    private void addBusyDisks() {
        long syncMillis = logarithmic(2, TIMEOUT_MILLIS / 5);
        for (long pid = 1; pid <= all(); pid++) {
            if (!oneIn(3)) {
                add(ActionKind.SLOW_DISK, pid, syncMillis * 1000);
            }
        }
        long busy = node();
        for (int puts = 5 + random.nextInt(20); puts > 0; puts--) {
            add(ActionKind.PUT, busy, 1 + random.nextInt(2));
            draft.passUpTo(syncMillis);
        }
        if (oneIn(3)) {
            addEnd(ActionKind.POWER_CUT);
        } else {
            addPowerCutOfAll();
        }
    }

    /** Ends a process, often only for a moment. */
    private void addEnd(ActionKind kind) {
        long pid = node();
        add(kind, pid);
        if (oneIn(2)) {
            draft.passUpTo(paceMillis);
            add(ActionKind.START, pid);
        }
    }

    /** Messages that are under way for longer than an election takes, while later ones overtake them. */
    private void addLateMessages() {
        if (all() == 1) {
            return;
        }
        long from = node();
        long to = otherThan(from);
        long millis = logarithmic(TIMEOUT_MILLIS / 5, 8 * TIMEOUT_MILLIS);
        if (oneIn(2)) {
            add(ActionKind.SLOW_LOG, from, to, millis);
        } else {
            add(ActionKind.SLOW_LINK, from, to, millis * 1000);
        }
        draft.passUpTo(logarithmic(1, 4 * TIMEOUT_MILLIS));
        add(ActionKind.MEND, from, to);
    }

    /** A node that may lead gets work whose entries hardly anybody hears of, and may then lead no more. */
    private void addLongEnd(long pid) {
        for (long other = 1; other <= all(); other++) {
            if (other != pid && !oneIn(4)) {
                add(ActionKind.CUT_BOTH, pid, other);
            }
        }
        draft.passUpTo(10);
        add(ActionKind.PUT, pid, 1 + random.nextInt(20));
        draft.passUpTo(TIMEOUT_MILLIS / 10);
        if (oneIn(2)) {
            add(ActionKind.CRASH, pid);
            add(ActionKind.START, pid);
        }
    }

    /** Meanwhile the others end the configuration, and drop what the node would need to follow. */
    private void addLongEndAndReconfiguration() {
        addLongEnd(node());
        draft.passUpTo(logarithmic(TIMEOUT_MILLIS, 5 * TIMEOUT_MILLIS));
        addReconfiguration();
        draft.passUpTo(TIMEOUT_MILLIS);
        addForAll(ActionKind.SNAPSHOT);
    }

    private void addBadLink() {
        if (all() == 1) {
            return;
        }
        long from = node();
        long to = otherThan(from);
        switch (random.nextInt(7)) {
            case 0, 1 -> add(ActionKind.CUT, from, to);
            case 2 -> add(ActionKind.FLAP, from, to, logarithmic(20, 4 * TIMEOUT_MILLIS));
            case 3 -> add(ActionKind.SLOW_LINK, from, to, logarithmic(1000, 4 * TIMEOUT_MILLIS * 1000));
            case 4 -> add(ActionKind.BAD_LINK, from, to, random.nextLong(500), random.nextLong(500));
            case 5 -> add(ActionKind.NARROW_LINK, from, to, logarithmic(1000, 100_000));
            default -> add(ActionKind.CUT_BOTH, from, to);
        }
    }

    /** All reach one another only through one of them. */
    private void addStar() {
        long hub = node();
        for (long a = 1; a <= all(); a++) {
            for (long b = a + 1; b <= all(); b++) {
                if (a != hub && b != hub) {
                    add(ActionKind.CUT_BOTH, a, b);
                }
            }
        }
    }

    private void addPartition() {
        long sides = random.nextLong();
        for (long a = 1; a <= all(); a++) {
            for (long b = a + 1; b <= all(); b++) {
                if ((sides >> a & 1) != (sides >> b & 1)) {
                    add(ActionKind.CUT_BOTH, a, b);
                }
            }
        }
    }

    private void addHandover() {
        long to = node();
        for (long pid = 1; pid <= all(); pid++) {
            if (oneIn(3)) {
                add(ActionKind.RESIGN, pid);
            } else {
                add(ActionKind.TRANSFER, pid, to);
            }
        }
    }

    private void addClockFault() {
        if (oneIn(2)) {
            add(ActionKind.DRIFT, node(), random.nextLong(2 * DRIFT_PER_MILLION + 1) - DRIFT_PER_MILLION);
        } else {
            // Set back while the machine is suspended, it would hide the suspension, which no node can notice then.
            long back = troubles.contains(Trouble.PAUSE) ? 0 : 2 * TIMEOUT_MILLIS;
            add(ActionKind.JUMP, node(), random.nextLong(2 * TIMEOUT_MILLIS + back) - back);
        }
    }

    private void addReconfiguration() {
        long[] members = LongStream.rangeClosed(1, all())
                .filter(pid -> random.nextInt(3) > 0)
                .toArray();
        // A cluster of two does not bear the loss of a disk.
        if (members.length > (troubles.contains(Trouble.LOST_DISK) ? 2 : 0)) {
            Quorums quorums = quorums(members.length);
            add(
                    ActionKind.RECONFIGURE,
                    LongStream.concat(LongStream.of(quorums.read(), quorums.write()), LongStream.of(members))
                            .toArray());
            if (oneIn(3)) {
                LongStream.rangeClosed(1, all())
                        .filter(pid -> LongStream.of(members).noneMatch(member -> member == pid))
                        .forEach(this::leaveOff);
            }
        }
    }

    private void leaveOff(long pid) {
        draft.passUpTo(paceMillis);
        off.add(pid);
        add(ActionKind.CRASH, pid);
    }

    /** An old leader that nobody hears gets some as well. */
    private void addPuts() {
        for (long pid = 1; pid <= all(); pid++) {
            add(ActionKind.PUT, pid, 1 + random.nextInt(4));
        }
    }

    private void addTraffic() {
        if (oneIn(3)) {
            addPuts();
            return;
        }
        for (int i = random.nextInt(6); i >= 0; i--) {
            long pid = node();
            switch (random.nextInt(5)) {
                case 0 -> add(ActionKind.READ, pid);
                case 1 -> add(ActionKind.COMPARE_AND_SET, pid);
                default -> add(ActionKind.PUT, pid, 1 + random.nextInt(3));
            }
        }
    }
}
