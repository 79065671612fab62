package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.PlanDraft.TIMEOUT_MILLIS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * Draws plans in which one thing must follow on another before anything can go wrong, as single actions hardly ever do. Who
 * does what, when, and which step is left out, is chance.
 */
final class RandomStory {

    private static final int LEAST_MESSAGE_BYTES = 4096;
    /** The fewest nodes of which a majority can decide while a leader, one who follows it and one who lags are cut off. */
    private static final int NODES_FOR_LATE_PROMISE = 7;

    private final PlanDraft draft;
    private final SimulationSettings settings;
    /** All nodes in any order, the one that probably leads first. */
    private final List<Long> nodes;

    private RandomStory(PlanDraft draft, SimulationSettings settings) {
        this.draft = draft;
        this.settings = settings;
        this.nodes =
                new ArrayList<>(LongStream.range(1, settings.nodes()).boxed().toList());
        Collections.shuffle(nodes, new Random(draft.random.nextLong()));
        // Of equals the highest pid leads.
        nodes.add(draft.oneIn(8) ? draft.random.nextInt(settings.nodes()) : 0, (long) settings.nodes());
    }

    /**
     * One for a cluster like this, of three members or more. Mostly with quiet links and disks, as a story is easily spoilt.
     */
    static Scenario of(SimulationSettings drawn, PlanDraft draft) {
        SimulationSettings settings = draft.oneIn(4)
                ? drawn
                : SimulationSettings.of(drawn.seed(), drawn.nodes()).withSpares(drawn.spares());
        int kind = draft.random.nextInt(11);
        if (kind < 3 && settings.nodes() > 4) {
            // What a node misses is too much for one message, so that it learns in pieces.
            settings = settings.withSnapshots(settings.snapshotEntries(), LEAST_MESSAGE_BYTES);
            new RandomStory(draft, settings).leaveCandidate();
        } else if (kind < 5) {
            settings = settings.withSpares(Math.max(1, settings.spares()));
            new RandomStory(draft, settings).loseDiskInChangeOfMembers();
        } else if (kind < 7) {
            new RandomStory(draft, settings).returnWithLongEnd();
        } else if (kind < 10) {
            settings = SimulationSettings.of(drawn.seed(), Math.max(drawn.nodes(), NODES_FOR_LATE_PROMISE))
                    .withSpares(drawn.spares())
                    .withSnapshots(settings.snapshotEntries(), LEAST_MESSAGE_BYTES);
            new RandomStory(draft, settings).delayPromise();
        } else {
            new RandomStory(draft, settings).moveDuringWork();
        }
        return new Scenario(settings, draft.actions());
    }

