package io.omnipaxos.internal.integration.redis;

import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.storage.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows other processes that the owner of a storage still runs, and tells the owner when it is one no longer: another
 * process may have taken over, or may do so soon, as Redis was not heard for too long.
 */
final class Heartbeat implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

    private final RedisStorageSettings settings;
    private final RedisCalls calls;
    private final byte[] owner;
    private final LongSupplier sequence;
    private final ServerDurability durability;
    private final ScheduledThreadPoolExecutor thread;
    private volatile long heardAt;

    private volatile @Nullable RedisStorageException lost;
    private volatile @Nullable RedisStorageException last;

    /**
     * Begins to beat.
     *
     * @param sequence number of the last write that was confirmed
     * @param takenAt the monotonic clock before the storage was taken
     */
    Heartbeat(RedisStorageSettings settings, RedisCalls calls, byte[] owner, LongSupplier sequence, long takenAt) {
        this.settings = settings;
        this.calls = calls;
        this.owner = owner;
        this.sequence = sequence;
        this.durability = new ServerDurability(settings, calls);
        this.heardAt = takenAt;
        this.thread = new ScheduledThreadPoolExecutor(1, Daemons.named(settings.pid(), "redis-heartbeat"));
        long period = settings.ownerTimeout().dividedBy(5).toNanos();
        var _ = thread.scheduleWithFixedDelay(this::beat, period, period, TimeUnit.NANOSECONDS);
    }

    private void beat() {
        long sentAt = System.nanoTime();
        try {
            boolean isRestarted = beat(List.of());
            heard(sentAt);
            if (isRestarted) {
                checkServer();
            }
            last = null;
        } catch (RedisStorageException failure) {
            failed(failure);
        } catch (RuntimeException | Error unexpected) {
            // Without threads for a moment, for example. Thrown, it would end all later beats.
            failed(new RedisStorageException(
                    "The Redis request failed: " + unexpected, RedisCalls.RESTART, unexpected));
        }
    }

    private void failed(RedisStorageException failure) {
        // Who closes the storage does not wait for the answer.
        if (last == null && !thread.isShutdown()) {
            LOG.warn("The storage {} received no response: {}", settings.keys(), failure.getMessage());
        }
        last = failure;
        if (failure.isLost()) {
            lost = failure;
        }
    }

    /**
     * Looks at a server that was restarted, or is another one, before anything that it confirms counts. Any thread.
     *
     * @throws RedisStorageException if it may lose what it confirms
     */
    void checkServer() {
        boolean isRestarted = true;
        while (isRestarted) {
            isRestarted = beat(List.of(durability.checkAgain()));
        }
    }

    private boolean beat(List<byte[]> server) {
        List<byte[]> arguments = new ArrayList<>(List.of(owner, Bytes.of(sequence.getAsLong())));
        arguments.addAll(server);
        return calls.run(StorageScripts.BEAT, List.of(settings.metaKey()), arguments) == 1;
    }

    /** Redis has answered what was sent at this time of the monotonic clock, and named this process the owner. */
    void heard(long sentAt) {
        heardAt = sentAt;
    }

    /**
     * Asks nobody.
     *
     * @throws StorageException if this process is not the owner any more, or cannot know
     */
    void check() {
        RedisStorageException known = lost;
        if (known != null) {
            throw new RedisStorageException(known.problem(), known.action(), true, known);
        }
        Duration silent = Duration.ofNanos(System.nanoTime() - heardAt);
        if (silent.compareTo(settings.ownerTimeout()) > 0) {
            throw new RedisStorageException(
                    "Redis has not responded to the storage " + settings.keys() + " for " + silent.toMillis()
                            + " ms, so another process may take it over",
                    RedisCalls.RESTART,
                    last);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
