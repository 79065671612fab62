package io.omnipaxos.benchmarks.jobs;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Measures when the last of many jobs with the same cron time starts. A job starts only after its claim is committed.
 *
 * <p>Three nodes use Spring Boot's default scheduler of one thread. The arguments are those of
 * {@link JobFaultBenchmark}, and a run takes less than a minute.
 */
public final class JobBurstBenchmark {

    private static final int JOBS = Integer.getInteger("jobs", 1000);

    /** Until the first time. The nodes must be ready by then, and all times must lie within a minute. */
    private static final int STARTUP_SECONDS = Integer.getInteger("startup", 25);

    private static final int ROUNDS = 3;
    private static final int ROUND_SECONDS = 7;

    private JobBurstBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        long first = Instant.now().getEpochSecond() + STARTUP_SECONDS;
        List<Long> times = IntStream.range(0, ROUNDS)
                .mapToObj(round -> first + (long) round * ROUND_SECONDS)
                .toList();
        String cron = times.stream()
                .map(time -> String.valueOf(time % 60))
                .collect(Collectors.joining(",", "--cron=", " * * * * *"));
        try (JobCluster cluster =
                new JobCluster(arguments, JobCluster.NODES.size(), ManyJobs.class, cron, "--jobs=" + JOBS)) {
            cluster.start(JobCluster.NODES);
            var _ = cluster.awaitLeader();
            if (Instant.now().getEpochSecond() > first - 2) {
                throw new IllegalStateException("The nodes were not ready in time. Raise -Dstartup, to at most 45");
            }
            sleepUntil(first - 1);
            int leader = cluster.awaitLeader();
            long token = cluster.token(leader);
            sleepUntil(first + (long) ROUNDS * ROUND_SECONDS);
            for (int node : JobCluster.NODES) {
                System.out.println("node " + node + ": " + cluster.report(node));
            }
            System.out.printf(
                    "%s; load average %.1f%n",
                    cluster.token(leader) == token ? "The leader kept its token" : "THE LEADER LOST ITS LEASE",
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        }
    }

    private static void sleepUntil(long second) throws InterruptedException {
        Thread.sleep(Math.max(0, second * 1000 - System.currentTimeMillis()));
    }

    static final class ManyJobs {

        @Bean
        static BeanDefinitionRegistryPostProcessor jobs(Environment environment) {
            return registry -> IntStream.range(0, environment.getRequiredProperty("jobs", Integer.class))
                    .forEach(job -> registry.registerBeanDefinition("job" + job, new RootBeanDefinition(Job.class)));
        }

        @Bean
        Delays delays() {
            return new Delays();
        }
    }

    static class Job {

        private final Delays delays;

        Job(Delays delays) {
            this.delays = delays;
        }

        @LeaderOnly
        @Scheduled(cron = "${cron}")
        public void run() {
            delays.add(ScheduledRun.current().orElseThrow().scheduledTime());
        }
    }

    /** How late the jobs started, for each cron time. */
    static final class Delays implements JobNode.Report {

        private final Map<Instant, LongSummaryStatistics> rounds = new TreeMap<>();

        synchronized void add(Instant due) {
            rounds.computeIfAbsent(due, round -> new LongSummaryStatistics())
                    .accept(System.currentTimeMillis() - due.toEpochMilli());
        }

        @Override
        public synchronized String get() {
            return rounds.values().stream()
                    .map(round -> round.getCount() + " started within " + round.getMax() + " ms")
                    .collect(Collectors.joining(", "));
        }
    }
}
