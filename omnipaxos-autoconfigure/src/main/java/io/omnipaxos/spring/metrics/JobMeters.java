package io.omnipaxos.spring.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The meters of each job that this node declares. The tag is {@code name}, because Prometheus reserves {@code job}. */
public final class JobMeters implements AutoCloseable {

    private final MeterRegistry registry;
    private final ScheduledJobs jobs;
    private final List<Meter> meters = new CopyOnWriteArrayList<>();

    public JobMeters(MeterRegistry registry, ScheduledJobs jobs) {
        this.registry = registry;
        this.jobs = jobs;
        jobs.onDeclared(this::register);
    }

    private void register(String job) {
        for (ScheduledJobs.Event event : ScheduledJobs.Event.values()) {
            meters.add(FunctionCounter.builder("omnipaxos.job.runs", jobs, all -> all.count(job, event))
                    .description("Runs that ended on this node, and scheduled times that it skipped")
                    .tag("name", job)
                    .tag("outcome", event.name().toLowerCase(Locale.ROOT))
                    .register(registry));
        }
        gauge(
                job,
                "overdue",
                "seconds",
                "The age of the oldest due time that has not run",
                status -> status.declared() ? status.overdue().toMillis() / 1e3 : Double.NaN);
        gauge(
                job,
                "running",
                "seconds",
                "For how long the current run has lasted",
                status -> status.running().toMillis() / 1e3);
        gauge(
                job,
                "failures",
                null,
                "Failed, timed-out or interrupted runs since the last success",
                JobStatus::consecutiveFailures);
        gauge(job, "paused", null, "1 while an operator has paused the job", status -> status.paused() ? 1 : 0);
        for (JobProblem.Reason reason : JobProblem.Reason.values()) {
            gauge(
                    job,
                    "problem",
                    "seconds",
                    "For how long the job has not run for this reason",
                    status -> seconds(status.problem(), reason),
                    "reason",
                    reason.name().toLowerCase(Locale.ROOT));
        }
    }

    private static double seconds(@Nullable JobProblem problem, JobProblem.Reason reason) {
        return problem != null && problem.reason() == reason
                ? problem.duration().toMillis() / 1e3
                : 0;
    }

    private void gauge(
            String job,
            String name,
            @Nullable String unit,
            String description,
            ToDoubleFunction<JobStatus> value,
            String... tags) {
        meters.add(Gauge.builder(
                        "omnipaxos.job." + name,
                        jobs,
                        all -> all.find(job).map(value::applyAsDouble).orElse(Double.NaN))
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .tag("name", job)
                .register(registry));
    }

    @Override
    public void close() {
        meters.forEach(registry::remove);
    }
}
