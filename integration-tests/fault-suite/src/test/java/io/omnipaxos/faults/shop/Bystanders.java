package io.omnipaxos.faults.shop;

import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

/** The work of each node that never ends by itself. It records when each {@link Activity} begins and ends. */
public class Bystanders {

    /** The name that this node prefers. */
    public static final String REGION = "region-${omnipaxos.pid}";

    private static final Duration LOCK_POLL = Duration.ofMillis(50);

    private final Recorder recorder;
    private final ShopTables tables;
    private final TransactionTemplate transactions;
    private final FencedLocks locks;
    private final Leadership leadership;
    private final String region;

    /** Stops the run, which may not notice a brief suspension by itself. */
    private volatile boolean revoked;

    Bystanders(
            Recorder recorder,
            ShopTables tables,
            TransactionTemplate transactions,
            FencedLocks locks,
            Leaderships names,
            @Value(REGION) String region) {
        this.recorder = recorder;
        this.tables = tables;
        this.transactions = transactions;
        this.locks = locks;
        this.leadership = names.get(region);
        this.region = region;
        // Makes this node a candidate for the names of the other nodes.
        List.of("region-1", "region-2", "region-3").forEach(names::get);
    }

    @Scheduled(fixedDelay = 500)
    public void holdLock() throws InterruptedException {
        try {
            Optional<FencedLock> acquired = locks.tryLock("import-" + region);
            if (acquired.isPresent()) {
                hold(acquired.get());
            }
        } catch (LockException unavailable) {
            LoggerFactory.getLogger(getClass()).info("No lock: {}", unavailable.getMessage());
        }
    }

    private void hold(FencedLock lock) throws InterruptedException {
        try (lock) {
            Activity.LOCK.begin(recorder);
            while (lock.isHeld()) {
                Thread.sleep(LOCK_POLL.toMillis());
            }
            Activity.LOCK.end(recorder);
        }
    }

    @OnLeaderElected(name = REGION)
    public void elected() {
        revoked = false;
        Activity.NAME.begin(recorder);
    }

    @OnLeaderRevoked(name = REGION, stopsWork = true)
    public void revoked() {
        revoked = true;
        Activity.NAME.end(recorder);
    }

    @LeaderOnly(job = REGION, name = REGION, fenced = true)
    @Scheduled(fixedDelay = 1_000)
    public void synchronize() throws InterruptedException {
        Activity.RUN.begin(recorder);
        try {
            while (leadership.isLeader() && !revoked) {
                write(region);
            }
        } finally {
            Activity.RUN.end(recorder);
        }
    }

    @WhileLeader(fenced = true)
    public void relay() throws InterruptedException {
        Activity.TASK.begin(recorder);
        try {
            while (!Thread.currentThread().isInterrupted()) {
                write("relay-" + region);
            }
        } finally {
            Activity.TASK.end(recorder);
        }
    }

    private void write(String tenant) throws InterruptedException {
        transactions.executeWithoutResult(status -> tables.export(tenant, Instant.now()));
        Thread.sleep(ShopJob.ITEM.toMillis());
    }
}
