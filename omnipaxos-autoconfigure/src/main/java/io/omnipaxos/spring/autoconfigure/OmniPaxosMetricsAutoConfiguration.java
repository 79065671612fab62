package io.omnipaxos.spring.autoconfigure;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.operations.metrics.JobMeters;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.spring.work.LeaderTasks;
import io.omnipaxos.internal.spring.work.TaskMeters;
import io.omnipaxos.spring.metrics.CoordinationMeters;
import io.omnipaxos.spring.metrics.NodeMeters;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Auto-configuration for the meters of the node. Never lazy: nobody asks for them but the registry. */
@AutoConfiguration(
        after = OmniPaxosAutoConfiguration.class,
        afterName = "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration")
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnSingleCandidate(MeterRegistry.class)
@ConditionalOnBean(RestartableNode.class)
@Lazy(false)
public final class OmniPaxosMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @Nullable
    JobMeters omniPaxosJobMeters(MeterRegistry registry, ObjectProvider<ScheduledJobs> omniPaxosScheduledJobs) {
        ScheduledJobs jobs = omniPaxosScheduledJobs.getIfAvailable();
        return jobs == null ? null : new JobMeters(registry, jobs);
    }

    @Bean
    @ConditionalOnMissingBean
    NodeMeters omniPaxosNodeMeters(
            MeterRegistry registry, RestartableNode omniPaxosNode, LeaderOnlyCalls omniPaxosLeaderOnlyCalls) {
        return new NodeMeters(registry, omniPaxosNode::status, omniPaxosLeaderOnlyCalls);
    }

    @Bean
    @ConditionalOnBean(LeaderTasks.class)
    @ConditionalOnMissingBean
    TaskMeters omniPaxosTaskMeters(MeterRegistry registry, LeaderTasks omniPaxosLeaderTasks) {
        return new TaskMeters(registry, omniPaxosLeaderTasks);
    }

    @Bean
    @ConditionalOnBean(Coordinator.class)
    @ConditionalOnMissingBean
    CoordinationMeters omniPaxosCoordinationMeters(MeterRegistry registry, Coordinator omniPaxosCoordinator) {
        return new CoordinationMeters(registry, omniPaxosCoordinator);
    }
}
