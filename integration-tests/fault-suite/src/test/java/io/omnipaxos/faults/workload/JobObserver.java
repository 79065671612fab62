package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.KeyedRun;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/** Records the starts that the jobs observe, and what the library reports about their other times. Thread-safe. */
public final class JobObserver implements Workload.Step {

    private final Leadership leadership;
    private final ScheduledJobs jobs;
    private final JobService records;
    private final Recorder recorder;
    private final Set<Object> recorded = ConcurrentHashMap.newKeySet();
    private final Map<String, JobRecord> sampled = new ConcurrentHashMap<>();

    JobObserver(Leadership leadership, ScheduledJobs jobs, JobService records, Recorder recorder) {
        this.leadership = leadership;
        this.jobs = jobs;
        this.records = records;
        this.recorder = recorder;
    }

    /** Records the start of the calling thread's run, and returns its time in epoch seconds. */
    long recordStart() {
        ScheduledRun run = ScheduledRun.current().orElseThrow();
        long time = run.scheduledTime().getEpochSecond();
        recorder.record(Kind.CRON, run.job(), time);
        record(Kind.JOB_TOKEN, run.job(), leadership.fencingToken(), time);
        // Each run samples the bounded history, so that a burst of runs cannot push an entry out between two steps.
        sampleHistory(run.job(), records.record(run.job()));
        String threads = Thread.currentThread().isVirtual() ? "virtual" : "platform";
        if (recorded.add(threads)) {
            recorder.record(Kind.THREADS, threads, Runtime.version().feature());
        }
        return time;
    }

    /** Records the start of a key's run. Times of keys are in milliseconds, because those of a fixed rate are not whole seconds. */
    void recordStart(KeyedRun run) {
        String id = KeyCatalog.idOf(run.key());
        recorder.record(Kind.CRON, id, run.scheduledTime().toEpochMilli());
        record(Kind.JOB_TOKEN, id, run.fencingToken(), run.scheduledTime().toEpochMilli());
        String name = run.job() + "/" + run.key();
        sampleHistory(name, records.record(name));
    }

    @Override
    public void run() {
        records.records().forEach(this::sampleHistory);
        PartialJobs.OF_LEADER.forEach(this::sampleOverdue);
    }

    private void sampleHistory(String name, JobRecord record) {
        if (record.equals(sampled.put(name, record))) {
            return;
        }
        boolean isKey = name.contains("/");
        String job = isKey ? KeyCatalog.idOf(name) : name;
        for (PassedTimes passed : record.passedTimes()) {
            if (recorded.add(List.of(job, passed))) {
                LongStream times = isKey
                        ? evenTimes(passed)
                        : LongStream.rangeClosed(seconds(passed.first()), seconds(passed.last()));
                times.forEach(time -> recordOnce(Kind.JOB_PASSED, job, passed.reason(), time));
            }
        }
        for (RunRecord run : record.runs()) {
            long time = isKey ? run.claim().scheduledAt() : seconds(run.claim().scheduledAt());
            if (run.outcome() == RunRecord.Outcome.SUCCEEDED) {
                if (name.startsWith(KeyCatalog.TRANSACTIONAL_JOB) && recorded.add(List.of(job, run.outcome(), time))) {
                    recorder.record(Kind.KEY_SUCCEEDED, job, time);
                }
            } else if (!run.isRunning()) {
                recordOnce(Kind.JOB_UNSUCCESSFUL, job, run.outcome(), time);
            }
        }
    }

    private static LongStream evenTimes(PassedTimes passed) {
        long step = (passed.last() - passed.first()) / Math.max(1, passed.count() - 1);
        return LongStream.range(0, passed.count()).map(i -> passed.first() + i * step);
    }

    private void sampleOverdue(String job) {
        Instant now = Instant.now();
        JobStatus status = jobs.find(job).orElse(null);
        if (status != null
                && status.declared()
                && !status.overdue().isZero()
                && recorded.add(List.of(job, now.getEpochSecond()))) {
            // A run whose leader has crashed stays open until a leader with the job records its interruption.
            long since = status.runs().stream()
                    .filter(RunRecord::isRunning)
                    .mapToLong(run -> seconds(run.claim().scheduledAt()))
                    .reduce(now.minus(status.overdue()).getEpochSecond(), Math::min);
            recorder.record(Kind.JOB_OVERDUE, job, since);
        }
    }

    private void recordOnce(Kind kind, String job, Object detail, long time) {
        if (recorded.add(List.of(job, detail, time))) {
            record(kind, job, detail, time);
        }
    }

    private void record(Kind kind, String job, Object detail, long time) {
        recorder.record(kind, job + "@" + detail, time);
    }

    private static long seconds(long epochMillis) {
        return Instant.ofEpochMilli(epochMillis).getEpochSecond();
    }
}
