package io.omnipaxos.sample.operations;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.util.List;
import java.util.stream.IntStream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Writes an invoice each second, unless the table {@code fault} says otherwise. It also runs on the last release. */
@SpringBootApplication
@EnableScheduling
class BillingApplication {

    static final int KEYS = 6;

    public static void main(String[] arguments) {
        SpringApplication.run(BillingApplication.class, arguments);
    }

    @Component
    static class Billing {

        private static final String EACH_SECOND = "* * * * * *";

        private final JdbcTemplate sql;
        private final int port;

        Billing(JdbcTemplate sql, KeyedJobs keyedJobs, @Value("${server.port}") int port) {
            this.sql = sql;
            this.port = port;
            keyedJobs.declare(
                    "export",
                    KeyedJobOptions.defaults(),
                    () -> IntStream.range(0, KEYS)
                            .mapToObj(key -> JobKey.cron("key-" + key, EACH_SECOND, "UTC"))
                            .toList(),
                    run -> worked(run.key()));
        }

        @LeaderOnly(job = "bill", timeout = "15s")
        @Scheduled(cron = EACH_SECOND, zone = "UTC")
        @Transactional
        public void bill() {
            long due = ScheduledRun.current().orElseThrow().scheduledTime().toEpochMilli();
            List<String> faults = sql.queryForList("select kind from fault", String.class);
            if (faults.contains("throw")) {
                throw new IllegalStateException("no prices");
            }
            sql.update("insert into invoice values (?)", due);
            worked("bill");
            if (faults.contains("crash")) {
                sql.update("update fault set kind = 'throw', due = ?", due);
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        Runtime.getRuntime().halt(1);
                    }
                });
            }
        }

        @LeaderOnly(job = "report", name = "reports")
        @Scheduled(cron = EACH_SECOND, zone = "UTC")
        public void report() {
            worked("report");
        }

        private void worked(String what) {
            sql.update("insert into work values (?, ?)", what, port);
        }
    }
}
