package io.omnipaxos.simulation;

import java.util.SplittableRandom;

/**
 * Partial partitions that move: links are cut and mended one by one while others stay as they are. Knows which it has cut
 * so far.
 */
final class MovingCuts {

    private final SplittableRandom random;
    private final int nodes;
    private final boolean[][] cut;

    /** @param nodes how many there are, with pids from 1 */
    MovingCuts(SplittableRandom random, int nodes) {
        this.random = random;
        this.nodes = nodes;
        this.cut = new boolean[nodes + 1][nodes + 1];
    }

    /** What leads from the present cuts to others. */
    void move(PlanDraft draft) {
        switch (random.nextInt(8)) {
            case 0, 1 -> turn(draft, 1 + random.nextInt(2));
            case 2 -> to(draft, new boolean[nodes + 1][nodes + 1]);
            case 3 -> to(draft, bridge());
            default -> to(draft, some());
        }
    }

    /** Some links, often the whole way between two nodes, are cut if they were whole, and mended if they were cut. */
    private void turn(PlanDraft draft, int links) {
        boolean[][] target = new boolean[nodes + 1][];
        for (int from = 0; from <= nodes; from++) {
            target[from] = cut[from].clone();
        }
        for (int i = 0; i < links && nodes > 1; i++) {
            int from = 1 + random.nextInt(nodes);
            int to = 1 + (from + random.nextInt(nodes - 1)) % nodes;
            target[from][to] = !cut[from][to];
            if (random.nextInt(4) > 0) {
                target[to][from] = target[from][to];
            }
        }
        to(draft, target);
    }

    /** Any links, few or many. */
    private boolean[][] some() {
        boolean[][] target = new boolean[nodes + 1][nodes + 1];
        double share = 0.1 + 0.7 * random.nextDouble();
        for (int a = 1; a <= nodes; a++) {
            for (int b = a + 1; b <= nodes; b++) {
                target[a][b] = random.nextDouble() < share;
                target[b][a] = target[a][b];
            }
        }
        return target;
    }

    /** Two sides that reach one another only through one node. */
    private boolean[][] bridge() {
        boolean[][] target = new boolean[nodes + 1][nodes + 1];
        long sides = random.nextLong();
        int between = 1 + random.nextInt(nodes);
        for (int a = 1; a <= nodes; a++) {
            for (int b = 1; b <= nodes; b++) {
                target[a][b] = a != between && b != between && (sides >> a & 1) != (sides >> b & 1);
            }
        }
        return target;
    }

    private void to(PlanDraft draft, boolean[][] target) {
        for (int a = 1; a <= nodes; a++) {
            for (int b = a + 1; b <= nodes; b++) {
                boolean there = target[a][b] != cut[a][b];
                boolean back = target[b][a] != cut[b][a];
                if (there && back && target[a][b] == target[b][a]) {
                    draft.add(target[a][b] ? ActionKind.CUT_BOTH : ActionKind.MEND_BOTH, a, b);
                } else {
                    if (there) {
                        change(draft, a, b, target[a][b]);
                    }
                    if (back) {
                        change(draft, b, a, target[b][a]);
                    }
                }
                cut[a][b] = target[a][b];
                cut[b][a] = target[b][a];
            }
        }
    }

    private static void change(PlanDraft draft, int from, int to, boolean isCut) {
        draft.add(isCut ? ActionKind.CUT : ActionKind.MEND, from, to);
    }
}
