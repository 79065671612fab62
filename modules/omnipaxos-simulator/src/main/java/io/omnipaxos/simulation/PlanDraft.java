package io.omnipaxos.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A plan that is being drawn, action after action, and the chance that it is drawn with. */
final class PlanDraft {

    static final long TIMEOUT_MILLIS = SimulationSettings.ELECTION_TIMEOUT.toMillis();

    final SplittableRandom random;
    private final List<Action> actions = new ArrayList<>();
    private long now;

    PlanDraft(SplittableRandom random) {
        this.random = random;
    }

    List<Action> actions() {
        return actions;
    }

    void add(ActionKind kind, long... arguments) {
        actions.add(Action.at(now, kind, arguments));
    }

    /** What follows happens later by any time from 0 to this, in milliseconds. */
    void passUpTo(long millis) {
        now += random.nextLong(1 + millis);
    }

    /** What follows happens later by a time in this range, in milliseconds. */
    void pass(long least, long most) {
        now += random.nextLong(least, most + 1);
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /** As often between 1 and 10 as between 10 and 100. */
    long logarithmic(long least, long most) {
        return (long) (least * Math.pow((double) most / least, random.nextDouble()));
    }
}