    /**
     * An old leader with an undecided end stands again and gets some promises, but not enough. Meanwhile the others decide in
     * a higher ballot. One more node learns that from them, without having promised anything to the new leader, and then
     * hears of the candidate.
     */
    private void leaveCandidate() {
        long candidate = nodes.getFirst();
        long late = nodes.get(1);
        List<Long> rest = nodes.subList(2, nodes.size());
        missMuch(late);
        isolate(candidate);
        draft.add(ActionKind.PUT, candidate, 1 + draft.random.nextLong(10));
        draft.passUpTo(TIMEOUT_MILLIS / 10);
        if (!draft.oneIn(4)) {
            draft.add(ActionKind.CRASH, candidate);
            draft.add(ActionKind.START, candidate);
        }
        isolate(late);
        // So many that it may stand, and the promises of some of them do not come back in time.
        int heard = Math.min(rest.size(), settings.quorums().read() - 1);
        List<Long> voters = rest.subList(0, heard);
        voters.forEach(voter -> draft.add(ActionKind.MEND_BOTH, candidate, voter));
        voters.subList(0, Math.min(heard, draft.oneIn(4) ? 2 : 1))
                .forEach(voter -> draft.add(
                        ActionKind.SLOW_LOG,
                        voter,
                        candidate,
                        draft.random.nextLong(2 * TIMEOUT_MILLIS, 10 * TIMEOUT_MILLIS)));
        draft.pass(TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        isolate(candidate);
        draft.pass(2 * TIMEOUT_MILLIS, 5 * TIMEOUT_MILLIS);
        // Not all of them, so that the present leader may not reach it.
        for (int i = draft.oneIn(4) ? 2 : 1; i > 0; i--) {
            draft.add(ActionKind.MEND_BOTH, late, rest.get(draft.random.nextInt(rest.size())));
        }
        draft.pass(TIMEOUT_MILLIS / 10, 3 * TIMEOUT_MILLIS);
        if (draft.oneIn(2)) {
            draft.add(ActionKind.MEND_BOTH, late, candidate);
            draft.passUpTo(TIMEOUT_MILLIS);
        }
        draft.add(ActionKind.HEAL);
    }

    /**
     * An old leader shares its undecided end with one follower. It stands again, and the promise of that follower takes long.
     * Meanwhile others decide something else in a higher ballot, and the candidate learns that from one more node, which has
     * learnt it without a promise to their leader.
     */
    private void delayPromise() {
        long candidate = nodes.getFirst();
        long lagging = nodes.get(1);
        long late = nodes.get(2);
        List<Long> rest = nodes.subList(3, nodes.size());
        missMuch(lagging);
        nodes.forEach(this::isolate);
        draft.add(ActionKind.MEND_BOTH, candidate, late);
        draft.add(ActionKind.PUT, candidate, 1 + draft.random.nextLong(10));
        draft.pass(TIMEOUT_MILLIS / 20, TIMEOUT_MILLIS / 5);
        if (!draft.oneIn(4)) {
            draft.add(ActionKind.CRASH, candidate);
            draft.add(ActionKind.START, candidate);
        }
        List<Long> voters = rest.subList(0, settings.quorums().read() - 2);
        voters.forEach(voter -> draft.add(ActionKind.MEND_BOTH, candidate, voter));
        draft.add(ActionKind.SLOW_LOG, late, candidate, draft.random.nextLong(8 * TIMEOUT_MILLIS, 14 * TIMEOUT_MILLIS));
        draft.pass(2 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        voters.forEach(voter -> draft.add(ActionKind.CUT_BOTH, candidate, voter));
        // Nothing asks for another promise, which would count instead.
        draft.add(ActionKind.CUT, candidate, late);
        for (long one : rest) {
            rest.stream().filter(other -> one < other).forEach(other -> draft.add(ActionKind.MEND_BOTH, one, other));
        }
        draft.pass(2 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        draft.add(ActionKind.MEND_BOTH, lagging, rest.get(draft.random.nextInt(rest.size())));
        draft.pass(TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        draft.add(ActionKind.MEND_BOTH, lagging, candidate);
        draft.pass(TIMEOUT_MILLIS, 8 * TIMEOUT_MILLIS);
        draft.add(ActionKind.MEND, candidate, late);
        draft.pass(TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        draft.add(ActionKind.HEAL);
    }

    /**
     * The first leader is cut off with a long undecided end. It returns when the second one crashes, perhaps before the others
     * learn what it has just decided. No quorum is left without the first leader, which may crash after it has promised and
     * before it has the log of the third one.
     */
    private void returnWithLongEnd() {
        long first = nodes.getFirst();
        List<Long> others = new ArrayList<>(nodes.subList(1, nodes.size()));
        // Any of them may lead next.
        long second = others.remove(draft.random.nextInt(others.size()));
        draft.pass(3 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        isolate(first);
        draft.add(ActionKind.PUT, first, 1 + draft.random.nextLong(20));
        draft.pass(2 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        long pause = draft.logarithmic(1, TIMEOUT_MILLIS / 10);
        for (int i = draft.random.nextInt(8); i >= 0; i--) {
            draft.add(ActionKind.PUT, second, 1);
            draft.passUpTo(2 * pause);
        }
        draft.add(ActionKind.CRASH, second);
        int voters = Math.min(others.size(), settings.quorums().read() - 1);
        others.subList(voters, others.size()).forEach(this::isolate);
        boolean restarts = draft.oneIn(2);
        for (long voter : others.subList(0, voters)) {
            draft.add(ActionKind.MEND_BOTH, first, voter);
            if (restarts) {
                draft.add(ActionKind.SLOW_LOG, voter, first, draft.random.nextLong(1, TIMEOUT_MILLIS));
            }
        }
        draft.pass(TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        if (restarts) {
            draft.add(ActionKind.CRASH, first);
            draft.add(ActionKind.START, first);
            draft.pass(TIMEOUT_MILLIS, 2 * TIMEOUT_MILLIS);
        }
    }

    /** Leadership moves again and again while leader-only work runs that a handover waits for. */
    private void moveDuringWork() {
        long drainMillis = Math.max(2, settings.drainNanos() / 1_000_000);
        draft.pass(3 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        for (int i = 3 + draft.random.nextInt(6); i > 0; i--) {
            nodes.forEach(pid -> draft.add(ActionKind.WORK, pid, draft.random.nextLong(1, drainMillis)));
            draft.passUpTo(3);
            for (int from = 0; from < nodes.size(); from++) {
                draft.add(ActionKind.TRANSFER, nodes.get(from), nodes.get((from + 1) % nodes.size()));
            }
            draft.passUpTo(TIMEOUT_MILLIS);
        }
    }

    /** A node misses the first leader and what it decides, and has learnt only some of that when it is cut off again. */
    private void missMuch(long pid) {
        draft.passUpTo(2 * TIMEOUT_MILLIS);
        isolate(pid);
        draft.pass(3 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        for (int i = 2 + draft.random.nextInt(4); i > 0; i--) {
            draft.add(ActionKind.PUT, nodes.getFirst(), 10 + draft.random.nextLong(20));
            draft.passUpTo(TIMEOUT_MILLIS / 5);
        }
        draft.add(ActionKind.HEAL);
        long slowMillis = draft.random.nextLong(1, TIMEOUT_MILLIS / 5);
        nodes.stream()
                .filter(other -> other != pid)
                .forEach(other -> draft.add(ActionKind.SLOW_LOG, other, pid, slowMillis));
        draft.pass(TIMEOUT_MILLIS / 10, TIMEOUT_MILLIS / 2);
    }

    /**
     * Some members never met. One of them is left behind in a configuration that has ended, and another loses its disk, which
     * believes its settings then, and reaches only the one that was left behind.
     */
    private void loseDiskInChangeOfMembers() {
        long behind = nodes.get(1);
        long forgetful = nodes.get(2);
        if (!draft.oneIn(4)) {
            draft.add(ActionKind.CUT_BOTH, behind, forgetful);
        }
        draft.pass(3 * TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        isolate(behind);
        draft.passUpTo(TIMEOUT_MILLIS);
        long[] members = LongStream.rangeClosed(1, settings.nodes() + settings.spares())
                .filter(pid -> pid != behind)
                .toArray();
        draft.add(ActionKind.RECONFIGURE, majority(members));
        draft.pass(TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS);
        if (!draft.oneIn(4)) {
            isolate(forgetful);
        }
        draft.add(ActionKind.MEND_BOTH, behind, forgetful);
        draft.passUpTo(10);
        draft.add(ActionKind.REPLACE_DISK, forgetful);
        draft.pass(TIMEOUT_MILLIS, 6 * TIMEOUT_MILLIS);
        draft.add(ActionKind.PUT, behind, 2);
        draft.add(ActionKind.PUT, forgetful, 2);
    }

    private static long[] majority(long[] members) {
        long quorum = members.length / 2 + 1L;
        return LongStream.concat(LongStream.of(quorum, quorum), LongStream.of(members))
                .toArray();
    }

    private void isolate(long pid) {
        draft.add(ActionKind.ISOLATE, pid);
    }
}
