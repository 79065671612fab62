package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.integration.adapters.LeaderLifecycles;
import io.omnipaxos.internal.operations.actuate.OmniPaxosHealthIndicator;
import io.omnipaxos.internal.operations.actuate.OmniPaxosSyncHealthIndicator;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/** Auto-configuration for the health indicator {@code omnipaxos}, which is in no probe group by default. */
@AutoConfiguration(
        after = OmniPaxosAutoConfiguration.class,
        beforeName =
                "org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration")
@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("omnipaxos")
@ConditionalOnBean(RestartableNode.class)
public final class OmniPaxosHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "omnipaxosHealthIndicator")
    OmniPaxosHealthIndicator omnipaxosHealthIndicator(
            RestartableNode omniPaxosNode,
            DerivedSettings omniPaxosDerivedSettings,
            ObjectProvider<Coordinator> omniPaxosCoordinator,
            ObjectProvider<LeaderLifecycles> omniPaxosLeaderLifecycles,
            ObjectProvider<ScheduledJobs> omniPaxosScheduledJobs,
            RunOnceRecords omniPaxosRunOnceRecords) {
        return new OmniPaxosHealthIndicator(
                omniPaxosNode::status,
                omniPaxosNode::joining,
                omniPaxosNode::failure,
                omniPaxosDerivedSettings.leaderlessAfter(),
                omniPaxosDerivedSettings.mode().expectsSingleMember(),
                omniPaxosCoordinator.getIfAvailable(),
                omniPaxosLeaderLifecycles.getIfAvailable(),
                omniPaxosScheduledJobs.getIfAvailable(),
                omniPaxosRunOnceRecords::describeUnfinished);
    }

    /** Opt-in, because it also makes the overall health fail while the node catches up. */
    @Bean
    @Conditional(PropertyCondition.SyncIndicatorMayBeEnabled.class)
    @ConditionalOnMissingBean(name = "omnipaxosSyncHealthIndicator")
    @Nullable
    OmniPaxosSyncHealthIndicator omnipaxosSyncHealthIndicator(RestartableNode omniPaxosNode, Environment environment) {
        boolean enabled = Boolean.parseBoolean(environment.getProperty(PropertyCondition.SYNC_INDICATOR));
        return enabled ? new OmniPaxosSyncHealthIndicator(omniPaxosNode) : null;
    }
}
