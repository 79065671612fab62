package io.omnipaxos.spring.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * An application that uses every service: a map, a scheduled job, a named leadership and locks. The recordings of the releases
 * contain its names, so they must not change.
 */
final class ServicesApplication implements AutoCloseable {

    private static final String NAME = "invoices";
    private static final List<String> STAGES = List.of("in the snapshot", "in the log");
    private static final Instant FAR_FUTURE = Instant.parse("2200-01-01T00:00:00Z");

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final Map<String, Long> lockTokens = new TreeMap<>();

    private ServicesApplication() {}

    static ServicesApplication embedded(String... properties) {
        return new ServicesApplication().start(properties);
    }

    static ServicesApplication on(DataSource database, String... properties) {
        ServicesApplication application = new ServicesApplication();
        application.context.registerBean(DataSource.class, () -> database);
        TestPropertyValues.of("omnipaxos.mode=database").applyTo(application.context);
        return application.start(properties);
    }

    private ServicesApplication start(String... properties) {
        TestPropertyValues.of("omnipaxos.cluster-id=recorded", "spring.application.name=billing")
                .and(properties)
                .applyTo(context);
        context.registerBean("invoices", Invoices.class);
        context.register(OmniPaxosAutoConfiguration.class);
        context.refresh();
        return this;
    }

    RestartableNode node() {
        return context.getBean(RestartableNode.class);
    }

    /** Writes to every service before and after a snapshot. Leaves locks held and the job paused. */
    void fill() throws InterruptedException {
        awaitLeaderships();
        write(STAGES.get(0));
        // The log is kept from the last snapshot but one, so it takes two to compact it.
        node().snapshot().join();
        notes().put("removed", "after the snapshot");
        node().snapshot().join();
        context.getBean(Invoices.class).fail();
        write(STAGES.get(1));
        notes().remove("removed");
        jobs().pause(job().name()).join();
    }

    private void write(String stage) throws InterruptedException {
        leadership().run(token -> notes().put(stage, "größe"));
        named().run(token -> notes().put(stage + ", fenced by the name", ""));
        lock("held " + stage);
        lock("released " + stage).close();
        // A lock in the ticket table enters the log with its first fenced write.
        Admission.Scope bound = lock("bound " + stage).bind();
        try (bound) {
            notes().put(stage + ", fenced by a lock", "");
        }
        locks().tryLock("kept " + stage, Duration.ZERO, FAR_FUTURE)
                .orElseThrow()
                .close();
        RunRecord previous = job().lastRun();
        jobs().requestRun(job().name()).join();
        await().atMost(ThreeNodes.PATIENCE).until(() -> job().lastRun(), run -> run != null && !run.equals(previous));
    }

    private FencedLock lock(String key) {
        FencedLock lock = locks().tryLock(key).orElseThrow();
        lockTokens.put(key, lock.fencingToken());
        return lock;
    }

    /** Returns the tokens of the locks that {@link #fill} has taken and not kept. */
    Map<String, Long> lockTokens() {
        return lockTokens;
    }

    /** Describes the map, the run records and the locks that outlive their holder. */
    List<String> state() {
        awaitLeaderships();
        List<String> lines = new ArrayList<>();
        new TreeMap<>(notes().entries().values())
                .forEach((key, value) -> lines.add("note '%s': '%s'".formatted(key, value)));
        JobStatus job = job();
        lines.add("job %s, paused: %s".formatted(job.name(), job.paused()));
        job.runs().forEach(run -> lines.addAll(describe(run)));
        for (String stage : STAGES) {
            lines.add("lock 'kept %s' is taken: %s"
                    .formatted(stage, locks().tryLock("kept " + stage).isEmpty()));
        }
        return lines;
    }

    static List<String> describe(RunRecord run) {
        RunRecord.Claim claim = run.claim();
        return "run %s at %s on node %s: %s after %s ms, error: %s"
                .formatted(
                        claim.trigger(),
                        claim.startedAt(),
                        claim.node(),
                        run.outcome(),
                        run.durationMillis(),
                        run.error())
                .lines()
                .toList();
    }

    /** Returns an upper bound of the tokens issued so far, except for those of locks from feature level 4. */
    long lastIndex() {
        return node().readBarrier().join();
    }

    /** Takes over both leaderships and all locks that are not kept, and returns their tokens. */
    Map<String, Long> takeOver() throws InterruptedException {
        awaitLeaderships();
        Map<String, Long> tokens = new TreeMap<>();
        tokens.put("cluster", leadership().call(token -> token));
        tokens.put(NAME, named().call(token -> token));
        for (String stage : STAGES) {
            for (String key : List.of("held " + stage, "released " + stage, "bound " + stage)) {
                try (FencedLock lock = locks().tryLock(key, ThreeNodes.PATIENCE).orElseThrow()) {
                    tokens.put(key, lock.fencingToken());
                }
            }
        }
        return tokens;
    }

    private void awaitLeaderships() {
        await().atMost(ThreeNodes.PATIENCE).until(() -> leadership().isLeader() && named().isLeader());
    }

    private Leadership leadership() {
        return context.getBean(Leadership.class);
    }

    private Leadership named() {
        return context.getBean(Leaderships.class).get(NAME);
    }

    private ReplicatedMap<String> notes() {
        return context.getBean(ReplicatedMaps.class).get("notes");
    }

    private FencedLocks locks() {
        return context.getBean(FencedLocks.class);
    }

    private ScheduledJobs jobs() {
        return context.getBean(ScheduledJobs.class);
    }

    private JobStatus job() {
        List<JobStatus> all = jobs().all();
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    @Override
    public void close() {
        context.close();
    }

    @EnableScheduling
    static class Invoices {

        private volatile boolean failing;

        void fail() {
            failing = true;
        }

        @LeaderOnly(name = NAME)
        @Scheduled(cron = "0 0 0 29 2 *", zone = "UTC")
        void send() {
            if (failing) {
                throw new IllegalStateException("no printer");
            }
        }
    }
}
