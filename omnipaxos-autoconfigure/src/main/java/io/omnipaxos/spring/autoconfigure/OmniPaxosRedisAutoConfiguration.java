package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.integration.redis.LeaderPublication;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.redis.FencedRedisOperations;
import java.time.Clock;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** Auto-configuration for what needs Spring Data Redis. Connects to nothing that is not asked for. */
@AutoConfiguration(
        after = OmniPaxosAutoConfiguration.class,
        afterName = "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration")
@ConditionalOnClass(RedisConnectionFactory.class)
@ConditionalOnSingleCandidate(RedisConnectionFactory.class)
@ConditionalOnBean({Leadership.class, OmniPaxosConfig.class})
public final class OmniPaxosRedisAutoConfiguration {

    private static final Duration LONGEST_COMMAND = Duration.ofSeconds(5);

    @Bean
    @ConditionalOnMissingBean
    FencedRedisOperations omniPaxosFencedRedisOperations(
            RedisConnectionFactory connections,
            Leadership omniPaxosLeadership,
            ObjectProvider<Leaderships> omniPaxosLeaderships,
            OmniPaxosConfig properties,
            ObjectProvider<NodeSettings> omniPaxosNodeSettings) {
        NodeSettings node = omniPaxosNodeSettings.getIfAvailable();
        Duration drain = node == null ? properties.handover().drainTimeout() : node.drainTimeout();
        // Where work is interrupted at once, a command still needs time.
        Duration timeout = drain.isZero() ? LONGEST_COMMAND : drain.dividedBy(2);
        return new FencedRedisOperations(
                connections,
                omniPaxosLeadership,
                NamesConfiguration.orNone(omniPaxosLeaderships),
                properties.clusterId(),
                timeout);
    }

    /** Never lazy: nobody asks for it. */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean
    @ConditionalOnBean(RestartableNode.class)
    @Conditional(PropertyCondition.LeaderIsPublished.class)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    LeaderPublication omniPaxosLeaderPublication(
            RedisConnectionFactory connections,
            NodeSettings omniPaxosNodeSettings,
            RestartableNode omniPaxosNode,
            AdvertisedUrls omniPaxosAdvertisedUrls) {
        return new LeaderPublication(
                connections,
                omniPaxosNodeSettings.clusterId(),
                omniPaxosNodeSettings.pid(),
                () -> omniPaxosNode.status().filter(NodeStatus::isLeader).map(NodeStatus::fencingToken),
                omniPaxosAdvertisedUrls,
                omniPaxosNodeSettings.leaseDuration(),
                Clock.systemUTC());
    }
}
