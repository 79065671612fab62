package io.omnipaxos.benchmarks.jobs;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** A keyed job with default options, apart from its number of threads and, by choice, reruns. */
final class OmniPaxosKeys implements KeyNode.Keys {

    /** How many keys show whether keys are still moving. */
    private static final int SAMPLE = 1000;

    private final ScheduledJobs records;
    private final KeyedJob job;
    private volatile KeyPlan plan = KeyPlan.UNAVAILABLE;

    /** The keys below this one were seen with the schedule of the plan. */
    private int placed;

    OmniPaxosKeys(KeyedJobs jobs, ScheduledJobs records, int threads, boolean rerun, BiConsumer<String, Instant> work) {
        this.records = records;
        KeyedJobOptions options = KeyedJobOptions.defaults().concurrency(threads);
        this.job = jobs.declare(
                "export",
                rerun ? options.rerunInterrupted() : options,
                this::list,
                run -> work.accept(run.key(), run.scheduledTime()));
    }

    private List<JobKey> list() {
        KeyPlan current = plan;
        if (current.equals(KeyPlan.UNAVAILABLE)) {
            throw new IllegalStateException("The benchmark has no keys at present");
        }
        return IntStream.range(0, current.keys())
                .mapToObj(key -> JobKey.cron(KeyPlan.name(key), current.cron(key), ZoneOffset.UTC))
                .toList();
    }

    @Override
    public void prepare(KeyPlan next) {
        plan = next;
        placed = 0;
    }

    @Override
    public void publish() {
        job.refresh().join();
    }

    @Override
    public long state() {
        for (; placed < plan.keys(); placed++) {
            JobRecord record = record(placed);
            // The histories are written with token 1.
            if (record.schedule(plan.schedule(placed)) == null || record.turn().token() == 1) {
                return -1;
            }
            if (record.totals().started() < KeyHistories.RUNS) {
                throw new IllegalStateException("A key has lost its history: " + record);
            }
        }
        long tokens = 0;
        for (int key = 0; key < plan.keys(); key += 1 + plan.keys() / (SAMPLE + 1)) {
            tokens += record(key).turn().token();
        }
        return tokens;
    }

    @Override
    public String describe(int key) {
        return record(key).toString();
    }

    private JobRecord record(int key) {
        return records.record(job.nameOf(KeyPlan.name(key)));
    }
}
