package io.omnipaxos.faults.billing;

import static org.awaitility.Awaitility.await;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.FailureHandler;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import io.omnipaxos.faults.application.ShedLockSetup;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** Bills each night in one transaction, in three ways. A night is one time of a frequent schedule, whose other runs do nothing. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = ShedLockSetup.LOCK_AT_MOST, order = 0)
public class BillingApplication {

    public static final int INVOICES = 30;
    public static final int PERIOD_SECONDS = 5;

    /** No constraint prevents a repeated invoice. The last table is that of db-scheduler. */
    public static final String SCHEMA = """
            create table night (due bigint);
            create table invoice (variant text, due bigint, customer int);
            create table scheduled_tasks (
                task_name text not null, task_instance text not null, task_data bytea, execution_time timestamptz not null,
                picked boolean not null, picked_by text, last_success timestamptz, last_failure timestamptz,
                consecutive_failures int, last_heartbeat timestamptz, version bigint not null, priority smallint,
                primary key (task_name, task_instance));
            grant all on night, invoice, scheduled_tasks to public""";

    private static final String CRON = "*/" + PERIOD_SECONDS + " * * * * *";

    public enum Variant {
        OMNIPAXOS,
        SHEDLOCK,
        DB_SCHEDULER
    }

    public static void main(String[] arguments) {
        ApplicationContext context = SpringApplication.run(BillingApplication.class, arguments);
        Recorder recorder = context.getBean(Recorder.class);
        await().dontCatchUncaughtExceptions().forever().until(context.getBean(RestartableNode.class)::isInSync);
        recorder.record(Kind.STATE, NodeApplication.READY, 0);
    }

    @Bean
    Recorder recorder(@Value("${node.history}") String directory, @Value("${node.source}") String source) {
        return new Recorder(Path.of(directory), source);
    }

    @Bean
    LockProvider lockProvider(JdbcTemplate jdbc) {
        return ShedLockSetup.providerWithStandby(jdbc);
    }

    /** It takes a silent execution for dead after eight seconds, where its default is half an hour. */
    @Bean(initMethod = "start", destroyMethod = "stop")
    Scheduler scheduler(DataSource dataSource, Billing billing) {
        return Scheduler.create(
                        dataSource,
                        Tasks.oneTime("bill")
                                .onFailure(new FailureHandler.OnFailureRetryLater<>(Duration.ofSeconds(2)))
                                .execute((night, execution) -> billing.withDbScheduler(Long.parseLong(night.getId()))))
                .pollingInterval(Duration.ofMillis(200))
                .heartbeatInterval(Duration.ofSeconds(2))
                .missedHeartbeatsLimit(4)
                .build();
    }

    @Bean
    Billing billing(JdbcTemplate jdbc, Recorder recorder) {
        return new Billing(jdbc, recorder);
    }

    @Bean
    Watch watch(Leadership leadership, Scheduler scheduler, Recorder recorder) {
        return new Watch(leadership, scheduler, recorder);
    }

    /** Reports the leader, and keeps db-scheduler from polling while ShedLock is on standby. */
    record Watch(Leadership leadership, Scheduler scheduler, Recorder recorder) {

        @Scheduled(fixedDelay = 200)
        void check() {
            if (leadership.leaseRemaining().isPresent()) {
                recorder.record(Kind.HOLD, Workload.LEADERSHIP.subjects().getFirst(), 0);
            }
            if (Condition.SHEDLOCK_STANDBY.isActive(Path.of(""))) {
                scheduler.pause();
            } else {
                scheduler.resume();
            }
        }
    }

    static class Billing {

        private final JdbcTemplate jdbc;
        private final Recorder recorder;

        Billing(JdbcTemplate jdbc, Recorder recorder) {
            this.jdbc = jdbc;
            this.recorder = recorder;
        }

        @LeaderOnly(maxRetries = 10, delay = "2s", timeout = "15s")
        @Scheduled(cron = CRON, zone = "UTC")
        @Transactional
        public void withOmniPaxos() {
            bill(
                    Variant.OMNIPAXOS,
                    ScheduledRun.current().orElseThrow().scheduledTime().getEpochSecond());
        }

        @SchedulerLock(name = "bill", lockAtLeastFor = "2s")
        @Scheduled(cron = CRON, zone = "UTC")
        @Transactional
        public void withShedLock() {
            bill(Variant.SHEDLOCK, Instant.now().getEpochSecond() / PERIOD_SECONDS * PERIOD_SECONDS);
        }

        @Transactional
        public void withDbScheduler(long due) {
            bill(Variant.DB_SCHEDULER, due);
        }

        private void bill(Variant variant, long due) {
            if (jdbc.queryForList("select due from night where due = ?", due).isEmpty()) {
                return;
            }
            recorder.record(Kind.WORK_BEGIN, variant.name(), due);
            for (int customer = 0; customer < INVOICES; customer++) {
                jdbc.update("insert into invoice values (?, ?, ?)", variant.name(), due, customer);
                // Stands for a call to another system, which ignores interrupts.
                new CompletableFuture<>()
                        .completeOnTimeout(due, 100, TimeUnit.MILLISECONDS)
                        .join();
            }
        }
    }
}
