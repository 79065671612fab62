package io.omnipaxos.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/** Scenarios that resemble another one. */
final class Variation {

    private static final double SLOWEST = 1.5;

    private final SplittableRandom random;
    private final Scenario original;

    private Variation(Scenario original, SplittableRandom random) {
        this.original = original;
        this.random = random;
    }

    /**
     * The same plan at other times and with the members in other places, under another seed.
     *
     * @param number which variation; the same for the same number
     */
    static Scenario of(Scenario original, long number) {
        Variation variation = new Variation(original, new SplittableRandom(number));
        List<Action> plan = variation.withOtherPids(variation.atOtherTimes(original.plan()));
        return new Scenario(original.settings().withSeed(number), plan);
    }

    /** What happens at once still does, in the same order; all other times between two actions are longer or shorter. */
    private List<Action> atOtherTimes(List<Action> plan) {
        List<Action> ordered = new ArrayList<>(plan);
        ordered.sort(Comparator.comparingLong(Action::atMillis));
        List<Action> moved = new ArrayList<>();
        long before = 0;
        long now = 0;
        for (Action action : ordered) {
            double factor = Math.pow(SLOWEST, 2 * random.nextDouble() - 1);
            now += Math.round((action.atMillis() - before) * factor);
            before = action.atMillis();
            moved.add(new Action(now, action.kind(), action.arguments()));
        }
        return moved;
    }

    /** Only members change places with one another, and only spares with spares. */
    private List<Action> withOtherPids(List<Action> plan) {
        int members = original.settings().nodes();
        List<Long> places = new ArrayList<>(shuffled(1, members));
        places.addAll(shuffled(members + 1L, original.settings().spares()));
        return plan.stream().map(action -> withPids(action, places)).toList();
    }

    private static Action withPids(Action action, List<Long> places) {
        List<Long> arguments = new ArrayList<>(action.arguments());
        for (int i = 0; i < arguments.size(); i++) {
            if (action.kind().isPid(i)) {
                arguments.set(i, places.get(arguments.get(i).intValue() - 1));
            }
        }
        return new Action(action.atMillis(), action.kind(), arguments);
    }

    private List<Long> shuffled(long first, int count) {
        List<Long> pids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            pids.add(random.nextInt(i + 1), first + i);
        }
        return pids;
    }
}
