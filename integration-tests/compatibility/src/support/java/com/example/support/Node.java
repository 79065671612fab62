package com.example.support;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;

/** One replica of an application. Its number is its pid only in embedded mode. */
public record Node(int number, ConfigurableApplicationContext context) {

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    public long pid() {
        return Member.in(context).status().orElseThrow().pid();
    }

    public String url() {
        return context.getEnvironment().getRequiredProperty("omnipaxos.advertised-url");
    }

    public Leadership leadership() {
        return bean(Leadership.class);
    }

    public Leadership leadership(String name) {
        return bean(Leaderships.class).get(name);
    }

    public FencedLocks locks() {
        return bean(FencedLocks.class);
    }

    /** Waits for a lock. */
    public FencedLock lock(String key) {
        return locks().acquire(key, Program.PATIENCE).join().orElseThrow();
    }

    public ScheduledJobs jobs() {
        return bean(ScheduledJobs.class);
    }

    List<Outcome> outcomes(String job) {
        return jobs().find(job).stream()
                .flatMap(status -> status.runs().stream())
                .filter(run -> !run.isRunning())
                .map(RunRecord::outcome)
                .toList();
    }
}
