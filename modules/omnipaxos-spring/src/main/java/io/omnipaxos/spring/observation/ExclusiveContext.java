package io.omnipaxos.spring.observation;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;

/** An observed call of an {@code @Exclusive} method. */
public final class ExclusiveContext extends Observation.Context {

    private final String method;
    private volatile String outcome = KeyValue.NONE_VALUE;

    public ExclusiveContext(String method) {
        this.method = method;
    }

    /** Returns the name of the bean's class, a dot and the method's name. */
    public String method() {
        return method;
    }

    /** Returns a value of {@link OmniPaxosObservation.ExclusiveLowKeys#OUTCOME}. */
    public String outcome() {
        return outcome;
    }

    public void setOutcome(String outcome) {
        this.outcome = outcome;
    }
}
