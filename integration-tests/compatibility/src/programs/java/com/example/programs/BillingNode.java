package com.example.programs;

import com.example.support.Application;
import com.example.support.Program;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The application of {@link io.omnipaxos.compatibility.BillingCluster}. Its jobs book all items until the batch is closed. */
@Application(modules = {"jdbc", "transaction", "webmvc", "servlet", "tomcat", "http", "jackson", "actuate", "health"})
@EnableScheduling
@Import(BillingNode.Billing.class)
class BillingNode {

    public static void main(String[] arguments) {
        SpringApplication.run(BillingNode.class, arguments);
    }

    static class Billing {

        private final JdbcTemplate sql;
        private final TransactionTemplate transactions;
        private final TransactionTemplate newTransactions;

        Billing(JdbcTemplate sql, TransactionTemplate transactions) {
            this.sql = sql;
            this.transactions = transactions;
            this.newTransactions = new TransactionTemplate(transactions.getTransactionManager());
            newTransactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        }

        /** Books all items in one transaction. */
        @LeaderOnly(job = "invoices", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = Program.NEVER)
        @Transactional
        public void invoices() throws InterruptedException {
            bookAll("invoices");
        }

        /** Books each item in its own transaction. */
        @LeaderOnly(job = "payments", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = Program.NEVER)
        public void payments() throws InterruptedException {
            bookAll("payments");
        }

        /** Books a fee for one scheduled time, unless that is broken. */
        @LeaderOnly(job = "fees" /* upgrade:, maxRetries = 1000, delay = "2s", maxDelay = "2s"*/)
        @Scheduled(cron = "${fees.cron:-}", zone = "UTC")
        @Transactional
        public void fees() {
            long time = ScheduledRun.current().orElseThrow().scheduledTime().getEpochSecond();
            if (sql.update("update fee set booked = booked + 1 where due = ?", time) > 0
                    && sql.queryForObject("select broken from fee", Boolean.class)) {
                throw new IllegalStateException("the tax service is down");
            }
        }

        private void bookAll(String job) throws InterruptedException {
            newTransactions.executeWithoutResult(status -> sql.update("insert into run_start (job) values (?)", job));
            while (!sql.queryForObject("select closed from batch", Boolean.class)) {
                bookNext(job);
                Thread.sleep(100);
            }
            boolean booked;
            do {
                booked = bookNext(job);
            } while (booked);
        }

        private boolean bookNext(String job) {
            return transactions.execute(status -> {
                Integer item = sql.queryForObject(
                        "select min(id) from item where id not in (select item from booking where job = ?)",
                        Integer.class,
                        job);
                return item != null && sql.update("insert into booking (job, item) values (?, ?)", job, item) > 0;
            });
        }
    }
}
