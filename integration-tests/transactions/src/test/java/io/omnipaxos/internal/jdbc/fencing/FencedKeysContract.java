package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.KeyedRun;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Fenced keyed jobs on a real node in database mode, which shares a default pool with the application. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FencedKeysContract {

    private static final KeyedJobOptions TRANSACTIONAL =
            KeyedJobOptions.defaults().transactional().rerunInterrupted();

    private static final Instant TIME = Instant.parse("2020-01-01T00:00:00Z");

    private final HikariDataSource pool = new HikariDataSource();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    /** Whether each of the next commits takes effect before it reports a failure. */
    private final Queue<Boolean> failingCommits = new ConcurrentLinkedQueue<>();

    private final AtomicInteger calls = new AtomicInteger();
    private JdbcTemplate outside;
    private Invoices invoices;

    abstract String url();

    @BeforeAll
    @SuppressWarnings("serial")
    void start() {
        pool.setJdbcUrl(url());
        outside = new JdbcTemplate(new DriverManagerDataSource(url()));
        outside.execute("create table keyed_invoice (token bigint)");
        TestPropertyValues.of(
                        "omnipaxos.mode=database",
                        "omnipaxos.database.initialize-schema=always",
                        "omnipaxos.scheduling.key-removal-delay=2s")
                .applyTo(context);
        context.registerBean(HikariDataSource.class, () -> pool);
        context.registerBean(Invoices.class, () -> new Invoices(new JdbcTemplate(pool)));
        context.registerBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(pool) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                Boolean takesEffect = failingCommits.poll();
                if (Boolean.FALSE.equals(takesEffect)) {
                    doRollback(status);
                } else {
                    super.doCommit(status);
                }
                if (takesEffect != null) {
                    throw new TransactionSystemException("JDBC commit failed", new SQLException("broken pipe"));
                }
            }
        });
        context.register(Applications.Transactions.class, OmniPaxosAutoConfiguration.class);
        context.refresh();
        invoices = context.getBean(Invoices.class);
    }

    @AfterAll
    void stop() {
        context.close();
    }

    @BeforeEach
    void reset() {
        outside.update("delete from keyed_invoice");
        calls.set(0);
    }

    @Test
    void rerunCommitsOnlyWhatWasLost() {
        failingCommits.addAll(List.of(false, true));

        declare("rerun", TRANSACTIONAL, List.of("a"), this::bill);

        assertThat(outcomes("rerun/a", 3)).containsExactly(Outcome.INTERRUPTED, Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        assertThat(calls).hasValue(2);
        assertThat(count()).isOne();
    }

    @Test
    void checkedExceptionRollsBackWhatABeanHasWritten() {
        declare("checked", TRANSACTIONAL, List.of("a"), run -> {
            bill(run);
            throw new IOException("no stock");
        });

        assertThat(outcomes("checked/a", 1)).containsExactly(Outcome.FAILED);
        assertThat(calls).hasValue(1);
        assertThat(count()).isZero();
    }

    @Test
    void transactionOfAFormerHolderIsRefusedForItsKeyOnly() {
        declare("stale", KeyedJobOptions.defaults().fenced(), List.of("a", "A"), run -> {
            if (run.key().equals("a")) {
                outside.update(
                        "update omnipaxos_fence set token = token + 1000000 where token = ? and resource_kind = 'name'",
                        run.fencingToken());
            }
            bill(run);
        });

        assertThat(outcomes("stale/a", 1)).containsExactly(Outcome.INTERRUPTED);
        assertThat(outcomes("stale/A", 1)).containsExactly(Outcome.SUCCEEDED);
        assertThat(count()).isOne();
    }

    @Test
    @Tag("long")
    void everyKeyHasItsOwnRowsUntilItIsRemoved() {
        String job = "j".repeat(200);
        String stem = "é".repeat(199);
        List<String> keys =
                new CopyOnWriteArrayList<>(List.of(stem + "a", stem + "A", stem + " ", stem, "\0'😀", "kept"));

        declare(job, TRANSACTIONAL.refreshInterval(Duration.ofMillis(100)), keys, this::bill);

        keys.forEach(key -> assertThat(outcomes(job + "/" + key, 1)).containsExactly(Outcome.SUCCEEDED));
        assertThat(count()).isEqualTo(6);
        assertThat(fencingRows()).isEqualTo(12);

        keys.retainAll(List.of("kept"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> context.getBean(ScheduledJobs.class).keys(job).size() == 1);
        assertThat(fencingRows()).isEqualTo(2);
    }

    @Test
    void runsThatNeedASecondConnectionDoNotExhaustThePool() {
        List<String> keys = IntStream.range(0, 20).mapToObj(String::valueOf).toList();
        CountDownLatch together = new CountDownLatch(8);
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();

        declare("pool", TRANSACTIONAL, keys, run -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            together.countDown();
            together.await();
            invoices.addSeparately(run.fencingToken());
            running.decrementAndGet();
        });

        keys.forEach(key -> assertThat(outcomes("pool/" + key, 1)).containsExactly(Outcome.SUCCEEDED));
        assertThat(most).hasValue(8);
        assertThat(count()).isEqualTo(20);
    }

    private void declare(String job, KeyedJobOptions options, List<String> keys, KeyedJobs.Handler handler) {
        context.getBean(KeyedJobs.class)
                .declare(
                        job,
                        options,
                        () -> keys.stream().map(key -> JobKey.at(key, TIME)).toList(),
                        handler);
    }

    private void bill(KeyedRun run) {
        calls.incrementAndGet();
        invoices.add(run.fencingToken());
    }

    private List<Outcome> outcomes(String record, int runs) {
        JobRecord ended = await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(25))
                .until(
                        () -> context.getBean(ScheduledJobs.class).record(record),
                        found -> found.runs().stream()
                                        .filter(run -> run.outcome() != Outcome.RUNNING)
                                        .count()
                                >= runs);
        return ended.runs().stream().map(RunRecord::outcome).toList();
    }

    private int count() {
        return outside.queryForObject("select count(*) from keyed_invoice", Integer.class);
    }

    private int fencingRows() {
        return outside.queryForObject(
                "select count(*) from omnipaxos_fence where resource_name like '%jjjj%'", Integer.class);
    }

    static class Invoices {

        private final JdbcTemplate jdbc;

        Invoices(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void add(long token) {
            jdbc.update("insert into keyed_invoice values (?)", token);
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void addSeparately(long token) {
            add(token);
        }
    }
}
