package io.omnipaxos.internal.integration.redis.fencing;

import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** Refuses a Redis that may throw tokens away to make room. */
public final class EvictionCheck {

    private static final Logger LOG = LoggerFactory.getLogger(EvictionCheck.class);

    private final RedisConnectionFactory connections;

    public EvictionCheck(RedisConnectionFactory connections) {
        this.connections = connections;
    }

    /**
     * Checks the policy, if Redis permits that.
     *
     * @throws InvalidDataAccessResourceUsageException if it may evict a token
     */
    public void run() {
        String policy = policyForAllKeys();
        if (policy != null) {
            throw new InvalidDataAccessResourceUsageException(
                    "Nothing was written, because maxmemory-policy of Redis is " + policy
                            + ": a fencing token may be evicted like any key, and an older leader could then write. Set it to noeviction or to"
                            + " a volatile- policy");
        }
    }

    private @Nullable String policyForAllKeys() {
        try (RedisConnection connection = connections.getConnection()) {
            Properties memory = connection.serverCommands().info("memory");
            // In a cluster the names have the node in front.
            return memory == null
                    ? null
                    : memory.stringPropertyNames().stream()
                            .filter(name -> name.endsWith("maxmemory_policy"))
                            .map(memory::getProperty)
                            .filter(value -> value.startsWith("allkeys"))
                            .findFirst()
                            .orElse(null);
        } catch (DataAccessResourceFailureException | QueryTimeoutException unavailable) {
            throw unavailable;
        } catch (RuntimeException failure) {
            LOG.info("maxmemory-policy of Redis cannot be checked; it must not evict keys without expiry", failure);
            return null;
        }
    }
}
