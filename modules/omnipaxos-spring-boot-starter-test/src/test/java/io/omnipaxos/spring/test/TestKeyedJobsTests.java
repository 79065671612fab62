package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.KeyedRun;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.transaction.annotation.Transactional;

/** As in a slice, there is no auto-configuration but that of the kit. */
@SpringBootTest(classes = TestKeyedJobsTests.Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureTestLeadership
@Timeout(60)
class TestKeyedJobsTests {

    private static final Instant DUE = Instant.parse("2030-01-01T02:00:00Z");
    private static final String TENANT = "M\u00fcller/O'Neil";
    private static final AtomicLong LAST_TOKEN = new AtomicLong();

    @Autowired
    TestJobs jobs;

    @Autowired
    TestLeadership leadership;

    @Autowired
    Exports exports;

    @Autowired
    JdbcTemplate jdbc;

    @BeforeEach
    void reset() {
        exports.runs.clear();
        exports.work = run -> {};
        jdbc.update("delete from invoice");
        jdbc.update("delete from tenant");
        jdbc.update("insert into tenant values (?, '@daily'), ('broken', 'often')", TENANT);
    }

    @Test
    void listsValidAndInvalidKeys() {
        assertThat(jobs.names()).containsExactly("bill", "export", "remind");
        assertThat(jobs.keys("export")).containsExactly(TENANT);
        assertThat(jobs.invalidKeys("export")).containsOnlyKeys("broken");
        assertThat(jobs.invalidKeys("export").get("broken")).contains("often");
    }

    @Test
    void runsAKeyOnTheCallingThreadWithItsToken() {
        Thread test = Thread.currentThread();
        exports.work = run -> {
            assertThat(Thread.currentThread()).isSameAs(test);
            assertThat(leadership.fencingToken()).isEqualTo(run.fencingToken());
            assertThat(ScheduledRun.current()).contains(new ScheduledRun("export/" + TENANT, DUE));
        };

        jobs.run("export", TENANT, DUE).assertSucceeded();

        assertThat(exports.runs).singleElement().returns(TENANT, KeyedRun::key).returns(DUE, KeyedRun::scheduledTime);
    }

    @Test
    @Transactional
    void supplierSeesTheTransactionOfTheTest() {
        jdbc.update("insert into tenant values ('uncommitted', '@daily')");

        jobs.run("export", "uncommitted", DUE).assertSucceeded();
    }

    @Test
    void returnsWhatTheHandlerThrew() {
        IOException failure = new IOException("no disk");
        exports.work = run -> {
            throw failure;
        };

        assertThat(jobs.run("export", TENANT, DUE)).isEqualTo(new JobResult(Outcome.FAILED, failure));
    }

    @Test
    void explainsWhatCannotRun() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.run("export", "broken", DUE))
                .withMessageContaining("often");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.run("export", "unknown", DUE))
                .withMessageContaining("[" + TENANT + "]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.keys("import"))
                .withMessageContaining("[bill, export, remind]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.run("export", DUE))
                .withMessageContaining("run(job, key, scheduledTime)");
        assertThatIllegalStateException()
                .isThrownBy(() -> leadership.loseKey("export", "unknown"))
                .withMessageContaining("does not hold");
    }

    /** The repetition shows that the times of one test do not count in the next. */
    @RepeatedTest(2)
    void transactionalKeyCommitsOnceForEachTime() {
        jobs.run("bill", TENANT, DUE).assertSucceeded();
        leadership.loseKey("bill", TENANT);
        jobs.run("bill", TENANT, DUE).assertSucceeded();
        jobs.run("bill", TENANT, DUE.plusSeconds(1)).assertSucceeded();

        assertThat(invoices()).isEqualTo(2);
    }

    @Test
    void runThatHasLostItsKeyDoesNotCommit() {
        exports.work = run -> {
            exports.work = successor -> {};
            leadership.loseKey("bill", TENANT);
            CompletableFuture.supplyAsync(() -> jobs.run("bill", TENANT, DUE.plusSeconds(1)))
                    .join()
                    .assertSucceeded();
        };

        JobResult result = jobs.run("bill", TENANT, DUE);

        assertThat(result.outcome()).isEqualTo(Outcome.INTERRUPTED);
        assertThat(result.failure()).isInstanceOf(StaleTokenException.class);
        assertThat(invoices()).as("that of the successor").isOne();
    }

    @RepeatedTest(3)
    void tokenOfAKeyRisesAcrossTestsAndSessions() {
        jobs.run("export", TENANT, DUE).assertSucceeded();
        leadership.loseKey("export", TENANT);
        jobs.run("export", TENANT, DUE).assertSucceeded();
        leadership.expireSession();
        jobs.run("export", TENANT, DUE).assertSucceeded();

        List<Long> tokens = exports.runs.stream().map(KeyedRun::fencingToken).toList();
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(tokens.get(0)).isGreaterThanOrEqualTo(LAST_TOKEN.getAndSet(tokens.get(2)));
    }

    /** The overdue instant would have run before the requested run. */
    @Test
    void onlyARequestedRunStartsByItself(@Autowired ScheduledJobs scheduled) {
        exports.reminder.refresh().join();

        scheduled.requestRun(exports.reminder.nameOf("overdue")).join();

        await().until(() -> !exports.runs.isEmpty());
        assertThat(exports.reminded).isNotEmpty().doesNotContain(Instant.EPOCH);
    }

    @Nested
    @TestPropertySource(properties = "omnipaxos.scheduling.record-runs=true")
    class WithRecords {

        @Test
        void keysRunByThemselves(@Autowired Exports recorded) {
            await().until(() -> recorded.reminded.contains(Instant.EPOCH));
        }
    }

    private Integer invoices() {
        return jdbc.queryForObject("select count(*) from invoice", Integer.class);
    }

    static class Exports {

        final List<KeyedRun> runs = new CopyOnWriteArrayList<>();
        final List<Instant> reminded = new CopyOnWriteArrayList<>();
        final KeyedJob reminder;
        private final JdbcTemplate jdbc;
        volatile KeyedJobs.Handler work = run -> {};

        Exports(KeyedJobs jobs, JdbcTemplate jdbc) {
            this.jdbc = jdbc;
            jobs.declare("export", this::tenants, this::export);
            jobs.declare("bill", KeyedJobOptions.defaults().transactional(), this::tenants, run -> {
                jdbc.update("insert into invoice values (1)");
                export(run);
            });
            reminder = jobs.declare("remind", () -> List.of(JobKey.at("overdue", Instant.EPOCH)), run -> {
                reminded.add(run.scheduledTime());
                runs.add(run);
            });
        }

        private List<JobKey> tenants() {
            return jdbc.query(
                    "select * from tenant", (row, number) -> JobKey.cron(row.getString(1), row.getString(2), "UTC"));
        }

        private void export(KeyedRun run) throws Exception {
            runs.add(run);
            work.run(run);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {

        @Bean
        Exports exports(KeyedJobs jobs, JdbcTemplate jdbc) {
            jdbc.execute("create table tenant (id varchar(50), cron varchar(50))");
            jdbc.execute("create table invoice (id int)");
            return new Exports(jobs, jdbc);
        }

        @Bean
        DataSource dataSource() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        JdbcTemplate jdbcTemplate(DataSource dataSource) {
            return new JdbcTemplate(dataSource);
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
