package io.omnipaxos.spring.observation;

import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;
import io.omnipaxos.spring.observation.OmniPaxosObservation.ExclusiveLowKeys;

/** Names and tags of {@link OmniPaxosObservation#EXCLUSIVE}. Declare a bean of this type to override the defaults. */
public interface ExclusiveObservationConvention extends ObservationConvention<ExclusiveContext> {

    @Override
    default String getName() {
        return "omnipaxos.exclusive";
    }

    @Override
    default String getContextualName(ExclusiveContext context) {
        return "omnipaxos exclusive";
    }

    @Override
    default KeyValues getLowCardinalityKeyValues(ExclusiveContext context) {
        return KeyValues.of(
                ExclusiveLowKeys.METHOD.withValue(context.method()),
                ExclusiveLowKeys.OUTCOME.withValue(context.outcome()));
    }

    @Override
    default boolean supportsContext(Observation.Context context) {
        return context instanceof ExclusiveContext;
    }
}
