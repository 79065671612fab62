package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.integration.redis.RedisStorageSettings;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig.RedisStorage;
import io.omnipaxos.spring.node.StorageFactory;
import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** Auto-configuration for the storage in Redis, ahead of the one for all other storages. */
@AutoConfiguration(
        before = OmniPaxosAutoConfiguration.class,
        afterName = "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration")
@Conditional({
    PropertyCondition.Enabled.class,
    PropertyCondition.EmbeddedMode.class,
    PropertyCondition.StorageInRedis.class
})
@ConditionalOnClass(RedisConnectionFactory.class)
@ConditionalOnSingleCandidate(RedisConnectionFactory.class)
public final class OmniPaxosRedisStorageAutoConfiguration {

    /** Lazy: where the auto-configuration of the node is excluded, nobody asks for it and what it needs is missing. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    StorageFactory omniPaxosStorageFactory(
            RedisConnectionFactory connections, NodeSettings omniPaxosNodeSettings, OmniPaxosConfig properties) {
        RedisStorage redis = properties.storage().redis();
        Duration extended = DerivedSettings.maxLease(properties, omniPaxosNodeSettings);
        RedisStorageSettings settings = new RedisStorageSettings(
                redis.keyPrefix(),
                omniPaxosNodeSettings.clusterId(),
                omniPaxosNodeSettings.pid(),
                extended.isZero() ? omniPaxosNodeSettings.leaseDuration() : extended,
                redis.commandTimeout(),
                redis.ownerTimeout(),
                redis.acceptDataLoss());
        return () -> io.omnipaxos.internal.integration.redis.RedisStorage.open(connections, settings);
    }
}
