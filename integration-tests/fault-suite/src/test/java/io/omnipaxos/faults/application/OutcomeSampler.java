package io.omnipaxos.faults.application;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records what the run records claim for each time. */
final class OutcomeSampler implements Workload.Step {

    private final List<Job> jobs;
    private final JobService records;
    private final Ledger ledger;
    private final Set<Object> recorded = new HashSet<>();

    OutcomeSampler(List<Job> jobs, JobService records, Ledger ledger) {
        this.jobs = jobs;
        this.records = records;
        this.ledger = ledger;
    }

    @Override
    public void run() {
        jobs.forEach(job -> sample(job, records.record(job.name())));
    }

    private void sample(Job job, JobRecord record) {
        for (PassedTimes passed : record.passedTimes()) {
            for (long time = passed.first() / 1_000; time <= passed.last() / 1_000; time += Work.PERIOD) {
                recordOnce(job, passed.reason().isMissed() ? "MISSED" : "SKIPPED", time);
            }
        }
        for (RunRecord run : record.runs()) {
            if (!run.isRunning()) {
                recordOnce(job, run.outcome().name(), run.claim().scheduledAt() / 1_000);
            }
        }
    }

    private void recordOnce(Job job, String outcome, long time) {
        if (recorded.add(List.of(job, outcome, time))) {
            ledger.record(Kind.WORK_OUTCOME, job, outcome, time);
        }
    }
}
