package io.omnipaxos.spring.autoconfigure;

import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.omnipaxos.internal.spring.observation.ExclusiveObservations;
import io.omnipaxos.internal.spring.observation.ObservedActivities;
import io.omnipaxos.internal.spring.observation.UntracedAppends;
import io.omnipaxos.spring.observation.Activities;
import io.omnipaxos.spring.observation.AppendObservationConvention;
import io.omnipaxos.spring.observation.CallbackObservationConvention;
import io.omnipaxos.spring.observation.ExclusiveObservationConvention;
import io.omnipaxos.spring.observation.HandoverObservationConvention;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.util.function.SingletonSupplier;

/** Auto-configuration for the observations of the node, and through them for their timers and traces. */
@AutoConfiguration(
        after = OmniPaxosAutoConfiguration.class,
        afterName = "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration")
@ConditionalOnClass(ObservationRegistry.class)
@ConditionalOnBean(ObservationRegistry.class)
public final class OmniPaxosObservationAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(Activities.class)
    ObservedActivities omniPaxosObservedActivities(
            ObservationRegistry registry,
            ObjectProvider<AppendObservationConvention> append,
            ObjectProvider<CallbackObservationConvention> callback,
            ObjectProvider<HandoverObservationConvention> handover) {
        return new ObservedActivities(
                registry, append.getIfAvailable(), callback.getIfAvailable(), handover.getIfAvailable());
    }

    @Bean
    ExclusiveObservations omniPaxosExclusiveObservations(
            ObservationRegistry registry, ObjectProvider<ExclusiveObservationConvention> convention) {
        return new ExclusiveObservations(registry, convention.getIfAvailable());
    }

    @AutoConfiguration
    @ConditionalOnClass(Tracer.class)
    static class Tracing {

        @Bean
        UntracedAppends omniPaxosUntracedAppends(ObjectProvider<Tracer> tracer) {
            return new UntracedAppends(SingletonSupplier.of(() -> tracer.getIfUnique(() -> Tracer.NOOP)));
        }
    }
}
