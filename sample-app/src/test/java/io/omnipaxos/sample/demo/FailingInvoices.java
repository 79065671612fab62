package io.omnipaxos.sample.demo;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.ApplicationContext;

/** The keyed job "invoices", whose four keys fail for their only time. */
class FailingInvoices {

    static final Instant DUE = Instant.parse("2020-03-01T02:00:00Z");
    static final List<String> KEYS = List.of(LiveView.MARKUP, "b", "c", "d");

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The keys whose work for that time is done. */
    final List<String> done = new CopyOnWriteArrayList<>();

    FailingInvoices(KeyedJobs jobs) {
        List<String> tried = new CopyOnWriteArrayList<>();
        jobs.declare(
                "invoices",
                KeyedJobOptions.defaults(),
                () -> KEYS.stream().map(key -> JobKey.at(key, DUE)).toList(),
                run -> {
                    if (!tried.contains(run.key())) {
                        tried.add(run.key());
                        throw new IllegalStateException("no prices");
                    } else if (run.scheduledTime().equals(DUE)) {
                        done.add(run.key());
                    }
                });
    }

    /** Lets an extra run of each key succeed after its failure, so that only the unfinished times remain. */
    static void succeedLater(ApplicationContext node) {
        ScheduledJobs jobs = node.getBean(ScheduledJobs.class);
        await().atMost(TIMEOUT).until(() -> jobs.unfinished("invoices").count() == KEYS.size());
        KEYS.forEach(key -> jobs.requestRun("invoices/" + key).join());
        await().atMost(TIMEOUT)
                .until(() -> jobs.keySummary("invoices").orElseThrow().failing() == 0);
    }
}
