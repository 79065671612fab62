package io.omnipaxos.faults.outbox;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.faults.application.ShedLockSetup;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.Unfenced;
import io.omnipaxos.spring.WhileLeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

/** The application of a node process, with the guide's outbox relay and its two controls. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = ShedLockSetup.LOCK_AT_MOST)
public class RelayApplication {

    private static final Path DIRECTORY = Path.of("");

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ApplicationContext context = SpringApplication.run(RelayApplication.class, arguments);
        Recorder recorder = context.getBean(Recorder.class);
        await().dontCatchUncaughtExceptions().forever().until(context.getBean(RestartableNode.class)::isInSync);
        recorder.record(Kind.STATE, NodeApplication.READY, 0);
        watch(context.getBean(Leadership.class), recorder);
    }

    /**
     * Resigns on request, and records each election from the last instant without the lease. A callback would be later than the
     * election, and {@code isLeader()} would help the node to notice a lost lease.
     */
    private static void watch(Leadership leadership, Recorder recorder) throws IOException, InterruptedException {
        String subject = Workload.LEADERSHIP.subjects().get(0);
        boolean led = false;
        long previous = System.nanoTime();
        while (true) {
            long now = System.nanoTime();
            boolean leads = leadership.leaseRemaining().isPresent();
            if (leads && !led) {
                recorder.record(Kind.HOLD, subject, 0, previous);
            }
            if (leads && Files.deleteIfExists(Condition.RESIGNATION.file(DIRECTORY))) {
                var unused = leadership.resign();
            }
            led = leads;
            previous = now;
            Thread.sleep(2);
        }
    }

    @Bean
    Recorder recorder(@Value("${node.history}") String directory, @Value("${node.source}") String source) {
        return new Recorder(Path.of(directory), source);
    }

    @Bean
    LockProvider lockProvider(JdbcTemplate jdbc) {
        return ShedLockSetup.providerWithStandby(jdbc);
    }

    @Bean
    Relays relays(JdbcTemplate jdbc, TransactionTemplate transactions, Recorder recorder) {
        return new Relays(jdbc, transactions, recorder);
    }

    @Bean
    @ConditionalOnProperty(name = "node.suspending", havingValue = "false", matchIfMissing = true)
    BlockingRelay blockingRelay(Relays relays) {
        return new BlockingRelay(relays);
    }

    /** The relay of {@link Outbox#FENCED}, unless {@code SuspendingRelay} takes its place. */
    record BlockingRelay(Relays relays) {

        @WhileLeader(fenced = true)
        public void fenced() throws InterruptedException {
            relays.relay(Outbox.FENCED);
        }
    }

    /** The controls, and what all relays share. */
    public static class Relays {

        private final JdbcTemplate jdbc;
        private final TransactionTemplate transactions;
        private final Recorder recorder;

        private record Batch(long began, int rows) {}

        Relays(JdbcTemplate jdbc, TransactionTemplate transactions, Recorder recorder) {
            this.jdbc = jdbc;
            this.transactions = transactions;
            this.recorder = recorder;
        }

        @WhileLeader
        @Unfenced
        public void unfenced() throws InterruptedException {
            relay(Outbox.UNFENCED);
        }

        @Scheduled(fixedDelay = 200)
        @SchedulerLock(name = "relay")
        public void shedLock() {
            commitBatch(Outbox.SHEDLOCK);
        }

        public void relay(Outbox outbox) throws InterruptedException {
            recorder.record(Kind.RELAY_ENTERED, outbox.name(), 0);
            try {
                while (!Thread.currentThread().isInterrupted()) {
                    if (commitBatch(outbox) == 0) {
                        Thread.sleep(200);
                    }
                }
            } finally {
                recorder.record(Kind.RELAY_LEFT, outbox.name(), 0);
            }
        }

        public int commitBatch(Outbox outbox) {
            Batch batch = transactions.execute(status -> new Batch(System.nanoTime(), relayBatch(outbox)));
            if (batch.rows() > 0) {
                recorder.record(Kind.RELAY_COMMITTED, outbox.name(), batch.rows(), batch.began());
            }
            return batch.rows();
        }

        private int relayBatch(Outbox outbox) {
            List<Long> ids = jdbc.queryForList(
                    "SELECT id FROM " + outbox.pending() + " ORDER BY id LIMIT " + Outbox.BATCH, Long.class);
            for (long id : ids) {
                jdbc.update("INSERT INTO " + outbox.delivered() + " (id) VALUES (?)", id);
                jdbc.update("DELETE FROM " + outbox.pending() + " WHERE id = ?", id);
                // Ignores interrupts as a socket does, so that only fencing can stop a former leader's commit.
                new CompletableFuture<>()
                        .completeOnTimeout(id, 5, TimeUnit.MILLISECONDS)
                        .join();
            }
            return ids.size();
        }
    }
}
