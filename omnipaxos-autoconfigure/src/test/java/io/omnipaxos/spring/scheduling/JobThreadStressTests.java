package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosJdbcAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Keys on real threads, with handovers, cancellations, timeouts and a shutdown. The simulations have only one thread. */
@Tag("long")
class JobThreadStressTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");
    private static final int KEYS = 100;
    private static final int ROUNDS = 4;

    /** Only the job with reruns claims ahead. */
    private static final Map<String, KeyedJobOptions> JOBS = Map.of(
            "plain", KeyedJobOptions.defaults(),
            "ahead", KeyedJobOptions.defaults().rerunInterrupted());

    private final Random random = new Random(1);
    private final Set<String> called = ConcurrentHashMap.newKeySet();
    private final Set<String> working = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private volatile Instant time = PAST;

    @Test
    void eachTimeIsClaimedOnceAndGetsItsResult() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        ApplicationContextRunner replica = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(OmniPaxosAutoConfiguration.class, OmniPaxosJdbcAutoConfiguration.class))
                .withPropertyValues("omnipaxos.mode=database")
                .withBean(DataSource.class, () -> database);

        replica.run(staying -> {
            declare(staying);
            replica.run(leaving -> {
                declare(leaving);
                for (int round = 1; round <= ROUNDS; round++) {
                    disturbUntilSettled(List.of(staying, leaving));
                    time = PAST.plusSeconds(round);
                }
                await().atMost(PATIENCE).until(() -> called.stream().anyMatch(run -> run.endsWith(" " + time)));
            });
            disturbUntilSettled(List.of(staying));
        });

        assertThat(violations).isEmpty();
        assertThat(working).isEmpty();
        assertThat(called).hasSizeGreaterThan(ROUNDS * KEYS);
    }

    private void declare(ApplicationContext node) {
        ScheduledJobs jobs = node.getBean(ScheduledJobs.class);
        JOBS.forEach((job, options) -> node.getBean(KeyedJobs.class)
                .declare(
                        job,
                        options.concurrency(4).timeout(Duration.ofMillis(300)).refreshInterval(Duration.ofMillis(100)),
                        () -> IntStream.range(0, KEYS)
                                .mapToObj(key -> JobKey.at("k" + key, time))
                                .toList(),
                        run -> work(run, jobs)));
    }

    private void work(KeyedRun run, ScheduledJobs jobs) {
        String name = KeyNames.jobName(run.job(), run.key());
        List<RunRecord> claims = claims(jobs, name, run.scheduledTime()).stream()
                .filter(claim -> claim.id().token() == run.fencingToken())
                .toList();
        check(!claims.isEmpty(), run + " has no claim");
        boolean isRerun = claims.stream().anyMatch(claim -> claim.claim().attempt() > 1);
        check(called.add(name + " " + run.scheduledTime()) || isRerun, run + " is repeated");
        check(working.add(name), run + " overlaps another run");
        try {
            if (run.key().endsWith("13")) {
                throw new IllegalStateException("planned");
            } else if (run.key().matches("k.?[24]7|k7")) {
                new CountDownLatch(1).await();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            working.remove(name);
        }
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            violations.add(otherwise);
        }
    }

    private static List<RunRecord> claims(ScheduledJobs jobs, String name, Instant time) {
        return jobs.record(name).runs().stream()
                .filter(run -> run.claim().scheduledAt() == time.toEpochMilli())
                .toList();
    }

    private void disturbUntilSettled(List<ApplicationContext> nodes) {
        ScheduledJobs jobs = nodes.get(0).getBean(ScheduledJobs.class);
        List<String> names = JOBS.keySet().stream()
                .flatMap(job -> IntStream.range(0, KEYS).mapToObj(key -> KeyNames.jobName(job, "k" + key)))
                .toList();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).untilAsserted(() -> {
            List<String> open = names.stream()
                    .filter(name -> claims(jobs, name, time).stream().allMatch(RunRecord::isRunning))
                    .toList();
            if (open.size() > 1) {
                disturb(nodes.get(random.nextInt(nodes.size())), open.get(random.nextInt(open.size())));
            }
            assertThat(open).isEmpty();
        });
    }

    private void disturb(ApplicationContext node, String name) {
        ScheduledJobs jobs = node.getBean(ScheduledJobs.class);
        if (jobs.find(name).filter(JobStatus::declared).isPresent()) {
            CompletableFuture<?> unused = random.nextBoolean()
                    ? jobs.cancel(name)
                    : DynamicNames.of(node.getBean(Leaderships.class))
                            .declare(KeyNames.leadership(name))
                            .resign();
        }
    }
}
