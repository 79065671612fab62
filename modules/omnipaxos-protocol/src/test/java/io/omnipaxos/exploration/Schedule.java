package io.omnipaxos.exploration;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A setup and its disturbances, written as in {@code 3/2/2 extended: +0 cut 1-2 2-3; +7 restart 1}. */
record Schedule(Setup setup, List<Step> steps) {

    /** @param moments how often the cluster {@linkplain Cluster#advance advances} between the previous step and this one */
    record Step(int moments, Disturbance disturbance) {

        @Override
        public String toString() {
            return "+" + moments + " " + disturbance;
        }
    }

    static Schedule of(Setup setup) {
        return new Schedule(setup, List.of());
    }

    Schedule then(int moments, Disturbance disturbance) {
        List<Step> longer = new ArrayList<>(steps);
        longer.add(new Step(moments, disturbance));
        return new Schedule(setup, List.copyOf(longer));
    }

    /** Takes a new cluster to the state just after the last step. */
    void playOn(Cluster cluster) {
        if (!setup.has(Setup.Option.COLD)) {
            cluster.warmUp();
        }
        for (Step step : steps) {
            for (int moment = 0; moment < step.moments(); moment++) {
                cluster.advance();
            }
            step.disturbance().applyTo(cluster);
        }
    }

    /** Runs the whole schedule on a new cluster, as a search does, and throws a {@link Counterexample} if a check fails. */
    void checkOn(Cluster cluster) {
        try {
            playOn(cluster);
            Liveness.check(cluster, this);
        } catch (RuntimeException failure) {
            throw new Counterexample(this, failure);
        }
    }

    @Override
    public String toString() {
        return setup + ":" + steps.stream().map(step -> " " + step).collect(Collectors.joining(";"));
    }
}
