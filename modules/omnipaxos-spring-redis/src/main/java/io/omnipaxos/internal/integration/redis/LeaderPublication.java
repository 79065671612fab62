package io.omnipaxos.internal.integration.redis;

import io.omnipaxos.internal.integration.redis.fencing.CommandTimeLimit;
import io.omnipaxos.internal.integration.redis.fencing.TokenGuard;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.StaleTokenException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.script.RedisScript;
import tools.jackson.databind.json.JsonMapper;

/**
 * Publishes the leader for readers outside the cluster. The leader writes itself as JSON to an expiring key, renews
 * that key, and sends a message on the channel of the same name at each change. The value is informational only and
 * grants no permission: a reader may see a former leader.
 *
 * <p>An earlier leader never replaces or deletes the value of a later one. Publication runs on a dedicated thread. A
 * Redis failure is logged once and has no other effect.
 */
@RegisterReflectionForBinding(LeaderPublication.Published.class)
public final class LeaderPublication
        implements SmartLifecycle, ApplicationListener<PayloadApplicationEvent<LeaderRevokedEvent>> {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderPublication.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final RedisScript<Long> PUBLISH = RedisScript.of("""
        local before = redis.call('GET', KEYS[1])
        redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
        if before ~= ARGV[1] or ARGV[3] == '1' then
          redis.call('PUBLISH', KEYS[1], ARGV[1])
        end
        return 1
        """, Long.class);
    private static final RedisScript<Long> WITHDRAW = RedisScript.of("""
        if redis.call('DEL', KEYS[1]) == 1 or ARGV[1] == '1' then
          redis.call('PUBLISH', KEYS[1], 'null')
        end
        return 1
        """, Long.class);

    private final TokenGuard guard;
    private final String key;
    private final long pid;
    private final Supplier<Optional<Long>> leadership;
    private final AdvertisedUrls urls;
    private final Duration lease;
    private final Clock clock;

    private volatile @Nullable ScheduledExecutorService thread;

    /** What is in Redis as far as this node knows, and whether the last attempt failed: the thread's. */
    private @Nullable Published published;

    private boolean failing;

    /**
     * The published value.
     *
     * @param pid the leader's
     * @param url where clients reach it, null if it is not known
     * @param fencingToken of its leadership; rises with each
     * @param since when it was first published, on its wall clock
     */
    record Published(long pid, @Nullable URI url, long fencingToken, String since) {}

    /**
     * Creates the publication without connecting to Redis.
     *
     * @param pid of this node
     * @param leadership the fencing token of this node's leadership, empty while it does not lead; called at each
     *     renewal
     * @param lease the lease duration. The key is renewed twice per lease, and expires after two leases
     */
    public LeaderPublication(
            RedisConnectionFactory connections,
            String clusterId,
            long pid,
            Supplier<Optional<Long>> leadership,
            AdvertisedUrls urls,
            Duration lease,
            Clock clock) {
        this.guard = new TokenGuard(connections, "omnipaxos:" + clusterId + ":token:", new CommandTimeLimit(TIMEOUT));
        this.key = "omnipaxos:" + clusterId + ":leader";
        this.pid = pid;
        this.leadership = leadership;
        this.urls = urls;
        this.lease = lease;
        this.clock = clock;
    }

    /** The name of the key and of the channel. */
    public String key() {
        return key;
    }

    @Override
    public void start() {
        ScheduledThreadPoolExecutor started = new ScheduledThreadPoolExecutor(1, Daemons.named(pid, "redis-leader"));
        started.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        long period = lease.dividedBy(2).toNanos();
        var _ = started.scheduleWithFixedDelay(this::update, period, period, TimeUnit.NANOSECONDS);
        thread = started;
    }

    @EventListener
    public void elected(LeaderElectedEvent event) {
        updateSoon();
    }

    /** Affects no work, so the bean has the infrastructure role, which needs no order to the work. */
    @Override
    public void onApplicationEvent(PayloadApplicationEvent<LeaderRevokedEvent> event) {
        updateSoon();
    }

    private void updateSoon() {
        ScheduledExecutorService running = thread;
        if (running != null) {
            try {
                running.execute(this::update);
            } catch (RejectedExecutionException stopped) {
                // What is published expires.
                LOG.debug("leader changes are no longer published", stopped);
            }
        }
    }

    private void update() {
        try {
            Optional<Long> token = leadership.get();
            if (token.isPresent()) {
                publish(token.get());
            } else if (published != null) {
                withdraw(published);
            }
            if (failing) {
                LOG.info("The leader is published in Redis again");
            }
            failing = false;
        } catch (StaleTokenException newer) {
            published = null;
            LOG.debug("a newer leader is published already", newer);
        } catch (RuntimeException | Error failure) {
            // Thrown, it would end all later renewals.
            if (!failing) {
                LOG.warn("The leader cannot be published in Redis; leadership does not depend on it", failure);
            }
            failing = true;
        }
    }

    private void publish(long token) {
        Published before = published;
        String since = before != null && before.fencingToken() == token
                ? before.since()
                : clock.instant().toString();
        Published now = new Published(pid, urls.of(pid), token, since);
        published = now;
        guard.execute(
                key,
                token,
                PUBLISH,
                List.of(key),
                JsonMapper.shared().writeValueAsString(now),
                String.valueOf(lease.multipliedBy(2).toMillis()),
                isToBeTold());
    }

    private void withdraw(Published own) {
        guard.execute(key, own.fencingToken(), WITHDRAW, List.of(key), isToBeTold());
        published = null;
    }

    /** After a failure the key may have been written without a message on the channel, so there is one in any case. */
    private String isToBeTold() {
        return failing ? "1" : "0";
    }

    /** Deletes the published key if Redis responds within a second. Otherwise, the key expires. */
    @Override
    public void stop() {
        ScheduledExecutorService running = thread;
        thread = null;
        if (running == null) {
            return;
        }
        running.execute(this::update);
        running.shutdown();
        try {
            if (!running.awaitTermination(1, TimeUnit.SECONDS)) {
                running.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            running.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }

    /** Starts after the connections, which have phase 0. Stops after the node and before the connections. */
    @Override
    public int getPhase() {
        return 1;
    }
}
