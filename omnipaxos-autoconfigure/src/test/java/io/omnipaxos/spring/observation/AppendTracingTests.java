package io.omnipaxos.spring.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.TracingAwareMeterObservationHandler;
import io.micrometer.tracing.handler.TracingObservationHandler;
import io.micrometer.tracing.test.simple.SimpleSpan;
import io.micrometer.tracing.test.simple.SimpleTracer;
import io.omnipaxos.node.Committed;
import io.omnipaxos.spring.autoconfigure.OmniPaxosObservationAutoConfiguration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class AppendTracingTests {

    private static final Committed COMMITTED = new Committed(7, new byte[0]);

    private final SimpleTracer tracer = new SimpleTracer();
    private final MeterRegistry meters = new SimpleMeterRegistry();

    private final ObservationRegistry registry = ObservationRegistry.create();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosObservationAutoConfiguration.class))
            .withBean(SimpleTracer.class, () -> tracer)
            .withBean(DefaultTracingObservationHandler.class, () -> new DefaultTracingObservationHandler(tracer))
            .withBean(ObservationRegistry.class, () -> registry);

    /** Groups the handlers as Spring Boot does. Its tracing module would affect all other tests of this one. */
    private Activities activities(ApplicationContext context) {
        ObservationHandler<?>[] tracing = context.getBeanProvider(TracingObservationHandler.class)
                .orderedStream()
                .toArray(ObservationHandler<?>[]::new);
        registry.observationConfig()
                .observationHandler(new FirstMatchingCompositeObservationHandler(tracing))
                .observationHandler(new TracingAwareMeterObservationHandler<>(
                        DefaultMeterObservationHandler.builder(meters)
                                .includeActiveObservationLongTaskTimer(true)
                                .build(),
                        tracer));
        return context.getBean(Activities.class);
    }

    @Test
    void appendOutsideATraceIsTimedButStartsNoTrace() {
        runner.run(context -> {
            Activities activities = activities(context);

            activities
                    .append(3, () -> CompletableFuture.completedFuture(COMMITTED))
                    .join();
            assertThat(activities.append(3, () -> CompletableFuture.failedFuture(new IllegalStateException())))
                    .isCompletedExceptionally();

            assertThat(tracer.getSpans()).isEmpty();
            assertThat(meters.get("omnipaxos.append").timers())
                    .extracting(Timer::count)
                    .containsExactly(1L, 1L);
        });
    }

    @Test
    void appendInATraceIsAChildSpanThatEndsWithItsAnswer() {
        runner.run(context -> {
            Activities activities = activities(context);
            CompletableFuture<Committed> answer = new CompletableFuture<>();

            Observation.createNotStarted("request", registry)
                    .observe(() -> activities.append(3, () -> answer))
                    .getNow(COMMITTED);
            answer.complete(COMMITTED);

            assertThat(tracer.getSpans()).hasSize(2);
            SimpleSpan append = tracer.getSpans().getLast();
            assertThat(append.getParentId())
                    .isEqualTo(tracer.getSpans().getFirst().getSpanId());
            assertThat(append.getTags()).containsEntry("index", "7");
        });
    }
}
