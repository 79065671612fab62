package io.omnipaxos.spring.redis;

import io.omnipaxos.internal.integration.redis.fencing.CommandTimeLimit;
import io.omnipaxos.internal.integration.redis.fencing.EvictionCheck;
import io.omnipaxos.internal.integration.redis.fencing.TokenGuard;
import io.omnipaxos.internal.spring.names.CurrentWork;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * Redis writes that carry the fencing token of the current leader-only work. Redis rejects a token that is older than
 * the newest it has seen, so a leader that was replaced during a pause can no longer write. Thread-safe.
 *
 * <p>The newest token is stored for each resource, so use one resource name for keys that belong together. Only writes
 * through this class are fenced.
 *
 * <p>The token is stored without expiry in <code>omnipaxos:&lt;cluster-id&gt;:token:{&lt;resource&gt;}</code>, so a new
 * leader's first write needs free memory. Each client's latest writes are recorded for ten minutes, so that a command
 * that the driver resends runs once. It can run twice if the Redis user cannot access those keys, or if a script only
 * deletes while Redis is out of memory.
 *
 * <p>Pipelines and transactions are rejected; for several atomic writes, pass a script to {@link FencedResource#execute}. After
 * {@link FencedResource#claim}, read the state from the master. A call of the bean times out after half of
 * {@code omnipaxos.handover.drain-timeout}. The application's own retry is a new write.
 *
 * <p>A flush, an {@code allkeys-} eviction policy or a failover to a stale replica loses tokens. The Redis user needs {@code ~omnipaxos:*},
 * {@code +eval}, {@code +evalsha}, {@code +get}, {@code +set}, {@code +hget}, {@code +hset}, {@code +pexpire}, and the application's own
 * keys and commands.
 */
public final class FencedRedisOperations {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    private final TokenGuard guard;
    private final LongSupplier tokens;
    private final CommandTimeLimit limit;
    private final EvictionCheck eviction;
    private volatile boolean checked;

    /**
     * Creates the operations without connecting to Redis.
     *
     * @param clusterId separates this cluster's tokens from those of other clusters
     */
    public FencedRedisOperations(RedisConnectionFactory connections, Leadership leadership, String clusterId) {
        this(connections, leadership, clusterId, DEFAULT_TIMEOUT);
    }

    /**
     * Creates the operations without connecting to Redis.
     *
     * @param clusterId separates this cluster's tokens from those of other clusters
     * @param timeout how long a write waits for Redis, if the client does not give up earlier; should be shorter than
     *     the drain timeout
     */
    public FencedRedisOperations(
            RedisConnectionFactory connections, Leadership leadership, String clusterId, Duration timeout) {
        this(connections, () -> leadership.fencingToken(), clusterId, timeout);
    }

    /** Creates operations that use the token of the innermost leadership or bound lock, with or without a name. */
    public FencedRedisOperations(
            RedisConnectionFactory connections,
            Leadership leadership,
            Leaderships leaderships,
            String clusterId,
            Duration timeout) {
        this(connections, new CurrentWork(leadership, leaderships)::fencingToken, clusterId, timeout);
    }

    private FencedRedisOperations(
            RedisConnectionFactory connections, LongSupplier tokens, String clusterId, Duration timeout) {
        this.limit = new CommandTimeLimit(timeout);
        this.guard = new TokenGuard(connections, "omnipaxos:" + clusterId + ":token:", limit);
        this.tokens = tokens;
        this.eviction = new EvictionCheck(connections);
    }

    /**
     * Returns the operations on a resource. In a Redis Cluster, each key must either equal the resource name or contain
     * it in braces, as in {@code {settlements}:progress}.
     *
     * @param resource a name of your choice, without braces
     * @throws IllegalArgumentException if it is blank or has braces
     */
    public FencedResource on(String resource) {
        if (resource.isBlank() || resource.contains("{") || resource.contains("}")) {
            throw new IllegalArgumentException("a resource is named without braces, as in settlements, not '" + resource
                    + "'; the braces belong in its keys");
        }
        return new FencedResource(resource, tokens, guard, this::checkServer);
    }

    private void checkServer() {
        if (!checked) {
            limit.run(() -> {
                eviction.run();
                return null;
            });
            checked = true;
        }
    }
}
