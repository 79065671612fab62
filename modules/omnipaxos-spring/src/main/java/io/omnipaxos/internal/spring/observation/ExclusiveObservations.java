package io.omnipaxos.internal.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.observation.ExclusiveContext;
import io.omnipaxos.spring.observation.ExclusiveObservationConvention;
import io.omnipaxos.spring.observation.OmniPaxosObservation;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** Makes an observation of each exclusive call, with a child for its wait. */
public final class ExclusiveObservations implements ExclusiveObserver {

    private static final ExclusiveObservationConvention DEFAULT = new ExclusiveObservationConvention() {};

    private final ObservationRegistry registry;
    private final @Nullable ExclusiveObservationConvention convention;

    public ExclusiveObservations(ObservationRegistry registry, @Nullable ExclusiveObservationConvention convention) {
        this.registry = registry;
        this.convention = convention;
    }

    @Override
    public Call start(String method) {
        ExclusiveContext context = new ExclusiveContext(method);
        Observation call = OmniPaxosObservation.EXCLUSIVE.start(convention, DEFAULT, () -> context, registry);
        Observation wait = OmniPaxosObservation.EXCLUSIVE_WAIT
                .observation(registry)
                .parentObservation(call)
                .lowCardinalityKeyValue(OmniPaxosObservation.ExclusiveLowKeys.METHOD.withValue(method))
                .start();
        return new Observed(context, call, wait);
    }

    private record Observed(ExclusiveContext context, Observation call, Observation waiting) implements Call {

        @Override
        public void acquired() {
            waiting.stop();
        }

        @Override
        public void notAcquired(@Nullable Throwable failure) {
            waiting.stop();
            stop(
                    failure == null ? "taken" : failure instanceof LockException ? "unavailable" : outcome(failure),
                    failure);
        }

        @Override
        public Admission.Scope openScope() {
            return call.openScope()::close;
        }

        @Override
        public void ended(@Nullable Throwable failure, boolean lost) {
            stop(lost ? "lost" : outcome(failure), failure);
        }

        private static String outcome(@Nullable Throwable failure) {
            return failure == null ? "success" : failure instanceof CancellationException ? "cancelled" : "failure";
        }

        private void stop(String outcome, @Nullable Throwable failure) {
            context.setOutcome(outcome);
            if (failure != null && !(failure instanceof CancellationException)) {
                call.error(failure);
            }
            call.stop();
        }
    }
}
