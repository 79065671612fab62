package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.actuate.Boot3HealthIndicator;
import io.omnipaxos.internal.adapters.LeaderLifecycles;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.node.RestartableNode;
import io.omnipaxos.internal.once.RunOnceRecords;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/** The health indicators of {@link OmniPaxosHealthAutoConfiguration} for Spring Boot 3. */
@AutoConfiguration(after = OmniPaxosAutoConfiguration.class)
@ConditionalOnClass(name = Boot3HealthIndicator.TYPE)
@ConditionalOnBean(RestartableNode.class)
@Conditional(OmniPaxosBoot3HealthAutoConfiguration.IndicatorIsEnabled.class)
@Import(OmniPaxosBoot3HealthAutoConfiguration.LeaderRegistrar.class)
public final class OmniPaxosBoot3HealthAutoConfiguration {

    /** A bean method could not declare the type, so Spring would create the node early to find it out. */
    private static void register(BeanDefinitionRegistry registry, String name, Class<?> factory) {
        if (!registry.containsBeanDefinition(name)) {
            RootBeanDefinition definition = new RootBeanDefinition(factory);
            definition.setAttribute(
                    FactoryBean.OBJECT_TYPE_ATTRIBUTE,
                    ClassUtils.resolveClassName(Boot3HealthIndicator.TYPE, factory.getClassLoader()));
            registry.registerBeanDefinition(name, definition);
        }
    }

    /** Spring Boot 3's own condition is not on the compile class path. */
    static final class IndicatorIsEnabled extends SpringBootCondition {

        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            String own = "management.health.omnipaxos.enabled";
            String name = environment.containsProperty(own) ? own : "management.health.defaults.enabled";
            boolean enabled = environment.getProperty(name, boolean.class, true);
            return new ConditionOutcome(enabled, "Property " + name + " is " + enabled);
        }
    }

    @AutoConfiguration
    @Conditional(PropertyCondition.SyncIndicatorIsEnabled.class)
    @Import(SyncRegistrar.class)
    static class SyncConfiguration {}

    static final class LeaderRegistrar implements ImportBeanDefinitionRegistrar {

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            register(registry, "omnipaxosHealthIndicator", Leader.class);
        }
    }

    static final class SyncRegistrar implements ImportBeanDefinitionRegistrar {

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            register(registry, "omnipaxosSyncHealthIndicator", Sync.class);
        }
    }

    static final class Leader extends Boot3HealthIndicator {

        Leader(
                RestartableNode node,
                DerivedSettings settings,
                ObjectProvider<Coordinator> coordinator,
                ObjectProvider<LeaderLifecycles> lifecycles,
                ObjectProvider<ScheduledJobs> jobs,
                RunOnceRecords runOnce) {
            super(
                    node,
                    settings.leaderlessAfter(),
                    settings.mode().expectsSingleMember(),
                    coordinator.getIfAvailable(),
                    lifecycles.getIfAvailable(),
                    jobs.getIfAvailable(),
                    runOnce::describeUnfinished);
        }
    }

    static final class Sync extends Boot3HealthIndicator {

        Sync(RestartableNode node) {
            super(node);
        }
    }
}
