package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.PlanDraft.TIMEOUT_MILLIS;

/** Draws a plan in which an operator lengthens and shortens timeouts node by node, while nodes restart and links fail. */
final class RandomTimeouts {

    private static final int SEED_SHARE = 20;

    private final PlanDraft draft;
    private final int nodes;
    private final long longMillis;

    private RandomTimeouts(int nodes, PlanDraft draft) {
        this.draft = draft;
        this.nodes = nodes;
        this.longMillis = draft.logarithmic(2 * TIMEOUT_MILLIS, 10 * TIMEOUT_MILLIS);
    }

    /** Whether a seed gets such a plan. Draws nothing, so it does not affect the plans of other seeds. */
    static boolean isFor(long seed) {
        return Math.floorMod(seed, SEED_SHARE) == SEED_SHARE - 2;
    }

    static Scenario of(SimulationSettings settings, PlanDraft draft) {
        new RandomTimeouts(settings.nodes(), draft).draw();
        return new Scenario(settings, draft.actions());
    }

    private void draw() {
        for (long pid = 1; pid <= nodes; pid++) {
            setTimeouts(pid, draft.oneIn(8) ? TIMEOUT_MILLIS : longMillis);
        }
        draft.pass(2 * longMillis, 4 * longMillis);
        for (int updates = 1 + draft.random.nextInt(2); updates > 0; updates--) {
            update(draft.oneIn(4) ? draft.logarithmic(TIMEOUT_MILLIS, longMillis) : TIMEOUT_MILLIS);
        }
        restart(anyNode());
        draft.add(ActionKind.CRASH, anyNode());
    }

    /** The node with the highest pid usually leads, and keeps its former timeouts longest. */
    private void update(long millis) {
        if (draft.oneIn(2)) {
            draft.add(ActionKind.ISOLATE, nodes);
        }
        long pace = draft.logarithmic(10, longMillis);
        for (long pid = 1; pid < nodes; pid++) {
            setTimeouts(pid, millis);
            restart(pid);
            draft.passUpTo(pace);
        }
        // Only a second restart depends on what a process with the new timeouts has stored.
        for (long pid = 1; pid < nodes; pid++) {
            if (!draft.oneIn(4)) {
                restart(pid);
            }
        }
        draft.passUpTo(longMillis);
        if (!draft.oneIn(4)) {
            setTimeouts(nodes, millis);
            restart(nodes);
        }
        draft.add(ActionKind.HEAL);
        draft.passUpTo(4 * longMillis);
    }

    private void setTimeouts(long pid, long millis) {
        long lease = draft.oneIn(4) ? Math.max(TIMEOUT_MILLIS, millis * 3 / 4) : millis;
        draft.add(ActionKind.SET_TIMEOUTS, pid, millis, lease);
    }

    private void restart(long pid) {
        draft.add(ActionKind.PUT, anyNode(), 1);
        draft.add(draft.oneIn(2) ? ActionKind.CRASH : ActionKind.POWER_CUT, pid);
        draft.passUpTo(TIMEOUT_MILLIS / 10);
        draft.add(ActionKind.START, pid);
    }

    private long anyNode() {
        return 1 + draft.random.nextLong(nodes);
    }
}
