package io.omnipaxos.benchmarks.database;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Measures failover, idle statements and map writes of database mode. The argument is the JDBC URL of a scratch
 * database.
 *
 * <p>Spring Integration's JDBC leader election runs in the same processes, which use only the C1 compiler. Both have
 * a lease of 5 s. The leader writes to a map every 10 ms until it gets the signal. {@code -Dsignals=KILL,STOP,TERM} selects
 * the faults.
 */
public final class DatabaseBenchmark {

    private static final int REPETITIONS = Integer.getInteger("repetitions", 9);
    private static final List<String> SIGNALS =
            List.of(System.getProperty("signals", "KILL,STOP,TERM").split(",", -1));
    private static final int SECONDS = Integer.getInteger("seconds", 10);

    private DatabaseBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length != 1) {
            throw new IllegalArgumentException("Pass the JDBC URL of a scratch database");
        }
        logErrorsOnly();
        String url = arguments[0];
        try (HikariDataSource pool = Candidates.pool(url)) {
            String script = "org/springframework/integration/jdbc/schema-"
                    + (url.startsWith("jdbc:postgresql") ? "postgresql" : "mysql") + ".sql";
            new ResourceDatabasePopulator(true, true, "UTF-8", new ClassPathResource(script)).execute(pool);
            System.out.println("| | database mode | Spring Integration |\n|---|---|---|");
            for (int replicas : new int[] {3, 30}) {
                System.out.printf(
                        "| statements a second per idle replica, of %d | %.1f | %.1f |%n",
                        replicas,
                        idle(pool, replicas, Candidates::omniPaxos),
                        idle(pool, replicas, Candidates::springIntegration));
            }
            failover(url);
            try (ConfigurableApplicationContext context = Candidates.omniPaxos(pool)) {
                ReplicatedMap<String> map =
                        context.getBean(ReplicatedMaps.class).get("benchmark");
                long unusedWarmUp = writes(map, 1);
                System.out.printf(
                        "| map writes a second, 1 and 64 outstanding | %d, %d | |%n", writes(map, 1), writes(map, 64));
            }
        }
    }

    static void logErrorsOnly() {
        LoggingSystem.get(DatabaseBenchmark.class.getClassLoader()).setLogLevel(null, LogLevel.ERROR);
    }

    private static double idle(
            DataSource pool, int replicas, Function<DataSource, ConfigurableApplicationContext> candidate)
            throws InterruptedException {
        CountingDataSource counted = new CountingDataSource(pool);
        List<ConfigurableApplicationContext> contexts =
                Stream.generate(() -> candidate.apply(counted)).limit(replicas).toList();
        Thread.sleep(1500);
        counted.statements.set(0);
        TimeUnit.SECONDS.sleep(SECONDS);
        double rate = counted.statements.get() / (double) (replicas * SECONDS);
        for (int last = replicas - 1; last >= 0; last--) {
            contexts.get(last).close();
        }
        return rate;
    }

    private static void failover(String url) throws IOException, InterruptedException {
        CandidateProcess leader = new CandidateProcess(url);
        for (String signal : SIGNALS) {
            long[] ours = new long[REPETITIONS];
            long[] theirs = new long[REPETITIONS];
            for (int repetition = 0; repetition < REPETITIONS; repetition++) {
                try (CandidateProcess former = leader) {
                    require(former, "omnipaxos");
                    require(former, "integration");
                    leader = new CandidateProcess(url);
                    require(leader, "started");
                    // Past the faster polls of a new replica, at any point between two renewals.
                    Thread.sleep(1000 + ThreadLocalRandom.current().nextInt(1500));
                    long sent = System.nanoTime();
                    former.signal(signal);
                    ours[repetition] = leader.await("omnipaxos") - sent;
                    theirs[repetition] = leader.await("integration") - sent;
                }
            }
            System.out.printf(
                    "| next leader after SIG%s, median (maximum) | %s | %s |%n",
                    signal, summary(ours), summary(theirs));
        }
        leader.close();
    }

    private static void require(CandidateProcess process, String event) {
        if (process.await(event) == Long.MAX_VALUE) {
            throw new IllegalStateException("A process did not report: " + event);
        }
    }

    private static String summary(long[] nanos) {
        if (Arrays.stream(nanos).anyMatch(time -> time < 0)) {
            return "the leader changed before the signal";
        }
        List<String> sorted = Arrays.stream(nanos)
                .sorted()
                .mapToObj(time -> time > Long.MAX_VALUE / 2 ? "over 20 s" : "%.3f s".formatted(time / 1e9))
                .toList();
        return sorted.get(nanos.length / 2) + " (" + sorted.get(nanos.length - 1) + ")";
    }

    private static long writes(ReplicatedMap<String> map, int outstanding) throws InterruptedException {
        Semaphore free = new Semaphore(outstanding);
        AtomicLong acknowledged = new AtomicLong();
        String value = "x".repeat(128);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        for (int write = 0; System.nanoTime() < end; write++) {
            free.acquire();
            var _ = map.putAsync("key" + write % 1000, value)
                    .thenRun(acknowledged::incrementAndGet)
                    .whenComplete((done, failure) -> free.release());
        }
        long rate = acknowledged.get() / SECONDS;
        free.acquire(outstanding);
        return rate;
    }
}
