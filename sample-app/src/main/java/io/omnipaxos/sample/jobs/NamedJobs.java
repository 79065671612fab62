package io.omnipaxos.sample.jobs;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.NamedLeaderElectedEvent;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Three jobs with separate leaderships, which the cluster spreads over its nodes. The demo's page shows these methods. The live view shows
 * the last ten runs, which at this schedule cover nearly the same minute as that page.
 */
@Component("jobs")
@ConditionalOnBooleanProperty("sample.named-jobs")
class NamedJobs {

    private final Runs runs;

    NamedJobs(Runs runs) {
        this.runs = runs;
    }

    /** Lets the page show how long a name took to move. */
    @EventListener
    void elected(NamedLeaderElectedEvent event) {
        runs.note("elected " + event.name(), event.tenure());
    }

    @LeaderOnly(name = "invoices")
    @Scheduled(cron = "*/5 * * * * *")
    void sendInvoices() {
        runs.record("invoices");
    }

    @LeaderOnly(name = "reports")
    @Scheduled(cron = "*/5 * * * * *")
    void buildReports() {
        runs.record("reports");
    }

    @LeaderOnly(name = "reminders")
    @Scheduled(cron = "*/5 * * * * *")
    void sendReminders() {
        runs.record("reminders");
    }
}
