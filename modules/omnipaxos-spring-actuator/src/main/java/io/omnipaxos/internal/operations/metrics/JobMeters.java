package io.omnipaxos.internal.operations.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.internal.jobs.report.JobFigures;
import io.omnipaxos.internal.jobs.report.JobState;
import io.omnipaxos.internal.jobs.report.KeyReport;
import io.omnipaxos.internal.jobs.report.UnfinishedReport;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The meters of each job that this node declares, and never of a single key. The tag is {@code name}, because Prometheus reserves {@code job}. */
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
                    .description(
                            "Runs that ended on this node, and times that it recorded as missed or skipped, for all keys together")
                    .tag("name", job)
                    .tag("outcome", event.name().toLowerCase(Locale.ROOT))
                    .register(registry));
        }
        Optional<KeyReport> keyed = jobs.node().keyedJob(job);
        Gauges gauges = new Gauges(
                job,
                keyed.isPresent()
                        ? () -> keyed.map(report -> report.sum().figures())
                        : () -> jobs.find(job)
                                .map(status -> JobFigures.of(
                                        status, jobs.node().unfinished().of(job))));
        gauges.add(
                "overdue",
                "seconds",
                "The age of the oldest due time that has not run, or 0 while the job runs or is paused",
                figures -> seconds(figures.overdue()));
        gauges.add(
                "running", "seconds", "For how long the current run has lasted", figures -> seconds(figures.running()));
        gauges.add(
                "failures",
                null,
                "Failed, timed-out or interrupted runs since the last success, up to 10. It is 0 while retries follow them",
                JobFigures::failures);
        gauges.add("paused", null, "1 while an operator has paused the job", figures -> figures.paused() ? 1 : 0);
        addUnfinished(gauges, () -> jobs.node().unfinished().sum(job));
        for (JobProblem.Reason reason : JobProblem.Reason.values()) {
            gauges.add(
                    "problem",
                    "seconds",
                    "For how long the job has not run for this reason",
                    figures -> seconds(figures.problems().getOrDefault(reason, Duration.ZERO)),
                    "reason",
                    reason.name().toLowerCase(Locale.ROOT));
        }
        if (keyed.isPresent()) {
            for (JobState state : JobState.values()) {
                gauges.add(
                        "keys",
                        null,
                        "The keys of a keyed job, each in its worst state. The other gauges of that job show its worst key",
                        figures -> figures.keys(state),
                        "state",
                        state.name().toLowerCase(Locale.ROOT));
            }
        }
    }

    private static void addUnfinished(Gauges gauges, Supplier<UnfinishedReport.Sum> sum) {
        String unfinished =
                "Cron times that have neither succeeded nor been dismissed, and that no retry follows. A frequent schedule has several times in an hour";
        gauges.add("unfinished", null, unfinished, figures -> sum.get().infrequent(), "frequent", "false");
        gauges.add("unfinished", null, unfinished, figures -> sum.get().frequent(), "frequent", "true");
        gauges.add(
                "unfinished.dropped",
                null,
                "Unfinished times that were removed to bound the list",
                figures -> sum.get().dropped());
        gauges.add(
                "last.success.timestamp",
                "seconds",
                "When the latest successful run began, since the epoch. For a keyed job, that of any key",
                figures -> {
                    long millis = Math.max(figures.lastSuccess(), sum.get().lastSuccess());
                    return millis == 0 ? Double.NaN : millis / 1e3;
                });
    }

    private static double seconds(@Nullable Duration duration) {
        return duration == null ? Double.NaN : duration.toMillis() / 1e3;
    }

    /** Registers the gauges of one job. */
    private final class Gauges {

        private final String job;
        private final Supplier<Optional<JobFigures>> figures;

        Gauges(String job, Supplier<Optional<JobFigures>> figures) {
            this.job = job;
            this.figures = figures;
        }

        void add(
                String name,
                @Nullable String unit,
                String description,
                ToDoubleFunction<JobFigures> value,
                String... tags) {
            meters.add(Gauge.builder(
                            "omnipaxos.job." + name,
                            () -> figures.get().map(value::applyAsDouble).orElse(Double.NaN))
                    .description(description)
                    .baseUnit(unit)
                    .tags(tags)
                    .tag("name", job)
                    .register(registry));
        }
    }

    @Override
    public void close() {
        meters.forEach(registry::remove);
    }
}
