package io.omnipaxos.internal.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.TracingObservationHandler;
import io.omnipaxos.spring.observation.AppendContext;
import java.util.function.Supplier;
import org.springframework.core.Ordered;

/**
 * Keeps an append outside any trace from starting one, as the library's bookkeeping would several times for each run of a job.
 * Spring Boot calls only the first tracing handler that supports an observation, and this one creates no span. Meters are unaffected.
 */
public final class UntracedAppends implements TracingObservationHandler<Observation.Context>, Ordered {

    private final Supplier<Tracer> tracer;

    public UntracedAppends(Supplier<Tracer> tracer) {
        this.tracer = tracer;
    }

    /** Called for each event, on any thread, so the decision of the start is kept. */
    @Override
    public boolean supportsContext(Observation.Context context) {
        if (!(context instanceof AppendContext)) {
            return false;
        }
        TracingContext started = context.get(TracingContext.class);
        return started != null
                ? started.getSpan() == null
                : context.getParentObservation() == null && getTracer().currentSpan() == null;
    }

    /** The handler of meters requires a tracing context. */
    @Override
    public void onStart(Observation.Context context) {
        context.put(TracingContext.class, new TracingContext());
    }

    @Override
    public void onError(Observation.Context context) {}

    @Override
    public void onEvent(Observation.Event event, Observation.Context context) {}

    @Override
    public Tracer getTracer() {
        return tracer.get();
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
