package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.jdbc.FencingToken;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** As in a slice, there is no auto-configuration but that of the kit, and scheduling is not enabled. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE, properties = "job.name=nightly")
@AutoConfigureTestLeadership
@Timeout(60)
class TestJobsTests {

    private static final Instant DUE = Instant.EPOCH;

    private static final List<Object> SEEN = new CopyOnWriteArrayList<>();

    private static volatile Callable<?> work = () -> true;

    @Autowired
    TestJobs jobs;

    @Autowired
    TestLeadership leadership;

    @Autowired
    JdbcTemplate jdbc;

    @BeforeEach
    void reset() {
        SEEN.clear();
        work = () -> true;
        jdbc.execute("create table if not exists invoice (id int)");
        jdbc.update("delete from invoice");
    }

    @Test
    void runsOnTheCallingThreadWithTokenAndScheduledTime() {
        long token = leadership.elect().fencingToken();

        JobResult result = jobs.run("billing.count", DUE);

        assertThat(result).isEqualTo(new JobResult(Outcome.SUCCEEDED, null));
        assertThat(SEEN).containsExactly(new ScheduledRun("billing.count", DUE), token, Thread.currentThread());
        assertThat(ScheduledRun.current()).isEmpty();
    }

    @Test
    void returnsWhatTheJobThrew() {
        leadership.elect();
        IOException failure = new IOException("no disk");
        work = () -> {
            throw failure;
        };

        assertThat(jobs.run("billing.count", DUE)).isEqualTo(new JobResult(Outcome.FAILED, failure));
        assertThat(jobs.run("billing.async", DUE)).isEqualTo(new JobResult(Outcome.FAILED, failure));
        assertThatThrownBy(jobs.run("billing.count", DUE)::assertSucceeded)
                .isInstanceOf(AssertionError.class)
                .hasCause(failure);
    }

    @Test
    void returnsTheFailureOfAFuture() {
        leadership.elect();

        JobResult result = jobs.run("billing.future", DUE);

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.failure()).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void waitsForAnAsynchronousJob() {
        long token = leadership.elect().fencingToken();

        jobs.run("billing.async", DUE).assertSucceeded();

        assertThat(SEEN)
                .startsWith(new ScheduledRun("billing.async", DUE), token)
                .doesNotContain(Thread.currentThread());
    }

    @Test
    void skipsTheJobUnlessThisNodeHasItsLeadership() {
        JobResult asFollower = jobs.run("billing.count", DUE);
        leadership.elect();
        JobResult withoutName = jobs.run("nightly", DUE);

        assertThat(SEEN).isEmpty();
        assertThat(asFollower.outcome()).isEqualTo(Outcome.SKIPPED);
        assertThat(asFollower.failure()).isInstanceOf(NotLeaderException.class).hasMessageContaining("elect()");
        assertThat(withoutName.failure()).hasMessageContaining("elect(\"reports\")");

        long token = leadership.elect("reports").fencingToken();
        jobs.run("nightly", DUE).assertSucceeded();
        assertThat(SEEN).startsWith(new ScheduledRun("nightly", DUE), token);
    }

    @Test
    void reportsARunThatALockHasSkipped() {
        leadership.elect();
        leadership.lockElsewhere("import");

        assertThat(jobs.run("billing.exclusive", DUE)).isEqualTo(new JobResult(Outcome.SKIPPED, null));
    }

    @Test
    void listsTheKnownNamesForAnUnknownOne() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.run("billing.everywhere", DUE))
                .withMessageContaining(
                        "[billing.async, billing.bill, billing.count, billing.exclusive, billing.future, nightly]");
    }

    /** The repetition shows that the times of one test do not count in the next. */
    @RepeatedTest(2)
    void fencedJobCommitsOnceForEachTime() {
        leadership.elect();
        jobs.run("billing.bill", DUE).assertSucceeded();
        leadership.elect();
        jobs.run("billing.bill", DUE.plusSeconds(1)).assertSucceeded();
        jobs.run("billing.bill", DUE).assertSucceeded();

        assertThat(invoices()).isEqualTo(2);
    }

    @Test
    void fencedTransactionOfADeposedLeaderDoesNotCommit() {
        leadership.elect();
        work = () -> {
            work = () -> true;
            leadership.elect();
            return CompletableFuture.supplyAsync(() -> jobs.run("billing.bill", DUE.plusSeconds(1)))
                    .join();
        };

        JobResult result = jobs.run("billing.bill", DUE);

        assertThat(result.outcome()).isEqualTo(Outcome.INTERRUPTED);
        assertThat(result.failure()).isInstanceOf(StaleTokenException.class);
        assertThat(invoices()).as("that of the next leader").isOne();
    }

    @Test
    void providesTheFencingTokenBean(@Autowired ObjectProvider<FencingToken> token) {
        assertThat(token.getIfAvailable()).isNotNull();
    }

    private Integer invoices() {
        return jdbc.queryForObject("select count(*) from invoice", Integer.class);
    }

    static class Billing {

        @Autowired
        Leadership leadership;

        @Autowired
        JdbcTemplate jdbc;

        @LeaderOnly
        @Scheduled(cron = "@daily")
        int count() throws Exception {
            return note();
        }

        private int note() throws Exception {
            SEEN.addAll(
                    List.of(ScheduledRun.current().orElseThrow(), leadership.fencingToken(), Thread.currentThread()));
            work.call();
            return 1;
        }

        @Async
        @LeaderOnly
        @Scheduled(cron = "@daily")
        void async() throws Exception {
            note();
        }

        @LeaderOnly
        @Scheduled(cron = "@daily")
        CompletableFuture<Void> future() {
            return CompletableFuture.runAsync(() -> {
                throw new IllegalStateException("no stock");
            });
        }

        @LeaderOnly(name = "reports", job = "${job.name}")
        @Scheduled(fixedRate = 1)
        void named() throws Exception {
            note();
        }

        @LeaderOnly
        @Exclusive(key = "'import'", otherwise = Exclusive.Otherwise.SKIP)
        @Scheduled(cron = "-")
        void exclusive() {}

        @Transactional
        @LeaderOnly(fenced = true, preventOverlap = false)
        @Scheduled(cron = "@daily")
        void bill() throws Exception {
            jdbc.update("insert into invoice values (1)");
            work.call();
        }

        @Scheduled(cron = "@daily")
        void everywhere() {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @EnableTransactionManagement
    static class Application {

        @Bean
        Billing billing() {
            return new Billing();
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
