package io.omnipaxos.benchmarks.database;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Locks {@code -Dkeys=1000000} keys once each, on two replicas in this JVM, and prints the rows and the heap before and after. */
final class DistinctKeys {

    private static final int KEYS = Integer.getInteger("keys", 1_000_000);
    private static final int AT_ONCE = 100;

    private DistinctKeys() {}

    static void measure(String url) {
        try (HikariDataSource pool = Candidates.pool(url);
                ConfigurableApplicationContext first = Candidates.omniPaxos(pool);
                ConfigurableApplicationContext second = Candidates.omniPaxos(pool)) {
            List<FencedLocks> replicas = List.of(first.getBean(FencedLocks.class), second.getBean(FencedLocks.class));
            System.out.printf("| keys | ticket rows | their kB | log rows | heap MB |%n|---|---|---|---|---|%n");
            for (int done = 0; done < KEYS; ) {
                IntStream.range(done, done + AT_ONCE)
                        .mapToObj(key -> replicas.get(key % 2)
                                .acquire("order-" + key, Duration.ofSeconds(30))
                                .thenCompose(
                                        lock -> lock.map(FencedLock::release).orElseThrow()))
                        .toList()
                        .forEach(CompletableFuture::join);
                done += AT_ONCE;
                if (done == AT_ONCE || done % (KEYS / 4) == 0) {
                    print(done, new JdbcTemplate(pool));
                }
            }
        }
    }

    private static void print(int keys, JdbcTemplate jdbc) {
        String tables = jdbc.queryForObject("""
                SELECT CONCAT_WS(' | ', COUNT(*), pg_total_relation_size('omnipaxos_ticket') / 1024,
                (SELECT COUNT(*) FROM omnipaxos_log)) FROM omnipaxos_ticket""", String.class);
        ManagementFactory.getMemoryMXBean().gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        System.out.printf("| %d | %s | %.1f |%n", keys, tables, heap / 1e6);
    }
}
